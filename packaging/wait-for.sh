# shellcheck shell=bash
# For the tests of packages and images. Each defines `fail TEXT`, which prints its logs and exits.

# wait_for TEXT COMMAND...: repeats the command until it succeeds, for about a minute.
wait_for() {
    for _ in $(seq 300); do
        if "${@:2}" >/dev/null 2>&1; then echo "ok: $1"; return 0; fi
        sleep 0.2
    done
    fail "$1"
}
