#!/usr/bin/env bash
# Installs what is missing, builds, and runs the tests. On Debian 12 and 13, a warning is an error.
#   tests/run.sh                      all but those with the label `long`
#   tests/run.sh --all                every test
#   tests/run.sh CTEST_OPTION...      selects among all tests, for example: tests/run.sh -L unit, tests/run.sh -R interop
#   tests/run.sh --slow NAME|all      the slow checks that a release also needs; without NAME, lists them
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
packages=--tests
long=ON
case ${1:-} in
    "") packages=--short-tests long=OFF && set -- --label-exclude long ;;
    --all) shift ;;
    --slow) exec .ci/slow "${@:2}" ;;
esac

packaging/install-deps.sh "$packages"
packaging/configure.sh -DSHOAL_BUILD_LONG_TESTS="$long"
cmake --build --preset release
# No test contacts a public server, and with this variable each session would read all certificate authorities as it starts.
unset SSL_CERT_FILE
# Five tests for each core, because the end-to-end tests mostly wait.
jobs=$((5 * $(nproc)))
report=$PWD/build/release/junit.xml
rm -f "$report"
ctest --preset release -j "$((jobs < 24 ? jobs : 24))" --output-junit "$report" "$@" || {
    code=$?
    [ ! -s "$report" ] || tests/house/failures.py "$report"
    exit "$code"
}
