#!/usr/bin/env bash
# Builds the Debian packages shoal, shoal-tracker and torrentgen from a release archive, and a signed apt repository that holds them.
#   packaging/build-debs.sh [--archive FILE] [--out DIR] [--key KEY]
# Without FILE, packaging/build-archive.sh first builds the archive for x86-64, which needs root. The packages suit Debian 12 and 13.
# DIR (build/debs) gets the packages, their .changes, and repository/, which any web server can serve.
# KEY signs the repository: a key of your gpg, by its id or address. Without it, one is made in DIR/keys, without a pass
# phrase, and used again: good for a try, and as safe as that folder.
set -euo pipefail
# shellcheck source=packaging/debian-root.sh
. "$(dirname "${BASH_SOURCE[0]}")/debian-root.sh"
# shellcheck source=packaging/archive-checks.sh
. "$repo/packaging/archive-checks.sh"

suites=(bookworm trixie)
archive=
out=$repo/build/debs
key=

usage() { status=2 die "$1: usage: $0 [--archive FILE] [--out DIR] [--key KEY]"; }
while [ $# -gt 0 ]; do
    case "$1" in
        -h | --help) sed -n '2,7s/^# //p' "${BASH_SOURCE[0]}"; exit 0 ;;
        --archive) [ -f "${2:-}" ] || usage "--archive needs a file"; archive=$2; shift 2 ;;
        --out) [ $# -ge 2 ] || usage "--out needs a directory"; out=$2; shift 2 ;;
        --key) [ $# -ge 2 ] || usage "--key needs a key"; key=$2; shift 2 ;;
        *) usage "unknown argument $1" ;;
    esac
done

"$repo/packaging/install-deps.sh" --packages
mkdir -p "$out"
out=$(realpath "$out")

if [ -z "$archive" ]; then
    archive=$out/shoal.tar.gz
    "$repo/packaging/build-archive.sh" x86_64 "$archive"
fi

source=$out/source
rm -rf "$source"
trap 'rm -rf "$source"' EXIT
mkdir -p "$source/archive"
tar -xf "$archive" -C "$source/archive" --no-same-owner || die "$archive: not a release archive"
check_programs "$archive" "$source/archive"
check_libtorrent "$archive" "$source/archive"
[ -d "$source/archive/lib/systemd" ] || die "$archive has no units: use the archive of a release, not that of 'shoal portable'"
machine=$(architecture_of "$archive" "$source/archive")
architecture=${architecture_name[$machine]}
cp -r "$repo/packaging/debian" "$source/"
rm -f "$out"/*.{deb,changes,buildinfo}
(cd "$source" && dpkg-buildpackage --build=binary --host-arch "$architecture" --no-sign --no-check-builddeps)

if [ -z "$key" ]; then
    export GNUPGHOME=$out/keys
    key=shoal-packages
    if [ ! -d "$GNUPGHOME" ]; then
        mkdir -m 700 "$GNUPGHOME"
        gpg --batch --quiet --passphrase '' --quick-generate-key "$key" ed25519 sign never
    fi
fi

repository=$out/repository
rm -rf "$repository"
mkdir -p "$repository/pool/main/s/shoal"
cp "$out"/*.deb "$repository/pool/main/s/shoal/"
cd "$repository"
for suite in "${suites[@]}"; do
    index=dists/$suite/main/binary-$architecture
    mkdir -p "$index"
    apt-ftparchive packages pool >"$index/Packages"
    gzip -9 --keep --no-name "$index/Packages"
    apt-ftparchive -o APT::FTPArchive::Release::Origin=shoal -o APT::FTPArchive::Release::Label=shoal \
        -o APT::FTPArchive::Release::Suite="$suite" -o APT::FTPArchive::Release::Codename="$suite" \
        -o APT::FTPArchive::Release::Architectures="$architecture" \
        -o APT::FTPArchive::Release::Components=main release "dists/$suite" >Release
    mv Release "dists/$suite/Release"
    gpg --batch --yes --local-user "$key" --clearsign --output "dists/$suite/InRelease" "dists/$suite/Release"
    gpg --batch --yes --local-user "$key" --armor --detach-sign --output "dists/$suite/Release.gpg" "dists/$suite/Release"
done
gpg --batch --yes --export "$key" >shoal-archive-keyring.gpg

echo "packages:   $out/*.deb"
echo "repository: $repository, for machines whose /etc/apt/sources.list.d/shoal.sources contains"
cat <<END
    Types: deb
    URIs: file:$repository
    Suites: ${suites[0]}
    Components: main
    Signed-By: $repository/shoal-archive-keyring.gpg
END
