#!/usr/bin/env bash
# Runs real pushes between the releases from 0.2.0 on and the current programs, in both directions and with mixed hosts. From 0.4.0 on, it also
# runs channels with mixed publishers, trackers and followers. It is not in the ctest suite, because it needs the programs of those releases.
#   tests/e2e/released/run.sh [VERSION | DIRECTORY]... [unittest options]      as root; SHOAL_BIN: the directory with the current programs
# A DIRECTORY holds a release's `shoal`, and from 0.4.0 on its `shoal-tracker`. A VERSION is built from the git history in build/released, and
# kept for later runs. Only the named releases are tested, or all if none is named.
set -euo pipefail
declare -A commits=([0.2.0]=df1f779 [0.3.0]=ee33dae [0.4.0]=9eb86eb [0.5.0]=b4ed26c [0.6.0]=b8fa7f6)
declare -A modules=([0.2.0]=real_pushes [0.3.0]=real_pushes_revision_2 [0.4.0]="real_pushes_revision_3 real_channels real_zones"
    [0.5.0]="real_pushes_revision_3 real_channels real_zones" [0.6.0]="real_pushes_revision_3 real_channels real_zones")
declare -A programs=([0.2.0]=shoal [0.3.0]=shoal [0.4.0]="shoal shoal-tracker" [0.5.0]="shoal shoal-tracker" [0.6.0]="shoal shoal-tracker")
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../..")
SHOAL_BIN=$(realpath -m "${SHOAL_BIN:-$root/build/release/bin}")
export SHOAL_BIN PYTHONPATH=$root/tests/support PYTHONDONTWRITEBYTECODE=1

releases=()
while [[ $# -gt 0 && $1 != -* ]]; do
    releases+=("$1")
    shift
done
[[ ${#releases[@]} -gt 0 ]] || releases=(0.2.0 0.3.0 0.4.0 0.5.0 0.6.0)

status=0
for release in "${releases[@]}"; do
    if [[ -n ${commits[$release]:-} ]]; then
        tree=$root/build/released/${commits[$release]}
        directory=$tree/build/release/bin
        read -ra targets <<<"${programs[$release]}"
        if ! (cd "$directory" && ls "${targets[@]}") >/dev/null 2>&1; then
            mkdir -p "$tree"
            git -C "$root" archive "${commits[$release]}" | tar --extract -C "$tree"
            (cd "$tree" && cmake --preset release && cmake --build --preset release --target "${targets[@]}")
        fi
    else
        directory=$(realpath -m "$release")
    fi
    banner=$("$directory/shoal" --version)
    echo "$banner"
    if [[ ! $banner =~ [0-9]+\.[0-9]+\.[0-9]+ || -z ${modules[${BASH_REMATCH[0]}]:-} ]]; then
        echo "$directory/shoal is none of the releases ${!modules[*]}" >&2
        exit 2
    fi
    read -ra tests <<<"${modules[${BASH_REMATCH[0]}]}"
    SHOAL_RELEASED_BIN=$directory env -C "$root/tests/e2e/released" python3 -m unittest -v "${tests[@]}" "$@" || status=1
done
exit "$status"
