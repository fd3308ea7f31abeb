#!/usr/bin/env bash
# Exchanges content with WebTorrent 3 from npm. Not in the ctest suite, because Debian lacks it.
#   tests/webtorrent/run.sh [unittest options]      as root; SHOAL_BIN: the directory with the programs
# It takes `node` and `npm` from PATH. To get them:
#   micromamba create -y -p DIR -c conda-forge nodejs=26 && PATH=DIR/bin:$PATH
# The first run installs WebTorrent in build/. The tests run in a network namespace that has only loopback.
set -euo pipefail
version=3.0.21
SHOAL_BIN=$(realpath -m "${SHOAL_BIN:-$(dirname "${BASH_SOURCE[0]}")/../../build/release/bin}")
cd "$(dirname "${BASH_SOURCE[0]}")"
root=$(cd ../.. && pwd)
export SHOAL_BIN SHOAL_WEBTORRENT=$root/build/webtorrent-$version PYTHONPATH=$root/tests/support PYTHONDONTWRITEBYTECODE=1

node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2>/dev/null || {
    echo "$0: Node.js 26 or later is not in PATH: micromamba create -y -p DIR -c conda-forge nodejs=26, and add DIR/bin to PATH" >&2
    exit 1
}
if ! [ -e "$SHOAL_WEBTORRENT/installed" ]; then
    mkdir -p "$SHOAL_WEBTORRENT"
    npm install --prefix "$SHOAL_WEBTORRENT" --ignore-scripts --no-audit --no-fund "webtorrent@$version"
    # Only an installation script can download the native WebRTC library. shoal has no WebRTC, so WebTorrent runs without it.
    echo 'export let RTCPeerConnection, RTCSessionDescription, RTCIceCandidate' >"$SHOAL_WEBTORRENT/node_modules/webrtc-polyfill/index.js"
    touch "$SHOAL_WEBTORRENT/installed"
fi
exec unshare --net sh -c 'ip link set lo up && exec python3 -m unittest -v test_webtorrent "$@"' sh "$@"
