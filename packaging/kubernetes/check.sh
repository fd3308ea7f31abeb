#!/usr/bin/env bash
# Checks the Helm chart, that the manifests in this directory are generated from it, and that the programs accept their configurations.
#   packaging/kubernetes/check.sh [BIN]      BIN: the directory with the programs (build/release/bin)
#   packaging/kubernetes/check.sh --update   generates the manifests again
# It needs helm. tests/kubernetes/run.sh also applies the manifests to a cluster.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
chart=$here/../helm/shoal
die() { echo "check: $*" >&2; exit 1; }
command -v helm >/dev/null || die "helm is not on PATH"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

for pair in shoal=daemon shoal-tracker=tracker; do
    {
        echo "# Generated from packaging/helm/shoal with values.yaml, which explains how to apply this file. Do not edit it in the repository."
        helm template shoal "$chart" --values "$here/values.yaml" --show-only "templates/${pair#*=}.yaml" |
            sed '/^# Source: /d; /^$/d; s|image: registry.example/|image: |' | sed '1{/^---$/d}'
    } >"$work/${pair%=*}.yaml"
done
if [ "${1:-}" = --update ]; then
    cp "$work"/*.yaml "$here/"
    exit
fi
for name in shoal shoal-tracker; do
    diff -u {"$here","$work"}/$name.yaml || die "$name.yaml is out of date: run $0 --update"
done
helm lint --quiet --strict "$chart" --values "$here/values.yaml"
for wrong in image.registry= imgae.tag=1 mirror.cacheSize=large 'channels[0].name=No Name' 'preheat.models={org/model}' \
    'channels[0].name=a/b,channels[1].name=a-b'; do
    if helm template shoal "$chart" --values "$here/values.yaml" --set "$wrong" >/dev/null 2>&1; then die "the chart accepts $wrong"; fi
done

bin=${1:-$here/../../build/release/bin}
[ -x "$bin/shoal" ] || die "$bin/shoal: not found: build it first, or name the directory with the programs"
configuration() { sed -n '/\.toml: |$/,/^---/s/^    //p' "$here/$1.yaml" >"$work/$1.toml" && echo "$work/$1.toml"; }
"$bin/shoal" init --tracker http://shoal-tracker:6969/announce -o "$work/fleet" >/dev/null
export SHOAL_FLEET=$work/fleet/fleet.toml
"$bin/shoal-tracker" --config "$(configuration shoal-tracker)" --check-config
"$bin/shoal" daemon --config "$(configuration shoal)" --check-config
