#!/usr/bin/env bash
# s3:// against SeaweedFS and `rclone serve s3`, and real clients of the mirror. Not in the ctest suite, because Debian 12 has none of them in these versions.
#   tests/seaweedfs/run.sh [unittest options]      as root; SHOAL_BIN: the directory with the programs
# It takes `weed`, `rclone`, `s5cmd` and `aws` from PATH. To get them:
#   micromamba create -y -p DIR -c conda-forge seaweedfs rclone awscli boto3 s5cmd && PATH=DIR/bin:$PATH
# Everything runs in a network namespace that has only loopback, and SeaweedFS's telemetry is off.
set -euo pipefail
SHOAL_BIN=$(realpath -m "${SHOAL_BIN:-$(dirname "${BASH_SOURCE[0]}")/../../build/release/bin}")
cd "$(dirname "${BASH_SOURCE[0]}")"
root=$(cd ../.. && pwd)
export SHOAL_BIN PYTHONPATH=$root/tests/support:$root/tests/e2e/torrentgen PYTHONDONTWRITEBYTECODE=1

for name in weed rclone aws s5cmd; do
    command -v "$name" >/dev/null || {
        echo "$0: $name is not in PATH: micromamba create -y -p DIR -c conda-forge seaweedfs rclone awscli boto3 s5cmd, and add DIR/bin to PATH" >&2
        exit 1
    }
done
exec unshare --net sh -c 'ip link set lo up && exec python3 -m unittest discover -v "$@"' sh "$@"
