#!/usr/bin/env bash
# The real huggingface_hub through the mirror, against a mock hub. Not in the ctest suite, because Debian 12 has no package of it.
#   tests/huggingface/run.sh ENVIRONMENT...      as root; SHOAL_BIN: the directory with the programs
# It runs the tests and docs/mirror.md once with each ENVIRONMENT/bin/python. Versions 0.x and 1.x resume differently, so give it both:
#   micromamba create -y -p hf0 -c conda-forge python=3.12 'huggingface_hub<1'
#   micromamba create -y -p hf1 -c conda-forge python=3.12 huggingface_hub
# Everything runs in network namespaces without a route to the outside.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
[ $# -gt 0 ] || { sed -n '2,7s/^# //p' "$0" >&2; exit 2; }
SHOAL_BIN=$(realpath -m "${SHOAL_BIN:-$root/build/release/bin}")
export SHOAL_BIN PYTHONPATH=$root/tests/support:$root/tests/huggingface PYTHONDONTWRITEBYTECODE=1

status=0
for environment in "$@"; do
    python=$(realpath "$environment")/bin/python
    "$python" -c 'import huggingface_hub; print("huggingface_hub", huggingface_hub.__version__)'
    HUB_PYTHON=$python python3 -m unittest -v test_huggingface || status=1
    PATH=${python%/*}:$PATH "$root/tests/docs/transcripts.py" check "$SHOAL_BIN" "$root/docs/mirror.md" --slow huggingface || status=1
done
exit $status
