#!/usr/bin/env bash
# Builds the container images shoal (with torrentgen) and shoal-tracker from release archives. It needs Debian, but no root.
#   packaging/image/build-images.sh --archive FILE [--archive FILE] [--out DIR]   with one FILE for each architecture
#   packaging/image/build-images.sh --for-tests BIN [--out DIR]                   with the programs in BIN and the system's libtorrent
# For each image, DIR/images (DIR: build/debs) gets an OCI layout with all architectures (NAME/), and archives for `docker load` and
# `podman load` (NAME-ARCH.tar). The images also have curl, this machine's time zones and the public certificate authorities, but no shell.
set -euo pipefail
umask 022

repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
out=$repo/build/debs
archives=()
test_programs=
die() { echo "build-images: $*" >&2; exit "${status:-1}"; }
usage() { status=2 die "$1: usage: $0 --archive FILE [--archive FILE] [--out DIR]"; }
while [ $# -gt 0 ]; do
    case "$1" in
        -h | --help) sed -n '2,6s/^# //p' "${BASH_SOURCE[0]}"; exit 0 ;;
        --out) out=${2:-} ;;
        --archive) archives+=("${2:-}") ;;
        --for-tests) test_programs=${2:-} ;;
        *) usage "unknown argument $1" ;;
    esac
    [ -n "${2:-}" ] || usage "$1 needs a path"
    shift 2
done
[[ ${#archives[@]} -gt 0 || -n $test_programs ]] || usage "name the archives of a release, or of packaging/build-archive.sh"
[[ ${#archives[@]} -eq 0 || -z $test_programs ]] || usage "--for-tests takes no --archive"
for needed in /usr/share/ca-certificates/mozilla /usr/share/zoneinfo ${test_programs:+/usr/bin/curl}; do
    [ -e "$needed" ] || die "$needed: not found: apt-get install curl ca-certificates tzdata"
done
work=$(mktemp -d "${TMPDIR:-/var/tmp}/shoal-images.XXXXXX")
trap 'rm -rf "$work"' EXIT
user=65532 # The Helm chart names it too.
# shellcheck source=packaging/archive-checks.sh
. "$repo/packaging/archive-checks.sh"
epoch=$(date -d "$(sed -n '/^ -- /{s/.*>  //p;q}' "$repo/packaging/debian/changelog")" +%s)

pack() { tar --sort=name --mtime="@$epoch" --numeric-owner --owner="$1" --group="$1" "${@:2}"; } # OWNER ARGUMENT...
digest() { sha256sum <"$1" | cut -d ' ' -f 1; }

# Adds everything but the programs to a root directory.
add_system_files() { # ROOT
    local package
    mkdir -p "$1"/{usr/share,etc/{credstore,ssl/certs},tmp,var/lib}
    rm -rf "$1"/usr/share/{man,bash-completion,zsh,fish}
    cp -r /usr/share/zoneinfo "$1/usr/share/"
    for package in ca-certificates tzdata; do
        if [ -e "/usr/share/doc/$package/copyright" ]; then install -D -m 644 {,"$1"}"/usr/share/doc/$package/copyright"; fi
    done
    # The machine's own bundle may include private authorities.
    cat /usr/share/ca-certificates/mozilla/*.crt >"$1/etc/ssl/certs/ca-certificates.crt"
    echo "shoal:x:$user:$user:shoal:/:/usr/sbin/nologin" >"$1/etc/passwd"
    echo "shoal:x:$user:" >"$1/etc/group"
    chmod 1777 "$1/tmp"
}

# Writes base.tar, which both images share, and NAME.tar with each image's programs, to $work/ARCH.
make_layers() { # ARCHIVE
    local root=$work/root architecture layers name pair directory
    [ -f "$1" ] || die "$1: not found"
    mkdir -p "$root/usr"
    tar -xf "$1" -C "$root/usr" --no-same-owner || die "$1: not a release archive"
    check_programs "$1" "$root/usr"
    if [ -n "$test_programs" ]; then cp /usr/bin/curl "$root/usr/lib/shoal/programs/"; else check_libtorrent "$1" "$root/usr"; fi
    [ -x "$root/usr/lib/shoal/programs/curl" ] || die "$1 has no curl for the health check: build it again with packaging/build-archive.sh"
    architecture=$(architecture_of "$1" "$root/usr")
    layers=$work/$architecture
    mkdir "$layers" 2>/dev/null || die "$1 is the second archive for $architecture"
    architectures+=("$architecture")
    # A launcher starts the program that has its own name, with the archive's libraries.
    for directory in bin lib/shoal/loader; do cp "$root/usr/$directory"/{shoal,curl}; done
    add_system_files "$root"

    for name in shoal shoal-tracker; do
        mkdir -p "$layers/$name"/{usr/{bin,lib/shoal/{programs,loader}},etc/"$name",var/lib/"$name"}
    done
    for pair in shoal=shoal torrentgen=shoal shoal-tracker=shoal-tracker; do
        for directory in bin lib/shoal/{programs,loader}; do mv "$root/usr/$directory/${pair%=*}" "$layers/${pair#*=}/usr/$directory/"; done
    done
    install -m 644 "$repo/examples/shoal-daemon.toml" "$layers/shoal/etc/shoal/daemon.toml"
    install -m 644 "$repo/examples/shoal-tracker.toml" "$layers/shoal-tracker/etc/shoal-tracker/"
    for name in shoal shoal-tracker; do
        pack 0 -cf "$layers/$name.tar" -C "$layers/$name" etc usr
        pack "$user" -rf "$layers/$name.tar" -C "$layers/$name" "var/lib/$name"
    done
    pack 0 -cf "$layers/base.tar" -C "$root" .
    gzip -nk "$layers"/*.tar
    rm -r "$root"
}

# Copies FILE into the layout of the caller's `name`, and prints the fields of its descriptor.
blob() { # FILE TYPE
    cp "$1" "$images/$name/blobs/sha256/$(digest "$1")"
    printf '"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%s' "$2" "$(digest "$1")" "$(stat -c %s "$1")"
}

make_image() { # NAME HEALTH-PORT COMMAND...
    local name=$1 port=$2 command health architecture platform config layers manifests=
    command=$(printf ',"%s"' "${@:3}")
    health='"Healthcheck":{"Test":["CMD","/usr/bin/curl","-fsS","-o","/dev/null","http://127.0.0.1:'$port'/healthz"],
        "Interval":10000000000,"StartPeriod":30000000000},'
    rm -rf "${images:?}/$name" "$images/$name"-{x86_64,aarch64}.tar
    mkdir -p "$images/$name/blobs/sha256"
    for architecture in "${architectures[@]}"; do
        cd "$work/$architecture"
        platform='"os":"linux","architecture":"'${architecture_name[$architecture]}'"'
        config='{"created":"'$(date -u -d "@$epoch" +%FT%TZ)'",'$platform',
            "config":{"User":"'$user:$user'","WorkingDir":"/","Volumes":{"/var/lib/'$name'":{}},'$health'
            "Env":["STATE_DIRECTORY=/var/lib/'$name'","CREDENTIALS_DIRECTORY=/run/credentials","PATH=/usr/bin"],
            "Entrypoint":['${command#,}'],"StopSignal":"SIGTERM","Labels":{"org.opencontainers.image.title":"'$name'",
            "org.opencontainers.image.version":"'$version'","org.opencontainers.image.licenses":"MIT"}},
            "rootfs":{"type":"layers","diff_ids":["sha256:'$(digest base.tar)'","sha256:'$(digest "$name.tar")'"]}}'

        echo "$config" >config.json
        echo '[{"Config":"config.json","RepoTags":["'"$name:$version"'"],"Layers":["base.tar","'"$name"'.tar"]}]' >manifest.json
        pack 0 -cf "$images/$name-$architecture.tar" manifest.json config.json base.tar "$name.tar"

        # The OCI format has no health check.
        echo "${config/"$health"/}" >config.json
        layers="{$(blob base.tar.gz layer.v1.tar+gzip)},{$(blob "$name.tar.gz" layer.v1.tar+gzip)}"
        printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":{%s},"layers":[%s]}' \
            "$(blob config.json config.v1+json)" "$layers" >manifest.json
        manifests+=",{$(blob manifest.json manifest.v1+json),\"platform\":{$platform}}"
        printf '%-14s %s for %s: %s MiB unpacked, %s MiB to transfer\n' "$name" "$version" "$architecture" \
            "$(du -m "$images/$name-$architecture.tar" | cut -f 1)" "$(du -cm {base,"$name"}.tar.gz | tail -n 1 | cut -f 1)"
    done
    printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.index.v1+json","manifests":[%s]}' "${manifests#,}" >index.json
    printf '{"schemaVersion":2,"manifests":[{%s,"annotations":{"org.opencontainers.image.ref.name":"%s"}}]}' \
        "$(blob index.json index.v1+json)" "$version" >"$images/$name/index.json"
    echo '{"imageLayoutVersion":"1.0.0"}' >"$images/$name/oci-layout"
}

if [ -n "$test_programs" ]; then
    [ -x "$test_programs/shoal" ] || die "$test_programs/shoal: not found: build it first"
    archives=("$work/portable.tar.gz")
    "$test_programs/shoal" portable -o "${archives[0]}" >/dev/null
fi
architectures=()
for archive in "${archives[@]}"; do make_layers "$archive"; done
mkdir -p "$out/images"
images=$(realpath "$out/images")
make_image shoal-tracker 6969 /usr/bin/shoal-tracker --config /etc/shoal-tracker/shoal-tracker.toml
make_image shoal 9190 /usr/bin/shoal daemon --config /etc/shoal/daemon.toml --metrics-listen 0.0.0.0:9190
echo "images: $images"
[ -z "$test_programs" ] || echo "These images are only for tests, because the system's libtorrent may lack security fixes."
[ ${#architectures[@]} -gt 1 ] || echo "If the cluster has other nodes, give the chart --set 'image.architectures={${architecture_name[${architectures[0]}]}}'."
