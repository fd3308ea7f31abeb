#!/usr/bin/env bash
# Installs what shoal needs on Debian 12 or later, and only what is missing. For GCC 16 and CMake 4.4, see docs/install.md.
#   packaging/install-deps.sh           what the build needs
#   packaging/install-deps.sh --archive also curl, which packaging/build-archive.sh packs
#   packaging/install-deps.sh --quickstart also aria2, which examples/quickstart.sh runs
#   packaging/install-deps.sh --bootstrap [PACKAGE...] only what creates another Debian system, and these packages
#   packaging/install-deps.sh --short-tests also what the tests without the label `long` need
#   packaging/install-deps.sh --tests   also what all tests need (other clients, linters)
#   packaging/install-deps.sh --bench   also what the benches need (more clients to race against)
#   packaging/install-deps.sh --browser also what tests/browser/run.sh needs
#   packaging/install-deps.sh --interop also Node.js and npm, for webtorrent in tests/interop/matrix.py
#   packaging/install-deps.sh --kubernetes also what tests/kubernetes/run.sh needs from Debian
#   packaging/install-deps.sh --packages only what packaging/build-debs.sh needs, and test-debs.sh
#   packaging/install-deps.sh --images  also what packaging/image/ needs
#   packaging/install-deps.sh --roles   only what packaging/ansible/test.sh needs
#   packaging/install-deps.sh --release also what packaging/release.sh, cross-arm64.sh and tests/archive/run.sh need, except helm
#   packaging/install-deps.sh --ci      also the second compiler and the linters for C++ (Debian 12 only)
set -euo pipefail

build=(g++ cmake make ninja-build ccache
    libtorrent-rasterbar-dev libboost-dev libssl-dev libcli11-dev libtomlplusplus-dev libxxhash-dev libsqlite3-dev libsqlitecpp-dev
    libhiredis-dev nlohmann-json3-dev libspdlog-dev libfmt-dev libcurl4-openssl-dev zlib1g-dev libexpat1-dev)
short_tests=(libgtest-dev libgmock-dev python3 python3-yaml python3-jsonschema iproute2 procps openssl ca-certificates curl systemd
    git jq tzdata openssh-server openssh-client aria2 transmission-cli sudo nftables strace e2fsprogs docker-registry skopeo podman
    minisign rsync bindfs redis-server groff-base mandoc zsh fish)
# Docker's own packages conflict with Debian's.
command -v containerd >/dev/null || short_tests+=(containerd)
tests=("${short_tests[@]}" mypy shellcheck pyflakes3 prometheus transmission-daemon qbittorrent-nox rtorrent deluged opentracker
    xfsprogs btrfs-progs ffmpeg casync python3-fusepy python3-pip python3-setuptools python3-wheel nginx-light librsvg2-bin gnuplot-nox)
command -v dockerd >/dev/null || tests+=(docker.io)
# From Debian 13 on, the client is a package of its own.
command -v docker >/dev/null || grep -qx VERSION_CODENAME=bookworm /etc/os-release || tests+=(docker-cli)
browser=(chromium)
interop=()
command -v npm >/dev/null || interop+=(nodejs npm)
kubernetes=(etcd-server containernetworking-plugins busybox-static iptables)
bench=(mktorrent wrk pssh socat udpcast uftp slurmctld slurmd slurm-client munge)
packages=(build-essential debhelper dpkg-dev apt-utils gnupg lintian mmdebstrap systemd-container python3 iproute2 curl)
images=(ca-certificates tzdata skopeo umoci runc)
roles=(ansible yamllint)
release=(git minisign ca-certificates tzdata nginx-light openssl)
ci=(git clang-22 lld-22 clang-format-14 clang-tidy-22 llvm-22 libclang-rt-22-dev xz-utils)

wanted=("${build[@]}")
case "${1:-}" in
    "") ;;
    --archive) wanted+=(curl) ;;
    --quickstart) wanted+=(aria2 ca-certificates) ;; # aria2 prints an error without certificates
    --bootstrap) wanted=(mmdebstrap debian-archive-keyring "${@:2}") ;;
    --short-tests) wanted+=("${short_tests[@]}") ;;
    --tests) wanted+=("${tests[@]}") ;;
    --browser) wanted+=("${tests[@]}" "${browser[@]}") ;;
    --interop) wanted+=("${tests[@]}" "${interop[@]}") ;;
    --kubernetes) wanted+=("${tests[@]}" "${images[@]}" "${kubernetes[@]}") ;;
    --bench) wanted+=("${tests[@]}" "${bench[@]}") ;;
    --packages) wanted=("${packages[@]}") ;;
    --images) wanted+=("${packages[@]}" "${images[@]}") ;;
    --roles) wanted=("${packages[@]}" "${roles[@]}") ;;
    --release | --arm64) wanted+=("${packages[@]}" "${release[@]}") ;;
    --ci) wanted+=("${tests[@]}" "${ci[@]}") ;;
    *) echo "usage: $0 [--archive|--quickstart|--bootstrap|--short-tests|--tests|--bench|--browser|--interop|--kubernetes|--packages|--images|--roles|--release|--ci]" >&2; exit 2 ;;
esac

give_up() {
    echo "$0: $1" >&2
    echo "The release archive runs on any Linux without root or a compiler: see docs/install.md." >&2
    echo "If you install the libraries in another way, 'cmake --preset release -DSHOAL_BUILD_TESTS=OFF' names those that are missing." >&2
    exit 1
}
command -v apt-get >/dev/null || give_up "this system has no apt-get, which installs the dependencies"

missing=()
for package in "${wanted[@]}"; do
    status=$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null || true)
    [ "$status" = installed ] || missing+=("$package")
done
[ ${#missing[@]} -eq 0 ] && exit 0

as_root=()
if [ "$(id -u)" -ne 0 ]; then
    { command -v sudo >/dev/null && sudo true; } || give_up "run as root: apt-get install ${missing[*]}"
    as_root=(sudo)
fi

# Some of the other clients come with a service that Debian would start; tests only want the programs.
policy=/usr/sbin/policy-rc.d
made_policy=
if [ ! -e "$policy" ]; then
    made_policy=yes
    trap '[ -z "$made_policy" ] || "${as_root[@]}" rm -f "$policy"' EXIT
    printf '#!/bin/sh\nexit 101\n' | "${as_root[@]}" tee "$policy" >/dev/null
    "${as_root[@]}" chmod +x "$policy"
fi

echo "installing: ${missing[*]}"
export DEBIAN_FRONTEND=noninteractive
log=$(mktemp)
run_apt() {
    # Another apt, such as the nightly upgrade of the machine, is waited for.
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -q -o DPkg::Lock::Timeout=300 "$@" >"$log" 2>&1 || {
        cat "$log" >&2
        rm -f "$log"
        give_up "apt-get $1 failed: see above"
    }
}
run_apt update
run_apt install --yes --no-install-recommends "${missing[@]}"
rm -f "$log"
# From the next boot on, this service would accept files from anyone.
[[ " ${missing[*]} " != *" uftp "* ]] || "${as_root[@]}" env DPKG_MAINTSCRIPT_PACKAGE=uftp deb-systemd-helper disable uftp.service
