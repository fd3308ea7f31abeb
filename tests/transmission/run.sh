#!/usr/bin/env bash
# Drives the daemon with tremc, Flood, Python's transmission-rpc and transmission-remote 4.1, and Transmission 4.1 with the same calls.
#   tests/transmission/run.sh [unittest options]      as root; SHOAL_BIN: the directory with the programs
# The first run installs them in build/slow: Flood with `npm` from PATH, and the others from Debian testing.
set -euo pipefail
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
flood=4.20.1
SHOAL_BIN=$(realpath "${SHOAL_BIN:-$root/build/release/bin}")
export SHOAL_BIN SHOAL_TRANSMISSION=$root/build/slow/transmission SHOAL_FLOOD=$root/build/slow/flood-$flood

bash "$root/tests/support/unpack-debian.sh" "$SHOAL_TRANSMISSION" forky install transmission-daemon transmission-cli tremc python3-transmission-rpc
[ -e "$SHOAL_FLOOD/node_modules/flood" ] || npm install --prefix "$SHOAL_FLOOD" --ignore-scripts --no-audit --no-fund "flood@$flood"
cd "$root/tests/transmission"
PYTHONPATH=$root/tests/support:$SHOAL_TRANSMISSION/usr/lib/python3/dist-packages \
    exec ../support/isolated.sh python3 -B -m unittest -v "$@" test_clients
