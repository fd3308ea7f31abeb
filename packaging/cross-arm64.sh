#!/usr/bin/env bash
# Cross-builds shoal for arm64 with build-archive.sh, which needs root and Linux 6.7 or later.
#   packaging/cross-arm64.sh portable [CMAKE_OPTION...]  writes build/arm64/shoal-arm64.tar.gz
#   packaging/cross-arm64.sh test [CMAKE_OPTION...]      also runs the unit tests under qemu-user
# tests/archive/run.sh tests the archive itself, and pushes between the two architectures.
set -euo pipefail
# shellcheck source=packaging/debian-root.sh
. "$(dirname "${BASH_SOURCE[0]}")/debian-root.sh"

# Unit tests that cannot run under qemu-user.
excluded=(
    # qemu turns vfork into fork, so posix_spawn cannot report that a program is missing.
    ChildProcessTest.ThrowsForAMissingProgram
    HookRunnerTest.NoTimeIsLeftToWaitAfterAProgramDidNotStart
    HookRunnerTest.SaysWhyAProgramDidNotStart
    # qemu does not implement process_vm_readv.
    WritableMapping.WritesAndSurvivesATruncatedFile
)

case "${1:-}" in
    -h | --help) sed -n '2,5s/^# //p' "${BASH_SOURCE[0]}"; exit 0 ;;
    test | portable) ;;
    *) status=2 die "usage: $0 test|portable [CMAKE_OPTION...]" ;;
esac
mkdir -p "$repo/build/arm64"
"$repo/packaging/build-archive.sh" aarch64 "$repo/build/arm64/shoal-arm64.tar.gz" "${@:2}"
[ "$1" = test ] || exit 0

root=$repo/build/debian-$archive_suite-arm64
emulate_arm64
in_root "$root" apt-get -qq update
in_root "$root" DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends redis-server >/dev/null
in_root "$root" cmake build/release -Wno-author -DSHOAL_BUILD_TESTS=ON >/dev/null
in_root "$root" cmake --build build/release --target unit_tests
# ctest would start a process for each test, and qemu would translate the libraries again each time.
failed=()
for program in "$root"/root/shoal/build/release/bin/*_tests; do
    echo "== ${program##*/}"
    in_root "$root" timeout --foreground 1h "${program#"$root"}" --gtest_brief=1 "--gtest_filter=-$(IFS=:; echo "${excluded[*]}")" ||
        failed+=("${program##*/}")
done
[ ${#failed[@]} -eq 0 ] || die "failed: ${failed[*]}"
echo "== The unit tests passed; ${#excluded[@]} tests were excluded"
