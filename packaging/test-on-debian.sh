#!/usr/bin/env bash
# Runs the README's two commands, examples/quickstart.sh and tests/run.sh, in a newly bootstrapped Debian system. Needs root.
#   packaging/test-on-debian.sh [--release NAME] [--reuse] [--install | -- COMMAND...]
# NAME is trixie (Debian 13, the default) or bookworm (Debian 12). The system is kept in build/debian-NAME.
# --reuse keeps the system and the build of the previous run. COMMAND runs in the copy of this tree instead of the two commands.
# --install runs the commands of the README's section "Install" instead, in a clone of HEAD.
set -euo pipefail

repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
release=trixie
reuse=
install=

die() { echo "test-on-debian: $*" >&2; exit "${status:-1}"; }
usage() { status=2 die "$1: usage: $0 [--release NAME] [--reuse] [--install | -- COMMAND...]"; }
while [ $# -gt 0 ]; do
    case "$1" in
        -h | --help) sed -n '2,6s/^# //p' "${BASH_SOURCE[0]}"; exit 0 ;;
        --release) [[ ${2:-} =~ ^[a-z]+$ ]] || usage "--release needs a name such as trixie"; release=$2; shift 2 ;;
        --reuse) reuse=yes; shift ;;
        --install) install=yes; shift ;;
        --) shift; break ;;
        *) usage "unknown argument $1" ;;
    esac
done
[ "$(id -u)" -eq 0 ] || die "needs root to create a mount namespace"
root=$repo/build/debian-$release

bootstrap() {
    "$repo/packaging/install-deps.sh" --packages
    local mirror
    # shellcheck disable=SC2016 # apt expands this
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Label: Debian' | sed -n 1p)
    echo "== Bootstrapping Debian $release in $root"
    rm -rf --one-file-system "$root" "$root.part"
    mkdir -p "$repo/build"
    mmdebstrap --quiet --variant=apt --include=mount --format=directory "$release" "$root.part" ${mirror:+"$mirror"}
    mv "$root.part" "$root"
}

# Replaces the copy of the tree, including uncommitted changes. File times are kept, so a reused build stays valid.
copy_tree() {
    mkdir -p "$root/root/shoal"
    find "$root/root/shoal" -mindepth 1 -maxdepth 1 ! -name build -exec rm -rf {} +
    tar -C "$repo" --exclude=./build --exclude='./build-*' --exclude=./.git --exclude=__pycache__ -c . | tar -C "$root/root/shoal" -x
}

# Runs a command in the system. Its mounts and processes end with it. The tests create user namespaces, which the kernel
# refuses after chroot, so this uses pivot_root.
inside() {
    # shellcheck disable=SC2016 # the inner shell expands these
    unshare --mount --propagation private --pid --fork --kill-child bash -euc '
        mount --bind "$1" "$1"
        cd "$1"
        shift
        mount -t proc proc proc
        mount -t tmpfs tmpfs run
        mount --rbind /sys sys
        mount --rbind /dev dev
        pivot_root . mnt
        umount --lazy /mnt
        cd /root/shoal
        env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 TERM="${TERM:-dumb}" \
            ${http_proxy:+"http_proxy=$http_proxy"} "$@"
        exit  # This shell stays as process 1, which reaps orphaned processes.' - "$root" "$@"
}

timed() {
    local start=$SECONDS
    inside "$@"
    echo "== $*: $((SECONDS - start)) s on Debian $(cat "$root/etc/debian_version")"
}

if [ -z "$reuse" ] || [ ! -d "$root" ]; then bootstrap; fi
cp --remove-destination /etc/resolv.conf /etc/hosts "$root/etc/"
if [ -n "$install" ]; then
    rm -rf "$root/root/shoal"
    git clone --quiet "file://$repo" "$root/root/shoal"
    sed -n '/^## Install$/,/^## /s/^    //p' "$root/root/shoal/README.md" >"$root/root/install.sh"
    [ -s "$root/root/install.sh" ] || die 'README.md has no commands under "Install"'
    timed bash -ex /root/install.sh
    for program in {/usr,/usr/local}/bin/{shoal,shoal-tracker,torrentgen}; do inside "$program" --version; done
elif [ $# -gt 0 ]; then
    copy_tree
    timed "$@"
else
    copy_tree
    timed examples/quickstart.sh
    timed tests/run.sh
fi
