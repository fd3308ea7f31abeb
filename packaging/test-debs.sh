#!/usr/bin/env bash
# Installs, runs, upgrades and purges the packages on bare Debian systems, and looks at them with lintian.
#   packaging/test-debs.sh [--out DIR] [--no-build] [--release bookworm|trixie] [--only bare|booted|new_host|upgrade]...
# DIR (build/debs) is that of build-debs.sh, which is run first. Two systems are made by mmdebstrap from this machine's own package
# sources and kept in DIR/test: one without systemd, whose units start-as-systemd starts, and one that boots systemd in systemd-nspawn.
# The upgrade starts from the scripts, units and programs of release 0.6.0, and only on bookworm; see tests/support/build-release.sh.
# Needs root, the git history and some minutes. Every line that begins with '#' is a command; what it printed follows. Ends with 0 where all is well.
set -euo pipefail

repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
out=$repo/build/debs
build=yes
release=bookworm
parts=()
arguments=("$@")
last_release=b8fa7f6d

die() { echo "test-debs: $*" >&2; exit "${status:-1}"; }
while [ $# -gt 0 ]; do
    case "$1" in
        -h | --help) sed -n '2,7s/^# //p' "${BASH_SOURCE[0]}"; exit 0 ;;
        --out) [ $# -ge 2 ] || { status=2 die "--out needs a directory"; }; out=$2; shift 2 ;;
        --no-build) build=; shift ;;
        --release) [[ ${2:-} =~ ^(bookworm|trixie)$ ]] || { status=2 die "--release needs bookworm or trixie"; }; release=$2; shift 2 ;;
        --only) [[ ${2:-} =~ ^(bare|booted|new_host|upgrade)$ ]] || { status=2 die "--only needs a part: see --help"; }; parts+=("$2"); shift 2 ;;
        *) status=2 die "unknown argument $1: see --help" ;;
    esac
done
[ "$(id -u)" -eq 0 ] || die "needs root, for chroots and namespaces"

if [ -n "$build" ]; then
    "$repo/packaging/build-debs.sh" --out "$out"
else
    "$repo/packaging/install-deps.sh" --packages
fi
out=$(realpath "$out")
work=$out/test
mkdir -p "$work"
# Mounts of this test end with it.
if [ -z "${SHOAL_TEST_DEBS_INSIDE:-}" ]; then
    SHOAL_TEST_DEBS_INSIDE=yes exec unshare --mount --propagation private "$0" "${arguments[@]}" --no-build
fi

network=shoal-debs-$$
nspawn=
clean_up() {
    [ -z "$nspawn" ] || { kill "$nspawn" 2>/dev/null || true; wait "$nspawn" 2>/dev/null || true; }
    for unit in shoal shoal-tracker; do
        [ ! -e "$work/bare/run/$unit.service.pid" ] || "$repo/packaging/start-as-systemd" "$work/bare" stop "$unit.service" || true
    done
    ip netns delete "$network" 2>/dev/null || true
}
trap clean_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

trap 'echo "test-debs: line $LINENO: failed" >&2' ERR
set -E

# What apt says, without what it says each time.
short() { grep -v '^(Reading database\|^Reading \|^Building \|^Selecting \|^Preparing \|^$\|stable CLI interface\|apt-utils is not installed\|^E: Can not write log'; }
step() { printf '\n== %s\n' "$*"; }
check() { # TEXT COMMAND...
    local text=$1
    shift
    "$@" >"$work/check.log" 2>&1 || { cat "$work/check.log" >&2; die "check failed: $text"; }
    echo "ok: $text"
}
gone() { [ ! -e "$1" ] && [ ! -L "$1" ]; }
none_of() { # PATTERN DIR: no file of that name
    [ -z "$(find "$2" -name "$1" 2>/dev/null)" ]
}

clean_environment=(env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive)

# shellcheck source=packaging/test-debs/packages.sh
. "$repo/packaging/test-debs/packages.sh"
# shellcheck source=packaging/test-debs/bare.sh
. "$repo/packaging/test-debs/bare.sh"
# shellcheck source=packaging/test-debs/booted.sh
. "$repo/packaging/test-debs/booted.sh"
# shellcheck source=packaging/test-debs/hosts.sh
. "$repo/packaging/test-debs/hosts.sh"

step "lintian"
lintian --fail-on error,warning --info --tag-display-limit 0 "$out"/*.changes
echo "lintian: no findings"
make_next_version
if [ ${#parts[@]} -eq 0 ]; then
    parts=(bare booted new_host)
    [ "$release" != bookworm ] || parts+=(upgrade)
fi
: >"$work/times"
for part in "${parts[@]}"; do
    case $part in
        bare) test_bare ;;
        booted) test_booted ;;
        new_host) test_new_host ;;
        upgrade) test_upgrade ;;
    esac
done

step "Sizes and times"
for package in "$out"/*.deb; do
    printf '%-45s %9s bytes, installed %7s KiB\n' "$(basename "$package")" "$(stat -c %s "$package")" "$(dpkg-deb --field "$package" Installed-Size)"
done
cat "$work/times"
echo "All checks passed."
