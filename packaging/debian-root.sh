# shellcheck shell=bash
# Functions for the scripts that build or test in another Debian system. They need root, and keep the systems in build/.

repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

# The Debian release that the archives are built on. The libtorrent of Debian 12 and 13 lacks security fixes.
archive_suite=forky
# Debian's packages and Ubuntu's compiler have these protections by default, but Debian's compiler does not.
# shellcheck disable=SC2034 # for the scripts that source this file
hardening=("CXXFLAGS=-fstack-protector-strong -fstack-clash-protection -D_FORTIFY_SOURCE=2" "LDFLAGS=-Wl,-z,relro,-z,now")

die() { echo "$(basename "$0" .sh): $*" >&2; exit "${status:-1}"; }

# make_root DIRECTORY SUITE MMDEBSTRAP_OPTION...: creates a system from this machine's Debian mirror, with its settings for that mirror.
# An existing system is reused for a week, and then replaced so that it gets the current packages.
make_root() {
    local root=$1 suite=$2 mirror settings keys=/usr/share/keyrings
    shift 2
    [ "$(id -u)" -eq 0 ] || die "needs root to create a Debian system"
    [ -z "$(find "$root/.created" -mtime -7 2>/dev/null)" ] || return 0
    "$repo/packaging/install-deps.sh" --bootstrap
    # An old keyring lacks the key of Debian 12, which also signs the later releases. The last update of Debian 11 has it.
    if [[ $suite != bullseye && -z $(compgen -G "$keys/debian-archive-bookworm-*") ]]; then
        make_root "$repo/build/debian-keys" bullseye --variant=extract --include=debian-archive-keyring
        keys=$repo/build/debian-keys$keys
    fi
    # shellcheck disable=SC2016 # apt expands this
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Label: Debian' | sed -n 1p)
    settings=$(apt-config dump Acquire::{Check-Valid-Until,Check-Date,http::Proxy})
    echo "== Creating Debian $suite in $root"
    rm -rf --one-file-system "$root"
    mkdir -p "$(dirname "$root")"
    mmdebstrap --quiet --format=directory --dpkgopt=force-unsafe-io ${settings:+"--aptopt=$settings"} "$@" \
        --keyring="$keys/debian-archive-keyring.gpg" "$suite" "$root" "deb ${mirror:-http://deb.debian.org/debian} $suite main"
    touch "$root/.created"
}

# make_build_root DIRECTORY MMDEBSTRAP_OPTION...: creates a system that builds archives. Its CMake is the newest that Debian has.
make_build_root() {
    local suite
    make_root "$1" "$archive_suite" --variant=apt "${@:2}"
    for suite in sid experimental; do
        sed -n "1s/ $archive_suite / $suite /p" "$1/etc/apt/sources.list" >"$1/etc/apt/sources.list.d/$suite.list"
    done
    printf 'Package: %s\nPin: release %s\nPin-Priority: %s\n\n' "cmake cmake-data" o=Debian 500 '*' n=sid 1 >"$1/etc/apt/preferences.d/cmake"
    copy_tree "$1/root/shoal"
    in_root "$1" apt-get -qq update
    in_root "$1" DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends cmake >/dev/null
}

# copy_tree DIRECTORY: replaces everything there but build/ with this tree, including uncommitted changes. File times are kept, so an
# earlier build stays valid. The copy has no .git, so its commit is recorded as `git archive` would record it.
copy_tree() {
    local commit
    mkdir -p "$1"
    find "$1" -mindepth 1 -maxdepth 1 ! -name build -exec rm -rf {} +
    tar -C "$repo" --exclude=./build --exclude='./build-*' --exclude=./.git --exclude=__pycache__ -c . | tar -C "$1" -x --no-same-owner
    if [ -e "$repo/.git" ] && commit=$(git -C "$repo" describe --always --abbrev=12 --dirty --exclude='*'); then
        echo "$commit" >"$1/cmake/commit.txt"
    fi
}

# in_root DIRECTORY [NAME=VALUE...] COMMAND...: runs a command in the system's /root/shoal. Its mounts and processes end with it.
# The tests create user namespaces, which the kernel refuses after chroot, so this uses pivot_root.
in_root() {
    cp --remove-destination /etc/resolv.conf /etc/hosts "$1/etc/"
    # shellcheck disable=SC2016 # the inner shell expands these
    "${emulation[@]}" unshare --mount --propagation private --pid --fork --kill-child bash -euc '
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
        env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 TERM="${TERM:-dumb}" ${http_proxy:+"http_proxy=$http_proxy"} \
            ${CMAKE_BUILD_PARALLEL_LEVEL:+"CMAKE_BUILD_PARALLEL_LEVEL=$CMAKE_BUILD_PARALLEL_LEVEL"} "$@"
        exit  # This shell stays as process 1, which reaps orphaned processes.' - "$@"
}

# After emulate_arm64, in_root and commands with the prefix "${emulation[@]}" run arm64 programs under qemu-user. The binfmt_misc rule
# for that exists only in a new user namespace, which has the same users as this one and ends with the script.
emulation=()
emulate_arm64() {
    local qemu=$repo/build/debian-qemu
    make_root "$qemu" "$archive_suite" --variant=extract --include=qemu-user  # statically linked
    coproc holder { exec unshare --user --mount sh -c 'echo; read -r _'; }
    read -r _ <&"${holder[0]}" || die "cannot create a user namespace"
    # shellcheck disable=SC2154 # coproc sets this
    echo "0 0 4294967295" | tee "/proc/$holder_PID"/{uid,gid}_map >/dev/null
    emulation=(nsenter --target "$holder_PID" --user --mount "--wd=$PWD")
    "${emulation[@]}" mount -t binfmt_misc none /proc/sys/fs/binfmt_misc || die "running arm64 programs needs Linux 6.7 or later"
    printf '%s\n' ":arm64:M:16:\\x02\\x00\\xb7\\x00:\\xfe\\xff\\xff\\xff:$qemu/usr/bin/qemu-aarch64:PF" |
        "${emulation[@]}" tee /proc/sys/fs/binfmt_misc/register >/dev/null
}
