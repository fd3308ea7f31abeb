# shellcheck shell=bash disable=SC2029  # the commands for ssh are meant to be expanded here
# For docs/ci.md: `. ci_runner.sh` makes this shell a CI runner, which has no daemon, and the fleet's secrets only in variables.
# gpu5 has the tracker and the operator's files. gpu1 to gpu3 follow llm/prod; gpu1 is the canary, and gpu2 rejects weights above 100 kB.
# shellcheck source=/dev/null
. "$SHOAL_ROOT/tests/docs/hosts.sh" || return
REPOSITORY=$SHOAL_ROOT
JOBS_DIR=$PWD
unset SHOAL_ROOT # `shoal channel` would take it for --root

retry() { timeout 60 sh -c "until $1; do sleep 0.1; done"; }

start_fleet() {
    local host
    ssh gpu5 "shoal init --tracker http://10.0.0.15:6969/announce && shoal init --publish-token ci" || return
    ssh gpu5 shoal-tracker --db :memory: &
    retry "curl -fs http://10.0.0.15:6969/healthz" &&
        ssh gpu5 "cd /etc/shoal/operator && shoal channel create llm/prod && shoal channel register llm/prod" &&
        FLEET_FILE=$(ssh gpu5 cat /etc/shoal/fleet.toml) && PUBLISHER_KEY=$(ssh gpu5 cat /etc/shoal/operator/publisher.key) || return
    PUBLISH_TOKEN=$(ssh gpu5 cat /etc/shoal/operator/ci.publish.token) || return
    export FLEET_FILE PUBLISHER_KEY PUBLISH_TOKEN
    for host in gpu1 gpu2 gpu3; do
        ssh $host install -m 600 /dev/stdin /etc/shoal/fleet.toml <<<"$FLEET_FILE" || return
        ssh $host shoal daemon --state-dir /run/shoal --download-dir /srv/shoal &
        retry "ssh $host shoal list" && ssh $host shoal follow llm/prod || return
    done
    ssh gpu2 install /dev/stdin /srv/check <<'SCRIPT' || return
#!/bin/sh
[ "$(wc -c <"$SHOAL_HOOK_PATH/weights")" -le 100000 ] || { echo the model is too large; exit 1; }
SCRIPT
    ssh gpu2 shoal follow llm/prod --check /srv/check && ssh gpu1 shoal follow llm/prod --label canary &&
        retry "[ \$(ssh gpu5 shoal channel hosts llm/prod | grep -cE 'gpu1.*canary|gpu[23]') = 3 ]"
}

# new_job LINES: enters a new directory, which is also the home directory. It holds only the page's script and a model of that many lines.
new_job() {
    HOME=$(mktemp -d -p "$JOBS_DIR") && cd && mkdir model && seq "$1" >model/weights &&
        "$REPOSITORY/tests/docs/block.sh" docs/ci.md "The job" >shoal-ci && chmod +x shoal-ci
}

start_fleet </dev/null >"$HOSTS_DIR/services.log" 2>&1 || { cat "$HOSTS_DIR/services.log"; false; }
