#!/usr/bin/env bash
# Cross-builds shoal for arm64 in build/arm64, with Debian's packages. Run packaging/install-deps.sh --arm64 first.
#   packaging/cross-arm64.sh test [CMAKE_OPTION...]      runs a push in each direction and the unit tests under qemu-user
#   packaging/cross-arm64.sh portable [CMAKE_OPTION...]  writes build/arm64/shoal-arm64.tar.gz; needs Linux 6.7 or later
# The other side of the pushes is the native shoal in the directory SHOAL_BIN, by default build/release/bin.
# CMAKE_BUILD_PARALLEL_LEVEL limits the jobs. Delete build/arm64 to get newer libraries.
set -euo pipefail

repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
build=$repo/build/arm64
sysroot=$build/sysroot
native=$(realpath -m "${SHOAL_BIN:-$repo/build/release/bin}/shoal")

# Unit tests that cannot run under qemu-user.
excluded=(
    # qemu turns vfork into fork, so posix_spawn cannot report that a program is missing.
    ChildProcessTest.ThrowsForAMissingProgram
    HookRunnerTest.SaysWhyAProgramDidNotStart
    # qemu does not implement process_vm_readv.
    WritableMapping.WritesAndSurvivesATruncatedFile
)

die() { echo "cross-arm64: $*" >&2; exit "${status:-1}"; }
compile() { cmake --build "$build" --target "$@"; }

# apt gets a state of its own, so the system needs no second architecture and keeps its libraries.
create_sysroot() {
    local root=$scratch/root libraries
    local apt=(apt-get -qq -o APT::Architecture=arm64 -o APT::Architectures=arm64
        -o "Dir::State=$scratch" -o Dir::State::status=/dev/null -o "Dir::Cache=$scratch")
    mapfile -t libraries < <(grep -oE '[a-z0-9-]+-dev\b' "$repo/packaging/debian/control")
    mkdir -p "$scratch"/{lists,archives}/partial "$root"/{usr/lib,dpkg/info}
    ln -s usr/lib "$root/lib"
    "${apt[@]}" update --error-on=any
    "${apt[@]}" install --download-only --no-install-recommends "${libraries[@]}" libgtest-dev libgmock-dev
    # `shoal portable` finds the licenses through dpkg, so the packages and their files are recorded in its format.
    for package in "$scratch"/archives/*.deb; do
        dpkg-deb --fsys-tarfile "$package" | tar -xv --keep-directory-symlink -C "$root" |
            sed '\,/$,d; s/^\.//' >"$root/dpkg/info/$(dpkg-deb --field "$package" Package).list"
        printf '%s\nStatus: install ok installed\n\n' "$(dpkg-deb --field "$package")" >>"$root/dpkg/status"
    done
    # Absolute links would point into this system.
    find "$root" -lname '/*' | while read -r link; do ln -sfnr "$root$(readlink "$link")" "$link"; done
    mv "$root" "$sysroot"
}

# push_between ORIGIN_PROGRAM HOST_PROGRAM DIRECTORY
push_between() {
    "$1" push data --hosts localhost --launcher ./launcher --remote-program "$2" --to "$PWD/$3" --peers-from 127.0.0.0/8
    cmp data "$3/data"
}

test_pushes() {
    # shellcheck disable=SC2016 # the launcher expands this
    printf '#!/bin/sh\nexec sh -c "$2"\n' >launcher
    printf '#!/bin/bash\nexec qemu-aarch64 -L %q %q "$@"\n' "$sysroot" "$build/bin/shoal" >emulated
    chmod +x launcher emulated
    head -c 20000003 /dev/urandom >data
    local -x XDG_CACHE_HOME=$PWD/cache
    push_between "$native" "$PWD/emulated" to-arm64
    push_between "$PWD/emulated" "$native" from-arm64
}

# ctest would start a process for each test, and qemu would translate the libraries again each time.
test_units() {
    local failed=()
    compile unit_tests
    for program in "$build"/bin/*_tests; do
        echo "== ${program##*/}"
        timeout --foreground 1h qemu-aarch64 -L "$sysroot" "$program" --gtest_brief=1 \
            "--gtest_filter=-$(IFS=:; echo "${excluded[*]}")" || failed+=("${program##*/}")
    done
    [ ${#failed[@]} -eq 0 ] || die "failed: ${failed[*]}"
    echo "== The pushes and the unit tests passed; ${#excluded[@]} tests were excluded"
}

# `shoal portable` executes the arm64 loader and reads the system's libraries and licenses. The mounts and the binfmt_misc rule for
# arm64 ELF files that allow this exist only in a new user namespace.
write_archive() {
    # shellcheck disable=SC2016 # the inner shell expands these
    unshare --map-root-user --mount bash -euc '
        mount -t binfmt_misc none /proc/sys/fs/binfmt_misc || { echo "cross-arm64: portable needs Linux 6.7 or later" >&2; exit 1; }
        echo ":arm64:M:18:\xb7\x00::$(command -v qemu-aarch64):" >/proc/sys/fs/binfmt_misc/register
        mount -t overlay none -o "lowerdir=$1/usr/lib:/usr/lib" /usr/lib
        mount --bind "$1/usr/share/doc" /usr/share/doc
        mount --bind "$1/dpkg" /var/lib/dpkg
        "$2/bin/shoal" portable --force --output "$2/shoal-arm64.tar.gz"
        umount --lazy /usr/lib  # The archive must run without the sysroot.
        tar -xzf "$2/shoal-arm64.tar.gz"
        for program in bin/*; do "$program" --version; done' - "$sysroot" "$build"
}

case "${1:-}" in
    -h | --help) sed -n '2,6s/^# //p' "${BASH_SOURCE[0]}"; exit 0 ;;
    test) [ -x "$native" ] || die "$native does not exist: build the preset release, or set SHOAL_BIN" ;;
    portable) ;;
    *) status=2 die "usage: $0 test|portable [CMAKE_OPTION...]" ;;
esac
hash aarch64-linux-gnu-g++ qemu-aarch64 || die "run packaging/install-deps.sh --arm64"

scratch=$build/scratch
rm -rf "$scratch"
mkdir -p "$scratch"
trap 'rm -rf "$scratch"' EXIT
[ -d "$sysroot" ] || create_sysroot
cmake -G Ninja -S "$repo" -B "$build" --toolchain "$repo/cmake/Arm64Toolchain.cmake" --no-warn-unused-cli \
    "-DCMAKE_SYSROOT=$sysroot" -DCMAKE_BUILD_TYPE=Release "${@:2}"
compile shoal shoal-tracker torrentgen
cd "$scratch"
if [ "$1" = test ]; then
    test_pushes
    test_units
else
    write_archive
fi
