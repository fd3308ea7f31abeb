#!/usr/bin/env bash
# Builds a fleet with the last release, on three machines with the real systemd and sshd that share a network home. Upgrades it with
# one command while programs read the content, reboots it, and removes it.
#   packaging/test-join.sh      as root on Debian 12, after a build; see also tests/support/build-release.sh
set -euo pipefail
repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
image=$repo/build/slow/join-host.tar
current=${SHOAL_BIN:-$repo/build/release/bin}
fail() { echo "$0: failed: $1" >&2 && exit 1; }
[ $# = 0 ] || { sed -n '2,4s/^# //p' "$0" && exit; }
# shellcheck source=packaging/wait-for.sh
. "$repo/packaging/wait-for.sh"

if [ -z "${JOIN_TEST_DIR:-}" ]; then
    if [ ! -e "$image" ]; then
        mkdir -p "${image%/*}"
        # shellcheck disable=SC2016 # apt fills these in
        apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' 'Origin: Debian' | sort -u |
            mmdebstrap --quiet --variant=apt --include=systemd-sysv,dbus,libpam-systemd,openssh-server --format=tar bookworm "$image.part" -
        mv "$image.part" "$image"
    fi
    SHOAL_RELEASED_BIN=$("$repo/tests/support/build-release.sh")
    JOIN_TEST_DIR=$(mktemp -d)
    export SHOAL_RELEASED_BIN JOIN_TEST_DIR
    trap 'rm -rf --one-file-system "$JOIN_TEST_DIR"' EXIT
    unshare --net --pid --kill-child --mount-proc "$0"
    exit
fi

cd "$JOIN_TEST_DIR"
machines=(origin gpu1 gpu2)
content=/srv/scratch/shoal/llm-prod
declare -A container address=([origin]=10.0.0.1 [gpu1]=10.0.0.11 [gpu2]=10.0.0.12)
mount -t tmpfs none /run
ip link add lan up type bridge && ip address add 10.0.0.254/24 dev lan
ssh-keygen -q -t ed25519 -N '' -f key
mkdir -p server/me/.ssh home
cp key server/me/.ssh/id_ed25519 && cp key.pub server/me/.ssh/authorized_keys
for name in "${machines[@]}"; do
    mkdir "$name" && tar -C "$name" -xf "$image" && chroot "$name" useradd --uid 1000 --password '*' me
    echo "$name" >"$name/etc/hostname" && : >"$name/etc/machine-id"
    for other in "${machines[@]}"; do echo "${address[$other]} $other"; done >>"$name/etc/hosts"
    install -D -m 644 key.pub "$name/root/.ssh/authorized_keys" && install -d -o 1000 "$name/srv/scratch"
    ip netns add "$name" && ip link add "$name" master lan up type veth peer name eth0 netns "$name"
    ip -n "$name" address add "${address[$name]}/24" dev eth0 && ip -n "$name" link set eth0 up && ip -n "$name" link set lo up
done
sed 's/^/* /' origin/etc/ssh/ssh_host_ed25519_key.pub >server/me/.ssh/known_hosts
chown -R 1000:1000 server/me
bindfs server home

on() { ssh -n -i key -o UserKnownHostsFile=server/me/.ssh/known_hosts -o BatchMode=yes "${1%@*}@${address[${1#*@}]}" -- "${@:2}"; } # USER@MACHINE COMMAND
shoal() { on me@origin shoal "$@" 2>&1 | tee output; }
boot() {
    systemd-nspawn --quiet --directory="$1" --machine="$1" --hostname="$(cat "$1/etc/hostname")" --register=no --link-journal=no \
        --network-namespace-path="/run/netns/$1" --bind="$PWD/home:/home" --keep-unit --boot </dev/null >"$1.log" 2>&1 &
    container[$1]=$!
    wait_for "$1 boots" on "root@$1" systemctl is-active multi-user.target
}
power_off() { kill "${container[$1]}" && wait "${container[$1]}"; }
install_on_origin() {
    "$1/shoal" portable -o archive.tar.gz --force
    rm -rf origin/usr/local/lib/shoal && tar -C origin/usr/local -xf archive.tar.gz
}
publish() { # NUMBER
    install -d -o 1000 "origin/srv/scratch/$1" && head -c 20M /dev/urandom >"origin/srv/scratch/$1/weights"
    shoal publish llm/prod "/srv/scratch/$1" --wait --deadline 2m --quiet
    hosts_run "$1"
}
runs() { cmp "origin/srv/scratch/$2/weights" "$1$content/current/weights"; } # HOST NUMBER
hosts_run() { runs gpu1 "$1" && runs gpu2 "$1"; }
is_healthy() { shoal fleet status && grep -q "gpu.*$version.*healthy" output && [ "$(wc -l <output)" -le 3 ]; }
version=$("$current/shoal" --version | awk 'NR == 1 { print $2 }')

trap '[ $? = 0 ] || for name in "${machines[@]}"; do on "root@$name" journalctl -n 25 _UID=1000; done' EXIT

echo "== a fleet of the last release"
install_on_origin "$SHOAL_RELEASED_BIN"
for name in "${machines[@]}"; do boot "$name" && on "root@$name" loginctl enable-linger me; done
shoal init
for host in gpu1 gpu2; do shoal fleet join --hosts "$host" --dir /srv/scratch/shoal --follow llm/prod; done
publish 1
publish 2
for host in gpu1 gpu2; do
    on "root@$host" systemd-run --quiet --unit=reader sh -c "'while cmp $content/current/weights $content/2/*/weights; do sleep 0.1; done'"
done
inodes=$(stat -c %i gpu[12]"$content/current/weights")

echo "== the upgrade"
install_on_origin "$current"
shoal fleet join
grep -q "upgraded the tracker" output || fail "the tracker is upgraded"
grep -q "can read the operator's keys" output || fail "the shared keys are named"
is_healthy || fail "all hosts run $version"
for host in gpu1 gpu2; do on "root@$host" systemctl is-active reader || fail "the release on $host was always readable"; done
[ "$inodes" = "$(stat -c %i gpu[12]"$content/current/weights")" ] || fail "no release is downloaded again"
# shellcheck disable=SC2016 # the origin's shell expands it
on me@origin 'PATH=~/.local/bin:$PATH sh -c "shoal --version"' | grep -q "$version" || fail "the origin runs its own program"

echo "== a reboot, after which gpu2 has another name"
for name in "${machines[@]}"; do power_off "$name"; done
echo gpu9 >gpu2/etc/hostname
for name in "${machines[@]}"; do boot "$name"; done
renamed_host_reports() { is_healthy && grep -q 9 <(cut -d' ' -f1 output); }
wait_for "the fleet is back" renamed_host_reports
shoal fleet verify all --wait
grep -q "4 of 4 copies are intact" output || fail "every release is whole"
shoal rollback llm/prod --wait
hosts_run 1
publish 3

echo "== a reboot with an empty scratch disk"
power_off gpu1
rm -rf gpu1/srv/scratch/shoal
boot gpu1
wait_for "gpu1 gets its release from gpu2" runs gpu1 3

echo "== leaving"
shoal fleet leave --hosts gpu1,gpu2 --delete-content --stop-tracker
! find gpu[12]/{srv,tmp,var/tmp} server/me/.local/{share,bin} server/me/.config/systemd -name '*shoal*' | grep . || fail "no file remains"
wait_for "no process remains" sh -c '! pgrep --uid 1000 --full shoal'
for name in "${machines[@]}"; do power_off "$name"; done
echo "passed"
