#!/usr/bin/env bash
# `shoal push` inside jobs of a real Slurm. Not in the ctest suite, because it needs the packages of `packaging/install-deps.sh --bench`.
#   tests/slurm/run.sh [unittest options]      as root; SHOAL_BIN: the directory with the programs
# It starts munged, slurmctld and a slurmd for each node in namespaces, with a private configuration, and leaves nothing behind.
set -euo pipefail
SHOAL_BIN=$(realpath -m "${SHOAL_BIN:-$(dirname "${BASH_SOURCE[0]}")/../../build/release/bin}")
cd "$(dirname "${BASH_SOURCE[0]}")"
root=$(cd ../.. && pwd)
export SHOAL_BIN PYTHONPATH=$root/tests/support PYTHONDONTWRITEBYTECODE=1
exec python3 -m unittest -v test_slurm "$@"
