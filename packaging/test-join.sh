#!/usr/bin/env bash
# Builds a fleet with the last release, on three machines with the real systemd and sshd that share a network home. Upgrades it with
# one command while programs read the content, reboots it, and removes it.
#   packaging/test-join.sh      as root on Debian 12, after a build; see also tests/support/build-release.sh
set -euo pipefail
repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
current=${SHOAL_BIN:-$repo/build/release/bin}
[ $# = 0 ] || { sed -n '2,4s/^# //p' "$0" && exit; }
# shellcheck source=packaging/machines.sh
. "$repo/packaging/machines.sh"

SHOAL_RELEASED_BIN=$("$repo/tests/support/build-release.sh")
export SHOAL_RELEASED_BIN
isolate bookworm
create_machines
mkdir home && bindfs server home
shared_home=--bind=$PWD/home:/home
content=/srv/scratch/shoal/llm-prod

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
for name in "${machines[@]}"; do boot "$name" "$shared_home" && on "root@$name" loginctl enable-linger me; done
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
for name in "${machines[@]}"; do boot "$name" "$shared_home"; done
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
boot gpu1 "$shared_home"
wait_for "gpu1 gets its release from gpu2" runs gpu1 3

echo "== leaving"
shoal fleet leave --hosts gpu1,gpu2 --delete-content --stop-tracker
! find gpu[12]/{srv,tmp,var/tmp} server/me/.local/{share,bin} server/me/.config/systemd -name '*shoal*' | grep . || fail "no file remains"
wait_for "no process remains" sh -c '! pgrep --uid 1000 --full shoal'
for name in "${machines[@]}"; do power_off "$name"; done
echo "passed"
