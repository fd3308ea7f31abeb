#!/usr/bin/env bash
# Builds the container images shoal (with torrentgen) and shoal-tracker from a portable archive. It needs Debian, but no root.
#   packaging/image/build-images.sh [--archive FILE] [--out DIR]
# FILE is what `shoal portable` writes, for this machine's architecture. By default the programs of build/release/bin are packed.
# DIR/images (DIR: build/debs) gets an OCI layout (NAME/) and an archive for `docker load` and `podman load` (NAME.tar) of each image.
# The images also have this machine's curl for the health check, time zones and public certificate authorities, but no shell.
set -euo pipefail
umask 022

repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
out=$repo/build/debs
archive=
die() { echo "build-images: $*" >&2; exit "${status:-1}"; }
while [ $# -gt 0 ]; do
    case "$1" in
        -h | --help) sed -n '2,6s/^# //p' "${BASH_SOURCE[0]}"; exit 0 ;;
        --out) [ $# -ge 2 ] || { status=2 die "--out needs a directory"; }; out=$2; shift 2 ;;
        --archive) [ -n "${2:-}" ] || { status=2 die "--archive needs a file"; }; archive=$2; shift 2 ;;
        *) status=2 die "unknown argument $1: usage: $0 [--archive FILE] [--out DIR]" ;;
    esac
done
for needed in /usr/bin/curl /usr/share/ca-certificates/mozilla /usr/share/zoneinfo; do
    [ -e "$needed" ] || die "$needed: not found: apt-get install curl ca-certificates tzdata"
done
work=$(mktemp -d "${TMPDIR:-/var/tmp}/shoal-images.XXXXXX")
trap 'rm -rf "$work"' EXIT
if [ -z "$archive" ]; then
    [ -x "$repo/build/release/bin/shoal" ] || die "build/release/bin/shoal: not found: build it first, or pass --archive"
    archive=$work/portable.tar.gz
    "$repo/build/release/bin/shoal" portable -o "$archive" >/dev/null
fi
[ -f "$archive" ] || die "$archive: not found"
user=65532 # The Helm chart names it too.
epoch=$(date -d "$(sed -n '/^ -- /{s/.*>  //p;q}' "$repo/packaging/debian/changelog")" +%s)

root=$work/root
mkdir -p "$root"/{usr,etc/{credstore,ssl/certs},tmp,var/lib}
tar -xf "$archive" -C "$root/usr" --no-same-owner || die "$archive: not a portable archive"
for program in shoal shoal-tracker torrentgen; do
    [ -x "$root/usr/bin/$program" ] || die "$archive has no bin/$program: pack it beside all three programs"
done
version=$("$root/usr/bin/shoal" --version | awk 'NR == 1 { print $2 }') || die "$archive does not run on this machine"

# curl gets its own libraries in the usual places, because the archive may come from another release of Debian.
add_curl() {
    local file twin package
    local -a files
    mapfile -t files < <(ldd /usr/bin/curl | grep -o '/[^ ]*')
    for file in /usr/bin/curl "${files[@]}"; do
        install -D "$file" "$root$file"
        for twin in "$root"/usr/lib/shoal/{,curl/}"${file##*/}"; do
            if [ -f "$twin" ] && cmp -s "$twin" "$file"; then ln -f "$twin" "$root$file"; fi
        done
    done
    # dpkg knows each library below either /lib or /usr/lib, and fails for the other name.
    for package in curl ca-certificates tzdata $(dpkg-query -S "${files[@]}" "${files[@]/#//usr}" 2>/dev/null | grep -v ^diversion | cut -d : -f 1); do
        if [ -e "/usr/share/doc/$package/copyright" ]; then install -D -m 644 {,"$root"}"/usr/share/doc/$package/copyright"; fi
    done
}
add_curl
rm -rf "$root"/usr/share/{man,bash-completion,zsh,fish}
cp -r /usr/share/zoneinfo "$root/usr/share/"
# The machine's own bundle may include private authorities.
cat /usr/share/ca-certificates/mozilla/*.crt >"$root/etc/ssl/certs/ca-certificates.crt"
echo "shoal:x:$user:$user:shoal:/:/usr/sbin/nologin" >"$root/etc/passwd"
echo "shoal:x:$user:" >"$root/etc/group"
chmod 1777 "$root/tmp"

# Each program is in a layer above the one that both images share.
for name in shoal shoal-tracker; do
    mkdir -p "$work/$name"/{usr/{bin,lib/shoal/{programs,loader}},etc/"$name"} "$work/$name.state/var/lib/$name"
done
for pair in shoal=shoal torrentgen=shoal shoal-tracker=shoal-tracker; do
    for directory in bin lib/shoal/{programs,loader}; do mv "$root/usr/$directory/${pair%=*}" "$work/${pair#*=}/usr/$directory/"; done
done
install -m 644 "$repo/examples/shoal-daemon.toml" "$work/shoal/etc/shoal/daemon.toml"
install -m 644 "$repo/examples/shoal-tracker.toml" "$work/shoal-tracker/etc/shoal-tracker/"

pack() { tar --sort=name --mtime="@$epoch" --numeric-owner --owner="$1" --group="$1" "${@:2}"; } # OWNER ARGUMENT...
digest() { sha256sum <"$1" | cut -d ' ' -f 1; }
# Copies FILE into the layout of the caller's `name`, and prints the fields of its descriptor.
blob() { # FILE TYPE
    cp "$1" "$images/$name/blobs/sha256/$(digest "$1")"
    printf '"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%s' "$2" "$(digest "$1")" "$(stat -c %s "$1")"
}

make_image() { # NAME HEALTH-PORT COMMAND...
    local name=$1 port=$2 command health config layers manifest
    command=$(printf ',"%s"' "${@:3}")
    pack 0 -cf "$name.tar" -C "$name" etc usr
    pack "$user" -rf "$name.tar" -C "$name.state" "var/lib/$name"
    gzip -nk "$name.tar"
    health='"Healthcheck":{"Test":["CMD","/usr/bin/curl","-fsS","-o","/dev/null","http://127.0.0.1:'$port'/healthz"],
        "Interval":10000000000,"StartPeriod":30000000000},'
    config='{"created":"'$(date -u -d "@$epoch" +%FT%TZ)'","os":"linux","architecture":"'$(dpkg --print-architecture)'",
        "config":{"User":"'$user:$user'","WorkingDir":"/","Volumes":{"/var/lib/'$name'":{}},'$health'
        "Env":["STATE_DIRECTORY=/var/lib/'$name'","CREDENTIALS_DIRECTORY=/run/credentials","PATH=/usr/bin"],
        "Entrypoint":['${command#,}'],"StopSignal":"SIGTERM","Labels":{"org.opencontainers.image.title":"'$name'",
        "org.opencontainers.image.version":"'$version'","org.opencontainers.image.licenses":"MIT"}},
        "rootfs":{"type":"layers","diff_ids":["sha256:'$(digest base.tar)'","sha256:'$(digest "$name.tar")'"]}}'
    rm -rf "${images:?}/$name" "$images/$name.tar"

    echo "$config" >config.json
    echo '[{"Config":"config.json","RepoTags":["'"$name:$version"'"],"Layers":["base.tar","'"$name"'.tar"]}]' >manifest.json
    pack 0 -cf "$images/$name.tar" manifest.json config.json base.tar "$name.tar"

    # The OCI format has no health check.
    echo "${config/"$health"/}" >config.json
    mkdir -p "$images/$name/blobs/sha256"
    layers="{$(blob base.tar.gz layer.v1.tar+gzip)},{$(blob "$name.tar.gz" layer.v1.tar+gzip)}"
    printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":{%s},"layers":[%s]}' \
        "$(blob config.json config.v1+json)" "$layers" >manifest.json
    manifest=$(blob manifest.json manifest.v1+json)
    printf '{"schemaVersion":2,"manifests":[{%s,"annotations":{"org.opencontainers.image.ref.name":"%s"}}]}' \
        "$manifest" "$version" >"$images/$name/index.json"
    echo '{"imageLayoutVersion":"1.0.0"}' >"$images/$name/oci-layout"
    printf '%-14s %s: %s MiB unpacked, %s MiB to transfer\n' "$name" "$version" \
        "$(du -m "$images/$name.tar" | cut -f 1)" "$(du -sm "$images/$name" | cut -f 1)"
}

mkdir -p "$out/images"
images=$(realpath "$out/images")
cd "$work"
pack 0 -cf base.tar -C root .
gzip -nk base.tar
make_image shoal-tracker 6969 /usr/bin/shoal-tracker --config /etc/shoal-tracker/shoal-tracker.toml
make_image shoal 9190 /usr/bin/shoal daemon --config /etc/shoal/daemon.toml --metrics-listen 0.0.0.0:9190
echo "images: $images"
