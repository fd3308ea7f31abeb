#!/usr/bin/env bash
# Pulls images with and without shoal, on each platform's configuration and with each release of containerd that the platform uses.
#   tests/containerd/run.sh BIN_DIR [OPTION...]    as root on Debian 12; the options are unittest's, such as -k eks
#   tests/containerd/run.sh --unpack               only unpacks the releases
# containerd 1.6 is Debian 12's. The packages of Debian 13 and testing are unpacked in $SHOAL_CONTAINERD_DIR, by default build/slow/containerd.
set -euo pipefail
[ $# -ge 1 ] || { echo "usage: $0 BIN_DIR [OPTION...] | --unpack" >&2; exit 2; }
here=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
work=$(realpath -m "${SHOAL_CONTAINERD_DIR:-$here/../../build/slow/containerd}")

for suite in trixie forky; do bash "$here/../support/unpack-debian.sh" "$work/$suite" $suite download containerd; done
[ "$1" != --unpack ] || exit 0
programs=$(realpath "$1")
cd "$here"
SHOAL_BIN=$programs SHOAL_CONTAINERD=$(command -v containerd):$work/trixie/usr/bin/containerd:$work/forky/usr/bin/containerd \
    PYTHONPATH=$here/../support PYTHONDONTWRITEBYTECODE=1 exec python3 -m unittest -v "${@:2}" test_matrix
