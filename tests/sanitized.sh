#!/usr/bin/env bash
# End-to-end and fault tests with programs that are built with the address and undefined-behaviour sanitizers, as root.
#   tests/sanitized.sh [ctest options]      for example: tests/sanitized.sh -R test_daemon; all but three without any
# It fails where a test does, and where a program reported something, whether or not a test looked at it: the reports are in
# build/clang/reports. SHOAL_PRESET=fuzz takes that build instead, where it is there already.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

preset=${SHOAL_PRESET:-clang}
reports=$PWD/build/$preset/reports
cmake --preset "$preset"
# These three directories have the other programs and the preloaded libraries that the tests use.
cmake --build --preset "$preset" --target {shoal,shoal-tracker,torrentgen}_manual {tests/e2e,tests/fault,bench/fanout}/all
rm -rf "$reports"
mkdir -p "$reports"

# The sanitizers cannot run these three. LeakSanitizer needs /proc, and a free descriptor at the exit. heaptrack and ASan both replace malloc.
impossible='Portable.test_transfers_in_an_empty_root_directory|FewDescriptors.test_at_the_end_lose_no_torrent|Idle.test_whose_the_memory_is'
failed=0
# To return memory to the system, ASan reads the clock inside malloc. That deadlocks with a preloaded clock, which calls dlsym and so malloc.
ASAN_OPTIONS=allocator_release_to_os_interval_ms=-1:detect_stack_use_after_return=1:strict_string_checks=1:log_path=$reports/report \
    UBSAN_OPTIONS=print_stacktrace=1:log_path=$reports/report \
    ctest --test-dir "build/$preset" --output-on-failure -j 2 -L 'e2e|fault' -E "$impossible" "$@" || failed=1

mapfile -t found < <(find "$reports" -type f)
[ ${#found[@]} -gt 0 ] || exit $failed
echo "${#found[@]} reports in $reports, for example:"
head -n 40 "${found[0]}"
exit 1
