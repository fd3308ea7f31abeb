#!/usr/bin/env bash
# Fuzzes the readers of strangers' bytes with libFuzzer, under the address and undefined-behaviour sanitizers, one on each core.
#   tests/fuzz/run.sh [--minutes N] [READER...]      N minutes of all readers together, 5 unless said; all readers unless named
#   tests/fuzz/run.sh --keep                         writes the fewest inputs that reach all known edges into learned.tar.xz
# A run begins with tests/fuzz/learned.tar.xz. What it learns stays in build/fuzz/corpus and is used by the next run. Bytes that break
# something are in build/fuzz/found: put them into tests/fuzz/corpus/READER, where the unit tests read them from then on.
# SHOAL_PRESET=clang takes that build, as CI does: it is there already, and slower.
# SHOAL_PRESET=fuzz-fast explores many times as fast, without the address sanitizer. A usual run after it checks what it has learned.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

preset=${SHOAL_PRESET:-fuzz}
learned=tests/fuzz/learned.tar.xz
export build=build/$preset
export corpora=build/fuzz/corpus

# program_of READER
program_of() {
    local program
    for program in "$build"/bin/fuzz_*_readers; do
        grep -qx "$1" <<<"$("$program")" && echo "$program" && return
    done
    echo "no reader is called $1" >&2
    return 1
}

# fuzz SECONDS READER prints one row. A busy machine may keep an input waiting for a minute: only what takes five is a find.
fuzz() {
    local corpus=$corpora/$2 found=$build/found/$2 log=$build/log/$2 result=nothing executions edges program
    program=$(program_of "$2") || return
    local known=("$corpus")
    mkdir -p "$corpus" "$found"
    [ -d "tests/fuzz/corpus/$2" ] && known+=("tests/fuzz/corpus/$2")
    FUZZ_READER=$2 FUZZ_SAMPLES=$corpus "$program"
    FUZZ_READER=$2 "$program" -max_total_time="$1" -max_len=4096 -timeout=300 -print_final_stats=1 \
        -artifact_prefix="$found/" "${known[@]}" 2>"$log" || result="see $log"
    executions=$(sed -n 's/^stat::number_of_executed_units: *//p' "$log")
    edges=$(sed -n 's/.* cov: \([0-9]*\) .*/\1/p' "$log" | tail -n 1)
    printf '%-18s %12s %7s  %s\n' "$2" "${executions:--}" "${edges:--}" "$result"
    [ "$result" = nothing ] && return
    tail -n 60 "$log" >&2
    return 1
}
export -f fuzz program_of

keep() {
    rm -rf "$build/kept"
    for reader in "$@"; do
        mkdir -p "$build/kept/$reader" "$corpora/$reader"
        FUZZ_READER=$reader "$(program_of "$reader")" -merge=1 -use_counters=0 "$build/kept/$reader" "$corpora/$reader" 2>"$build/log/$reader"
    done
    tar --create --xz --sort=name --mtime=2000-01-01 --owner=0 --group=0 --numeric-owner --file "$learned" -C "$build/kept" .
}

cmake --preset "$preset"
cmake --build --preset "$preset" --target fuzz_readers
mkdir -p "$build/log" "$corpora"
tar --extract --file "$learned" -C "$corpora"
mapfile -t all < <(for program in "$build"/bin/fuzz_*_readers; do "$program"; done)

minutes=5
if [ "${1-}" = --keep ]; then
    keep "${all[@]}"
    exit
elif [ "${1-}" = --minutes ]; then
    minutes=$2
    shift 2
fi
[ $# -gt 0 ] || set -- "${all[@]}"
printf '\n%-18s %12s %7s  %s\n' reader executions edges found
printf '%s\n' "$@" | xargs -n 1 -P "$(nproc)" bash -c 'fuzz "$@"' - $((minutes * 60 / $# + 1)) || exit 1
