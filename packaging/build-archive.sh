#!/usr/bin/env bash
# Builds the release archive of one architecture. Needs root on an x86-64 Debian system, and Linux 6.7 or later for aarch64.
#   packaging/build-archive.sh x86_64|aarch64 FILE [CMAKE_OPTION...]
# FILE is replaced. It has the content of `shoal portable`, and the units, example configurations, manual pages and completions.
# The build runs in a Debian testing system below build/, which a later run reuses. CMAKE_BUILD_PARALLEL_LEVEL limits its jobs.
set -euo pipefail
# shellcheck source=packaging/debian-root.sh
. "$(dirname "${BASH_SOURCE[0]}")/debian-root.sh"

# Runs in the Debian system, and writes build/archive/shoal.tar.gz there.
pack() {
    rm -rf build/archive
    DESTDIR=$PWD/build/archive cmake --install build/release --prefix /usr/local --strip >/dev/null
    cd build/archive/usr/local
    bin/shoal portable --output ../portable.tar.gz >/dev/null
    tar -xzf ../portable.tar.gz
    # The images' health check runs curl, which needs no other libraries.
    cp /usr/bin/curl lib/shoal/programs/
    lib/shoal/loader/shoal --list --inhibit-cache --library-path lib/shoal:lib/shoal/curl lib/shoal/programs/curl >../curl.libraries
    if grep '=> /' ../curl.libraries; then echo "curl needs these libraries, which the archive lacks" >&2; exit 1; fi
    # `shoal portable` finds only shared libraries. These are compiled into the programs.
    for directory in /usr/share/doc/{libboost[0-9]*,libcli11,libsqlitecpp,libtomlplusplus,libxxhash,nlohmann-json3}-dev; do
        cp "$directory/copyright" "lib/shoal/licenses/${directory##*/}.copyright"
        dpkg-query --show --showformat='${Package}: ${source:Package} ${source:Version}\n' "${directory##*/}"
    done >>lib/shoal/licenses/SOURCES
    # Unpacking must not replace a configuration in etc/, or change the mode of a shared directory such as ~/.local/share.
    find bin lib share -type f -o -path 'lib/shoal*' | LC_ALL=C sort |
        tar --create --no-recursion --files-from=- --format=ustar --mtime=2000-01-01T00:00Z --owner=0 --group=0 --numeric-owner \
            --mode=u=rwX,go=rX | gzip --no-name >../../shoal.tar.gz
}

case ${1:-} in -h | --help) sed -n '2,5s/^# //p' "${BASH_SOURCE[0]}"; exit 0 ;; esac
[[ $# -ge 2 && $1 =~ ^(x86_64|aarch64)$ ]] || status=2 die "usage: $0 x86_64|aarch64 FILE [CMAKE_OPTION...]"
[[ -d $(dirname "$2") && ! -d $2 ]] || status=2 die "$2 must name a file in an existing directory"
[ "$(uname -m)" = x86_64 ] || die "needs an x86-64 machine"

root=$repo/build/debian-$archive_suite
options=(-DSHOAL_BUILD_TESTS=OFF -DSHOAL_WERROR=OFF)
if [ "$1" = x86_64 ]; then
    # test-on-debian.sh uses the same system and build.
    make_build_root "$root" --include=mount
    in_root "$root" packaging/install-deps.sh --archive
else
    root+=-arm64
    # Two packages have only headers, and so no architecture.
    libraries=$(sed -n '/^build=(/,/)$/p' "$repo/packaging/install-deps.sh" | grep -oE '[a-z0-9-]+-dev\b' | sed '/cli11\|json/!s/$/:arm64/')
    make_build_root "$root" --architectures=amd64,arm64 \
        "--include=mount g++-aarch64-linux-gnu ninja-build ccache python3 curl:arm64 libgmock-dev:arm64 ${libraries//$'\n'/ }"
    emulate_arm64  # The programs write their own manual pages and archive.
    options+=(-DCMAKE_SYSTEM_NAME=Linux -DCMAKE_SYSTEM_PROCESSOR=aarch64 -DCMAKE_CXX_COMPILER=aarch64-linux-gnu-g++)
fi

# shellcheck disable=SC2016 # dpkg-query expands this
libtorrent=$(in_root "$root" dpkg-query --show --showformat='${source:Upstream-Version}' libtorrent-rasterbar-dev)
needed=$(sh "$repo/packaging/libtorrent-needed.sh" "$libtorrent")
[ -z "$needed" ] || die "Debian $archive_suite has libtorrent $libtorrent, but a release needs $needed or later"
in_root "$root" "${hardening[@]}" cmake --preset release -Wno-author "${options[@]}" "${@:3}" >/dev/null
in_root "$root" cmake --build --preset release
in_root "$root" bash -euo pipefail -c "$(declare -f pack); pack"
cp "$root/root/shoal/build/archive/shoal.tar.gz" "$2"
echo "wrote $2, with libtorrent $libtorrent"
