#!/usr/bin/env bash
# Runs the README's two commands, examples/quickstart.sh and tests/run.sh, and then the long tests in a newly bootstrapped Debian system. Needs root and micromamba.
#   packaging/test-on-debian.sh [--release NAME] [--reuse] [--install | -- COMMAND...]
# NAME is trixie (Debian 13, the default), bookworm (Debian 12), forky (Debian testing) or experimental (Debian 13 with libtorrent 2.1). The system is kept in build/debian-NAME.
# On forky, only the unit tests follow the quickstart, and the flags are those of a release archive.
# --reuse keeps the system and the build of the previous run. COMMAND runs in the copy of this tree instead of the two commands.
# --install runs the commands of the README's section "Install" and of "Building from source" in docs/install.md instead, in a clone of HEAD.
set -euo pipefail
# shellcheck source=packaging/debian-root.sh
. "$(dirname "${BASH_SOURCE[0]}")/debian-root.sh"

release=trixie
reuse=
install=

usage() { status=2 die "$1: usage: $0 [--release NAME] [--reuse] [--install | -- COMMAND...]"; }
while [ $# -gt 0 ]; do
    case "$1" in
        -h | --help) sed -n '2,7s/^# //p' "${BASH_SOURCE[0]}"; exit 0 ;;
        --release) [[ ${2:-} =~ ^[a-z]+$ ]] || usage "--release needs a name such as trixie"; release=$2; shift 2 ;;
        --reuse) reuse=yes; shift ;;
        --install) install=yes; shift ;;
        --) shift; break ;;
        *) usage "unknown argument $1" ;;
    esac
done
[ "$(id -u)" -eq 0 ] || die "needs root to create a mount namespace"
root=$repo/build/debian-$release
flags=()
[ "$release" != "$archive_suite" ] || flags=("${hardening[@]}")

inside() { in_root "$root" "${flags[@]}" "$@"; }

timed() {
    local start=$SECONDS
    inside "$@"
    echo "== $*: $((SECONDS - start)) s on Debian $(cat "$root/etc/debian_version")"
}

# The test tools stay those of Debian 13. Boost comes from testing, because libtorrent's internal structures depend on the version that it was built with.
add_libtorrent_2_1() {
    local suite
    for suite in "$archive_suite" experimental; do
        sed -n "1s/ trixie / $suite /p" "$root/etc/apt/sources.list" >"$root/etc/apt/sources.list.d/$suite.list"
    done
    echo 'APT::Default-Release "trixie";' >"$root/etc/apt/apt.conf.d/default-release"
    mkdir -p "$root/root/shoal"
    inside apt-get -qq update
    inside DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends --target-release "$archive_suite" libboost-dev >/dev/null
    inside DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends libtorrent-rasterbar{-dev,2.1}/experimental >/dev/null
}

[ -n "$reuse" ] || rm -rf --one-file-system "$root"
if [ "$release" = "$archive_suite" ]; then
    make_build_root "$root" --include=mount
else
    make_root "$root" "${release/experimental/trixie}" --variant=apt --include=mount
    # Debian 11 stands for a system on which the quickstart must do without them.
    [[ $release = bullseye || -e $root/usr/local/bin/g++ ]] || "$repo/packaging/install-toolchain.sh" "$root"
fi
[ "$release" != experimental ] || add_libtorrent_2_1
if [ -n "$install" ]; then
    rm -rf "$root/root/shoal"
    git clone --quiet "file://$repo" "$root/root/shoal"
    sed -sn '/^## \(Install\|Building from source\)$/,/^## /s/^    //p' "$root/root/shoal"/{README.md,docs/install.md} >"$root/root/install.sh"
    [ -s "$root/root/install.sh" ] || die 'README.md has no commands under "Install"'
    timed bash -ex /root/install.sh
    for program in {/usr,/usr/local}/bin/{shoal,shoal-tracker,torrentgen}; do inside "$program" --version; done
elif [ $# -gt 0 ]; then
    copy_tree "$root/root/shoal"
    timed "$@"
elif [ "$release" = "$archive_suite" ]; then
    timed examples/quickstart.sh
    inside DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends libgmock-dev python3 redis-server >/dev/null
    inside packaging/configure.sh -Wno-author >/dev/null
    timed cmake --build --preset release --target unit_tests policy_plugin_tests
    timed ctest --preset release -L unit -j "$((2 * $(nproc)))"
    timed build/release/bin/policy_plugin_tests --gtest_brief=1  # the assumptions about libtorrent's internals
else
    copy_tree "$root/root/shoal"
    timed examples/quickstart.sh
    timed tests/run.sh
    timed tests/run.sh -L long
fi
