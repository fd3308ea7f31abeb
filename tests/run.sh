#!/usr/bin/env bash
# Installs what is missing, builds with warnings as errors, and runs every test.
#   tests/run.sh [ctest options]      for example: tests/run.sh -L unit, tests/run.sh -R interop
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

packaging/install-deps.sh --tests
cmake --preset release
cmake --build --preset release
# Each Python test is a process of its own, and writes no bytecode.
python3 -m compileall -q tests/support
# Three tests for each core, because the end-to-end tests mostly wait.
jobs=$((3 * $(nproc)))
report=$PWD/build/release/junit.xml
rm -f "$report"
ctest --preset release -j "$((jobs < 24 ? jobs : 24))" --output-junit "$report" "$@" || {
    code=$?
    [ ! -s "$report" ] || tests/house/failures.py "$report"
    exit "$code"
}
