#!/usr/bin/env bash
# Checks that every C++ file has the format of .clang-format. Other versions than Debian 12's clang-format 14 format differently.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
git ls-files -z --cached --others --exclude-standard '*.cpp' '*.hpp' | xargs -0 clang-format-14 --dry-run -Werror
