#!/usr/bin/env bash
# Prints the first `sh` block below a heading of a document, so that a test can run it as it is written. Fails if there is none.
#   tests/docs/block.sh DOCUMENT HEADING
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
awk -v heading="## $2" '
    inside && $0 == "```" { exit }
    inside { print; next }
    /^## / { below = $0 == heading }
    below && $0 == "```sh" { inside = 1 }
    END { exit !inside }' "$1"
