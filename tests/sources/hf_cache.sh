#!/usr/bin/env bash
# `shoal push --hf-cache` with the real huggingface_hub. Not in the ctest suite, because Debian has no package of it.
#   tests/sources/hf_cache.sh PYTHON...      as root; SHOAL_BIN: the directory with the programs
# Each PYTHON has a version of the library. To get one as DIR/bin/python:
#   micromamba create -y -p DIR -c conda-forge huggingface_hub
# The hub is a mock, in a network namespace.
set -euo pipefail
[ $# -gt 0 ] || { echo "usage: $0 PYTHON..." >&2; exit 2; }
tests=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
SHOAL_BIN=$(realpath -m "${SHOAL_BIN:-$tests/../build/release/bin}")
export SHOAL_BIN PYTHONPATH=$tests/support:$tests/e2e/push PYTHONDONTWRITEBYTECODE=1
for python in "$@"; do
    HF_PYTHON=$python python3 "$tests/sources/test_hf_cache.py" -v
done
