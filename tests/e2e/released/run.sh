#!/usr/bin/env bash
# Runs real pushes between release 0.2.0 and the current programs, in both directions and with mixed hosts. It is not in the ctest suite,
# because it needs the programs of that release.
#   tests/e2e/released/run.sh [DIRECTORY] [unittest options]      as root; SHOAL_BIN: the directory with the current programs
# DIRECTORY holds the release's `shoal`. Without it, the release is built from the git history in build/released, and kept for later runs.
set -euo pipefail
commit=df1f779
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../..")
SHOAL_BIN=$(realpath -m "${SHOAL_BIN:-$root/build/release/bin}")

if [[ $# -gt 0 && $1 != -* ]]; then
    SHOAL_RELEASED_BIN=$(realpath -m "$1")
    shift
else
    tree=$root/build/released/$commit
    SHOAL_RELEASED_BIN=$tree/build/release/bin
    if [ ! -x "$SHOAL_RELEASED_BIN/shoal" ]; then
        mkdir -p "$tree"
        git -C "$root" archive "$commit" | tar --extract -C "$tree"
        (cd "$tree" && cmake --preset release && cmake --build --preset release --target shoal)
    fi
fi
"$SHOAL_RELEASED_BIN/shoal" --version

cd "$root/tests/e2e/released"
export SHOAL_BIN SHOAL_RELEASED_BIN PYTHONPATH=$root/tests/support PYTHONDONTWRITEBYTECODE=1
exec python3 -m unittest -v real_pushes "$@"
