#!/usr/bin/env bash
# Lets an ordinary user join a host that runs the real systemd and sshd, reboots that host, and removes shoal from it again.
#   packaging/test-join.sh      as root on Debian 12, after a build
set -euo pipefail
repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
image=$repo/build/slow/join-host.tar
PATH=${SHOAL_BIN:-$repo/build/release/bin}:$PATH
fail() { echo "$0: failed: $1" >&2 && exit 1; }
[ $# = 0 ] || { sed -n '2,3s/^# //p' "$0" && exit; }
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
    JOIN_TEST_DIR=$(mktemp -d)
    trap 'rm -rf --one-file-system "$JOIN_TEST_DIR"' EXIT
    JOIN_TEST_DIR=$JOIN_TEST_DIR unshare --net --pid --kill-child --mount-proc "$0"
    exit
fi

cd "$JOIN_TEST_DIR"
export HOME=$PWD SHOAL_FLEET=$PWD/fleet/fleet.toml
ip link set lo up && ip address add 10.0.0.1/24 dev lo
mkdir host && tar -C host -xf "$image" && chroot host useradd --create-home --password '*' me
ssh-keygen -q -t ed25519 -N '' -f key
for home in root home/me; do install -D -m 644 key.pub "host/$home/.ssh/authorized_keys"; done
sed 's/^/* /' host/etc/ssh/ssh_host_ed25519_key.pub >known_hosts
options=("IdentityFile=$PWD/key" "UserKnownHostsFile=$PWD/known_hosts" BatchMode=yes)

as_root() { ssh "${options[@]/#/-o}" root@10.0.0.1 -- "$@"; }
fleet() { shoal fleet "$@" --hosts me@10.0.0.1 "${options[@]/#/--ssh-option=}" 2>&1 | tee output; }
boot() {
    systemd-nspawn --quiet --directory=host --machine=gpu1 --register=no --keep-unit --link-journal=no --boot </dev/null >boot.log 2>&1 &
    nspawn=$!
    wait_for "the host boots" as_root systemctl is-active multi-user.target
}
power_off() { kill "$nspawn" && wait "$nspawn"; }
publish() {
    head -c 1M /dev/urandom >model
    shoal publish llm/prod model --no-daemon --deadline 1m --quiet
    cmp model host/home/me/.local/state/shoal/downloads/llm-prod/current/model
}

shoal init --tracker http://10.0.0.1:6969/announce >/dev/null
shoal-tracker --db :memory: 2>tracker.log &
boot
fleet join --follow llm/prod
grep -q "sudo loginctl enable-linger me" output || fail "the warning names the remedy"
as_root loginctl enable-linger me
fleet join --follow llm/prod
! grep -q "will not survive" output || fail "the remedy works"
publish

power_off
boot
publish
shoal fleet status

fleet leave --delete-content
! find host/home host/tmp host/var/tmp -name '*shoal*' | grep . || fail "no file remains"
wait_for "no process remains" sh -c '! pgrep --uid 1000 --full shoal'
power_off
echo "passed"
