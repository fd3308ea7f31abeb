# shellcheck shell=bash disable=SC2029  # the commands for ssh are meant to be expanded here
# For the setup of a transcript: `. hosts.sh` creates the hosts gpu1 to gpu5 (10.0.0.11 to 10.0.0.15). Each of them and the origin has its own
# network, /etc, /srv and /run. `ssh` and `scp` are replaced by scripts that enter a host; tests/e2e/push uses the real ones.
HOSTS_DIR=$PWD/.hosts
mkdir -p "$HOSTS_DIR/bin"
export HOSTS_DIR PATH=$HOSTS_DIR/bin:$PATH

private_directories() {
    mount -t tmpfs none /srv && mount -t tmpfs none /run && mkdir /run/etc /run/work &&
        mount -t overlay none -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/work /etc && rm -rf /etc/shoal && mkdir /etc/shoal /srv/shoal
}
export -f private_directories

cat >"$HOSTS_DIR/bin/ssh" <<'SCRIPT'
#!/bin/bash
while [ ! -s "$HOSTS_DIR/$1.pid" ]; do shift || exit 255; done
exec nsenter --target "$(cat "$HOSTS_DIR/$1.pid")" --net --mount --uts --pid sh -c "${*:2}"
SCRIPT
cat >"$HOSTS_DIR/bin/scp" <<'SCRIPT'
#!/bin/bash
target=${2#*:}/${1##*/}
ssh "${2%%:*}" "install -m $(stat -c %a "$1") /dev/stdin $target.part && mv $target.part $target" <"$1"
SCRIPT
chmod +x "$HOSTS_DIR"/bin/*

# shellcheck source=tests/support/lan.sh
. "$SHOAL_ROOT/tests/support/lan.sh"
ip address del 10.0.0.1/24 dev lo && create_lan 10.0.0.1
for i in 1 2 3 4 5; do
    # The first unshare stays in the transcript's network. It is killed with it, and takes the host's processes along.
    unshare --pid --kill-child unshare --net --mount --uts bash -c "hostname gpu$i && private_directories &&
        read -r pid _ </proc/self/stat && mount -t proc none /proc && echo \$pid >'$HOSTS_DIR/gpu$i.pid' && sleep infinity" &
    timeout 60 sh -c "until [ -s '$HOSTS_DIR/gpu$i.pid' ]; do sleep 0.02; done"
    connect_to_lan "gpu$i" "/proc/$(cat "$HOSTS_DIR/gpu$i.pid")/ns/net" "10.0.0.1$i"
done </dev/null >"$HOSTS_DIR/setup.log" 2>&1
private_directories || exit # the commands that follow must not change the machine's own /etc

# run_block DOCUMENT HEADING: runs the `sh` block below the heading on the origin and on every host.
run_block() {
    local script=$HOSTS_DIR/block.sh
    "$SHOAL_ROOT/tests/docs/block.sh" "$@" >"$script" && sh -e "$script" || return
    for i in 1 2 3 4 5; do ssh "gpu$i" "sh -e $script" || return; done
}

start_upstreams() {
    python3 -B "$SHOAL_ROOT/tests/docs/upstreams.py" </dev/null &
    until [ -e .upstreams/ready ]; do kill -0 $! && sleep 0.1 || return; done
    export HF_ENDPOINT=http://10.0.0.1:8000
}

# Starts what the packages would: the tracker on the origin, and a daemon on every machine.
start_services() {
    local daemon="shoal daemon --state-dir /run/shoal --download-dir /srv/shoal"
    local ready="timeout 60 sh -c 'until shoal list; do sleep 0.1; done'"
    shoal-tracker --db :memory: &
    for i in 1 2 3 4 5; do ssh "gpu$i" "$daemon" & done
    $daemon &
    for i in 1 2 3 4 5; do ssh "gpu$i" "$ready"; done
    sh -c "$ready"
} </dev/null >"$HOSTS_DIR/services.log" 2>&1

# Starts a mock hub and a mock object store, and sets the variables that lead to them.
start_sources() {
    python3 -B "$SHOAL_ROOT/tests/docs/upstreams.py" sources </dev/null &
    until [ -e .upstreams/ready ]; do kill -0 $! && sleep 0.1 || return; done
    export HF_ENDPOINT=http://10.0.0.1:8000 HF_TOKEN=hf_example
    export AWS_ENDPOINT_URL=http://10.0.0.1:9000 AWS_ACCESS_KEY_ID=example AWS_SECRET_ACCESS_KEY=example AWS_EC2_METADATA_DISABLED=true
}

# remove_shoal HOST: hides the built programs from that host, and any that the machine has installed.
remove_shoal() {
    ssh "$1" "mount -t tmpfs none '$SHOAL_BIN' && while found=\$(command -v shoal); do mount --bind /dev/null \"\$found\" || exit; done"
}

# block_origin HOST...: a firewall drops all packets between the origin and those hosts. The script for ssh needs none.
block_origin() {
    local host
    for host; do
        ssh "$host" "nft 'add table ip wall; add chain ip wall input { type filter hook input priority 0; }; add rule ip wall input ip saddr 10.0.0.1 drop'" || return
    done
}

# Gives every machine a card eth1 of 100 Gbit/s in 10.99.0.0/24, and makes its first card one of 1 Gbit/s.
# Virtual cards have a fixed speed, so a directory that describes physical ones covers /sys/class/net.
# The origin's first card is throttled, so that it carries too little for the summary to name it, even if a busy machine moves the connections late.
add_fast_network() {
    local describe="mount -t tmpfs none /sys/class/net && cd /sys/class/net && mkdir -p lan/device eth0/device eth1/device &&
        echo 1000 | tee lan/speed >eth0/speed && echo 100000 >eth1/speed"
    ip link add eth1 type bridge && ip address add 10.99.0.1/24 dev eth1 && ip link set eth1 up && sh -c "$describe" || return
    for i in 1 2 3 4 5; do
        ip link add "fast$i" up master eth1 type veth peer name eth1 netns "$(cat "$HOSTS_DIR/gpu$i.pid")" &&
            ssh "gpu$i" "ip address add 10.99.0.1$i/24 dev eth1 && ip link set eth1 up && $describe" || return
    done
    tc qdisc add dev lan root tbf rate 2mbit burst 16kb latency 20ms || return
    timeout 60 sh -c 'until ip link show eth1 | grep -q "state UP"; do sleep 0.1; done'
}

# Until end_user_session, `shoal` runs as the ordinary user `me`, and logs in with the real ssh and sshd. The hosts do not have shoal.
begin_user_session() {
    local add_user="mkdir -m 755 /run/sshd /run/me && cp -r $HOSTS_DIR/ssh /run/me/.ssh && chown -R 61234 /run/me &&
        sed -i '1i me:*:61234:61234::/run/me:/bin/sh' /etc/passwd"
    mkdir "$HOSTS_DIR/ssh" && ssh-keygen -q -t ed25519 -N '' -f "$HOSTS_DIR/ssh/id_ed25519" || return
    sed 's/^/* /' "$HOSTS_DIR/ssh/id_ed25519.pub" >"$HOSTS_DIR/ssh/known_hosts"
    for i in 1 2 3 4 5; do printf 'Host gpu%s\nHostName 10.0.0.1%s\n' "$i" "$i"; done >"$HOSTS_DIR/ssh/config"
    for i in 1 2 3 4 5; do
        ssh "gpu$i" "$add_user && /usr/sbin/sshd -f /dev/null -h /run/me/.ssh/id_ed25519 -o StrictModes=no -o AuthorizedKeysFile=.ssh/id_ed25519.pub" || return
    done
    sh -c "$add_user" && install -D -t /run/bin "$SHOAL_BIN"/shoal{,-tracker} && pushd /run/me >/dev/null || return
    # shellcheck disable=SC2317,SC2329 # the transcript calls it
    shoal() { setpriv --reuid 61234 --regid 61234 --clear-groups env -i HOME=/run/me USER=me PATH=/run/bin:/usr/bin:/bin shoal "$@"; }
}

end_user_session() {
    local tracker=(/run/me/.local/state/shoal-tracker/*.pid)
    shoal fleet leave --hosts 'gpu[1-5]' --delete-content && unset -f shoal && popd >/dev/null &&
        kill "$(cat "${tracker[0]}")" && flock "${tracker[0]}" true
}
