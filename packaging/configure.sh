#!/usr/bin/env bash
# Configures build/release for examples/quickstart.sh and tests/run.sh, which continue each other's build.
#   packaging/configure.sh [CMAKE_OPTION...]
set -euo pipefail

# A warning is an error only on the systems that the tests support.
strict=OFF
if grep -qs '^1[23]\.' /etc/debian_version && [ "$(uname -m)" = x86_64 ]; then strict=ON; fi
exec cmake -S "$(dirname "${BASH_SOURCE[0]}")/.." --preset release -DSHOAL_WERROR=$strict "$@"
