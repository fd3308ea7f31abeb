#!/usr/bin/env bash
# s3:// against SeaweedFS, a real object store. Not in the ctest suite, because Debian has no package of it.
#   tests/seaweedfs/run.sh [unittest options]      as root; SHOAL_BIN: the directory with the programs
# It takes `weed` from PATH. To get that:
#   micromamba create -y -p DIR -c conda-forge seaweedfs && PATH=DIR/bin:$PATH
# Everything runs in a network namespace that has only loopback, and SeaweedFS's telemetry is off.
set -euo pipefail
SHOAL_BIN=$(realpath -m "${SHOAL_BIN:-$(dirname "${BASH_SOURCE[0]}")/../../build/release/bin}")
cd "$(dirname "${BASH_SOURCE[0]}")"
root=$(cd ../.. && pwd)
export SHOAL_BIN PYTHONPATH=$root/tests/support:$root/tests/e2e/torrentgen PYTHONDONTWRITEBYTECODE=1

command -v weed >/dev/null || {
    echo "$0: weed is not in PATH: micromamba create -y -p DIR -c conda-forge seaweedfs, and add DIR/bin to PATH" >&2
    exit 1
}
exec unshare --net sh -c 'ip link set lo up && exec python3 -m unittest -v test_seaweedfs "$@"' sh "$@"
