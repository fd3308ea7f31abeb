#!/usr/bin/env bash
# Builds the files of a release: the archives, Debian packages, container images, Helm chart and SHA256SUMS.
#   packaging/release.sh DIR [--key FILE]
# DIR must be new or empty, and is filled only if every step succeeds. FILE is a secret key of minisign, which signs SHA256SUMS.
# Needs root on an x86-64 Debian system with Linux 6.7 or later, and helm. A later run reuses the systems and builds below build/.
set -euo pipefail
# shellcheck source=packaging/debian-root.sh
. "$(dirname "${BASH_SOURCE[0]}")/debian-root.sh"

out=
key=
usage() { status=2 die "$1: usage: $0 DIR [--key FILE]"; }
while [ $# -gt 0 ]; do
    case "$1" in
        -h | --help) sed -n '2,5s/^# //p' "${BASH_SOURCE[0]}"; exit 0 ;;
        --key) [[ -f ${2:-} && -r $2 ]] || usage "--key needs a readable file"; key=$2; shift 2 ;;
        -*) usage "unknown option $1" ;;
        *) [ -z "$out" ] || usage "unexpected argument $1"; out=$1; shift ;;
    esac
done
[ -n "$out" ] || usage "the directory is missing"
[[ ! -e $out || (-d $out && -z $(ls -A "$out")) ]] || status=2 die "$out exists and is not an empty directory"
[ "$(id -u)" -eq 0 ] || die "needs root to create Debian systems"
command -v helm >/dev/null || die "helm is not in PATH, and Debian has no package of it"

version=$(sed -n 's/^  VERSION //p' "$repo/CMakeLists.txt")
[[ $(<"$repo/packaging/debian/changelog") = "shoal ($version) "* ]] || die "packaging/debian/changelog does not begin with version $version"
for tag in $(git -C "$repo" tag --points-at HEAD 'v*' 2>/dev/null); do
    [ "$tag" = "v$version" ] || die "the commit has the tag $tag, but CMakeLists.txt has version $version"
done

"$repo/packaging/install-deps.sh" --release
mkdir -p "$out" "$repo/build"
# The builds share their systems and the directory of the packages.
exec {lock}>"$repo/build/release.lock"
flock --nonblock "$lock" || die "another release is being built from this tree"
work=$(mktemp -d "$repo/build/release.XXXXXX")
trap 'rm -rf "$work"' EXIT
files=$work/files
mkdir "$files"

# step TITLE COMMAND...
step() {
    local start=$SECONDS
    echo "== release: $1"
    "${@:2}"
    echo "== release: $1: $((SECONDS - start)) s"
}

# The packages and images also stay in build/debs, where test-debs.sh and test-images.sh find them.
build_packages() {
    "$repo/packaging/build-debs.sh" --out "$repo/build/debs" --archive "$files/shoal-$version-linux-x86_64.tar.gz"
    cp "$repo/build/debs"/{shoal,shoal-tracker,torrentgen}_"$version"_*.deb "$files"
}

build_images() {
    "$repo/packaging/image/build-images.sh" --out "$repo/build/debs" \
        --archive "$files/shoal-$version-linux-x86_64.tar.gz" --archive "$files/shoal-$version-linux-aarch64.tar.gz"
    for name in shoal shoal-tracker; do
        tar --sort=name --owner=0 --group=0 -cf "$files/$name-$version-image-oci.tar" -C "$repo/build/debs/images/$name" blobs index.json oci-layout
        for architecture in x86_64 aarch64; do
            cp "$repo/build/debs/images/$name-$architecture.tar" "$files/$name-$version-image-$architecture.tar"
        done
    done
}

step "chart" helm package "$repo/packaging/helm/shoal" --version "$version" --destination "$files"
for architecture in x86_64 aarch64; do
    step "archive for $architecture" "$repo/packaging/build-archive.sh" "$architecture" "$files/shoal-$version-linux-$architecture.tar.gz"
done
step "images" build_images
step "Debian packages" build_packages

(cd "$files" && sha256sum -- *) >"$work/SHA256SUMS"
mv "$work/SHA256SUMS" "$files"
[ -z "$key" ] || minisign -S -s "$key" -t "shoal $version" -m "$files/SHA256SUMS"
mv "$files"/* "$out"
echo "== release: shoal $version is in $out, after $SECONDS s"
ls -lh "$out"
[ -n "$key" ] || echo "SHA256SUMS is not signed, because no --key was given."
