#!/usr/bin/env bash
# Tests release archives as an ordinary user, on Debian 11 and on a system that has only BusyBox. aarch64 runs under qemu-user.
#   tests/archive/run.sh DIR [UNITTEST_OPTION...]      for example: tests/archive/run.sh build/files -k push
# DIR has both archives of packaging/release.sh. Needs root and Linux 6.7 or later. The systems are kept in build/archive-systems.
set -euo pipefail
# shellcheck source=packaging/debian-root.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../packaging/debian-root.sh"

case ${1:-} in
    -h | --help) sed -n '2,4s/^# //p' "${BASH_SOURCE[0]}"; exit 0 ;;
    "" | -*) status=2 die "usage: $0 DIR [UNITTEST_OPTION...]" ;;
esac
for architecture in x86_64 aarch64; do
    found=("$1"/shoal-*-linux-"$architecture".tar.gz)
    [[ ${#found[@]} -eq 1 && -f ${found[0]} ]] || status=2 die "$1 must have one file shoal-VERSION-linux-$architecture.tar.gz"
done

"$repo/packaging/install-deps.sh" --release
systems=$repo/build/archive-systems
for pair in x86_64:amd64 aarch64:arm64; do
    # The packages are only unpacked, which needs no emulation.
    unpacked=(--variant=extract --skip=check/qemu "--architectures=${pair#*:}")
    make_root "$systems/debian-${pair%:*}" bullseye "${unpacked[@]}" '--include=?essential'
    make_root "$systems/busybox-${pair%:*}" bookworm "${unpacked[@]}" --include=busybox-static
done
emulate_arm64
for busybox in "$systems"/busybox-*; do "${emulation[@]}" chroot "$busybox" /bin/busybox --install -s /bin; done

# The tests have only a loopback interface, and their mounts and processes end with them.
SHOAL_ARCHIVES=$(realpath "$1") SHOAL_SYSTEMS=$systems PYTHONPATH=$repo/tests/support:$repo/tests/archive \
    "${emulation[@]}" unshare --net --pid --fork --kill-child --mount-proc \
    sh -c 'ip link set lo up && /usr/bin/python3 -B -m unittest -v test_archive "$@"' - "${@:2}"
