#!/usr/bin/env bash
# Runs the README's push and fleet on three new machines with the real systemd and sshd. An ordinary user unpacks the archive on the
# origin. Root installs the packages on the origin, and the daemon's on one of the two hosts.
#   packaging/test-installed.sh bookworm|trixie ARCHIVE | PACKAGE...      as root on Debian 12
set -euo pipefail
repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
[[ $# -ge 2 && $1 =~ ^(bookworm|trixie)$ ]] || { sed -n '2,4s/^# //p' "$0" && exit 2; }
# shellcheck source=packaging/machines.sh
. "$repo/packaging/machines.sh"

mapfile -t files < <(realpath "${@:2}")
isolate "$1" "$1" "${files[@]}"
create_machines
for name in "${machines[@]}"; do
    cp -a server/me "$name/home/" && cp server/me/.ssh/* "$name/root/.ssh/" && install -d -o 1000 "$name/srv/models"
    boot "$name" && on "root@$name" loginctl enable-linger me root
done
trap '[ $? = 0 ] || for name in "${machines[@]}"; do on "root@$name" journalctl -n 25 _COMM=shoal _COMM=shoal-tracker; done' EXIT

echo "== the installation"
for name in origin gpu1; do install -D -m 644 -t "$name/srv/files" "${files[@]}"; done
if [[ ${files[0]} = *.deb ]]; then
    user=root
    on root@origin dpkg --install '/srv/files/*.deb'
    on root@gpu1 dpkg --install '/srv/files/shoal_*.deb'
else
    user=me
    on me@origin 'mkdir -p ~/.local && tar -xzf /srv/files/* -C ~/.local'
fi
# A login adds ~/.local/bin, but a command of ssh does not.
# shellcheck disable=SC2016 # the origin's shell expands it
shoal() { on "$user@origin" 'cd /srv/models && PATH=~/.local/bin:$PATH' shoal "$@" 2>&1 | tee output; }
on me@origin 'cd /srv/models && mkdir model && head -c 20M /dev/urandom >model/weights && cp model/weights model.bin'

echo "== a push"
shoal push model.bin --to /srv/models --hosts "'gpu[1-2]'" --install
for host in gpu1 gpu2; do cmp origin/srv/models/model.bin "$host/srv/models/model.bin"; done

echo "== a fleet"
shoal init
shoal fleet join --hosts "'gpu[1-2]'" --follow llm/prod
shoal publish llm/prod model
grep -q "2 of 2 healthy" output || fail "both hosts are healthy"
for host in gpu1 gpu2; do cmp origin/srv/models/model.bin "$(find "$host"/{home,root,srv} -path '*/llm-prod/current')/weights"; done
[ "$user" != root ] || [ -e gpu1/srv/shoal/llm-prod ] || fail "gpu1 uses the package's service"
# The machines end with this script. A shutdown would take minutes, because their services share control groups.
echo "passed"
