# shellcheck shell=bash
# shellcheck disable=SC2154 # test-debs.sh sets the variables
# Boots a system with systemd, and tests the packages' services in it.

leader=
inside() { nsenter --target "$leader" --mount --uts --ipc --net --pid --root --wd "${clean_environment[@]}" "$@"; }
run_inside() { echo "# $*"; inside sh -c "$*" 2>&1; }
fail() { die "check failed after a minute: $1"; }
# shellcheck source=packaging/wait-for.sh
. "$repo/packaging/wait-for.sh"
curl_inside() { nsenter --target "$leader" --net curl -fsS "$@"; }
has() { inside sh -c "$1" | grep -q "$2"; }
main_process() { inside systemctl show --property MainPID --value "$1"; }

boot() {
    systemd-nspawn --quiet --directory="$work/booted" --machine="shoal-debs-$$" --private-network --register=no --keep-unit \
        --link-journal=no --boot </dev/null >"$work/boot.log" 2>&1 &
    nspawn=$!
    for _ in $(seq 100); do
        leader=$(pgrep -P "$nspawn" | head -n 1) && [ -n "$leader" ] && [ "$(cat "/proc/$leader/comm" 2>/dev/null)" = systemd ] && break
        kill -0 "$nspawn" 2>/dev/null || { cat "$work/boot.log" >&2; die "systemd-nspawn ended"; }
        sleep 0.2
    done
    wait_for "systemd runs" sh -c "nsenter --target $leader --mount --pid --root systemctl is-system-running | grep -E 'running|degraded'"
}

# shellcheck disable=SC2120 # hosts.sh passes arguments
start_system() { # [PACKAGE...]: their versions of release 0.6.0 are put in /root/previous
    local package directory
    make_system booted systemd-sysv,passwd
    for package in "$@"; do make_previous_version "$package" "$work/booted/root/previous"; done
    chroot "$work/booted" apt-get -qq update
    for directory in debs ${1:+previous}; do
        chroot "$work/booted" sh -c "apt-get -qq install --download-only --yes /root/$directory/*.deb" >/dev/null
    done
    boot
    inside systemctl --version | sed -n 1p
}

stop_system() {
    inside systemctl poweroff || true
    wait "$nspawn" || true
    nspawn=
}

as_other_user() { inside setpriv --reuid 1000 --regid 1000 --clear-groups "$@"; }
is_private() { inside test -e "$1" && as_other_user test ! -r "$1"; }
prints() { [ "$("${@:2}")" = "$1" ]; } # TEXT COMMAND...
content_recipe() { "$repo/tests/docs/block.sh" docs/install.md "Add a content directory"; }

test_booted() {
    step "A system with systemd"
    start_system

    step "Install: services run at once"
    run_inside "cd /root/debs && apt install --yes ./shoal-tracker*.deb" | short
    check "the tracker answers" curl_inside http://127.0.0.1:6969/healthz
    check "its package sets up nothing for the daemon" inside sh -c '[ ! -e /srv/shoal ] && [ ! -e /etc/shoal/daemon.toml ]'
    run_inside "cd /root/debs && apt install --yes ./shoal*.deb ./torrentgen*.deb" | short
    check "the daemon answers on loopback" inside shoal status
    check "it refuses another user" as_other_user sh -c '! shoal status'
    check "it obeys the group shoal-control" inside setpriv --reuid 1000 --regid 1000 --groups shoal-control shoal status
    run_inside "systemctl is-active shoal shoal-tracker; systemctl is-enabled shoal shoal-tracker"
    run_inside "systemctl show --property User,DynamicUser,ActiveState,SubState,StatusText shoal"
    check "shoal-tracker runs as a user of its own" inside grep -qE '^Uid:.6[1-5][0-9]{3}' "/proc/$(main_process shoal-tracker)/status"
    check "shoal runs as a user of its own" inside grep -qE '^Uid:.[1-9][0-9]{2}\s' "/proc/$(main_process shoal)/status"
    run_inside "ls -ld /var/lib/shoal /var/lib/private/shoal /var/lib/shoal-tracker"

    step "Secrets"
    run_inside "install -d -m 700 /etc/credstore && umask 077 && echo s3cret > /etc/credstore/shoal-tracker.admin-token && echo fleet:pass > /etc/credstore/shoal.rpc-auth"
    run_inside "systemctl restart shoal-tracker shoal"
    check "without credentials the port refuses" inside sh -c '! shoal list --rpc 127.0.0.1'
    check "so does the socket, for another user" as_other_user sh -c '! shoal list'
    check "with them it answers" as_other_user env SHOAL_RPC_AUTH=fleet:pass shoal list
    check "others cannot read them" inside setpriv --reuid 1000 --clear-groups sh -c '! cat /run/credentials/shoal.service/shoal.rpc-auth'

    step "A file through tracker and daemon, into a folder that others may read"
    run_inside "groupadd --system models && install -d -g models -m 2775 /srv/models && mkdir -p /etc/systemd/system/shoal.service.d"
    run_inside "printf '[Service]\nSupplementaryGroups=models\nReadWritePaths=/srv/models\n' > /etc/systemd/system/shoal.service.d/models.conf"
    run_inside "echo 'download-dir = \"/srv/models\"' >> /etc/shoal/daemon.toml && systemctl daemon-reload && systemctl restart shoal"
    run_inside "mkdir /srv/origin && head -c 20000000 /dev/urandom > /srv/origin/model.bin && torrentgen create /srv/origin/model.bin -o /root/model.torrent -a http://127.0.0.1:6969/announce"
    run_inside "systemd-run --quiet --unit origin shoal seed /root/model.torrent /srv/origin/model.bin --listen 127.0.0.1:7001 --no-dht --no-lsd"
    check "the torrent is registered" curl_inside -H 'Authorization: Bearer s3cret' --data-binary "@$work/booted/root/model.torrent" http://127.0.0.1:6969/api/v1/torrents
    run_inside "SHOAL_RPC_AUTH=fleet:pass shoal add /root/model.torrent"
    wait_for "it is complete" has "SHOAL_RPC_AUTH=fleet:pass shoal list --state complete" model.bin
    check "the copy is the same" inside cmp /srv/origin/model.bin /srv/models/model.bin
    check "a member of the group reads it" inside setpriv --reuid 1000 --regid 1000 --groups "$(inside getent group models | cut -d : -f 3)" cat /srv/models/model.bin
    run_inside "ls -l /srv/models; SHOAL_RPC_AUTH=fleet:pass shoal list"

    step "Upgrade: services are restarted, and know all that they knew"
    run_inside "echo 'interval = \"45s\"' >> /etc/shoal-tracker/shoal-tracker.toml"
    local tracker daemon
    tracker=$(main_process shoal-tracker)
    daemon=$(main_process shoal)
    run_inside "cd /root/next && apt install --yes -o Dpkg::Options::=--force-confold ./*.deb" | short
    check "the tracker is another process" test "$tracker" != "$(main_process shoal-tracker)"
    check "the daemon is another process" test "$daemon" != "$(main_process shoal)"
    check "the tracker knows the torrent" sh -c "nsenter --target $leader --net curl -fsS http://127.0.0.1:6969/api/v1/torrents | grep -q model.bin"
    wait_for "the daemon has its torrent" has "SHOAL_RPC_AUTH=fleet:pass shoal list --state complete" model.bin
    check "the operator's configuration is kept" inside grep -q '^download-dir = "/srv/models"' /etc/shoal/daemon.toml
    run_inside "systemctl reload shoal shoal-tracker && systemctl is-active shoal shoal-tracker"

    step "The commands for a content directory work on a new host"
    run_inside "SHOAL_RPC_AUTH=fleet:pass shoal remove model.bin"
    run_inside "rm /etc/systemd/system/shoal.service.d/models.conf && sed -i '/^download-dir/d' /etc/shoal/daemon.toml"
    run_inside "set -e; $(content_recipe)"
    run_inside "SHOAL_RPC_AUTH=fleet:pass shoal add /root/model.torrent"
    wait_for "the download is in /srv/shoal" inside cmp /srv/origin/model.bin /srv/shoal/model.bin
    check "a member of the group reads it" inside setpriv --reuid 1000 --regid 1000 --groups content head -c 1 /srv/shoal/model.bin
    check "other users do not" is_private /srv/shoal/model.bin

    step "Remove and purge"
    run_inside "systemctl stop origin; apt remove --yes shoal shoal-tracker" | short
    check "the tracker is stopped" sh -c "! nsenter --target $leader --net curl -fsS http://127.0.0.1:6969/healthz"
    check "removing keeps the state" test -s "$work/booted/var/lib/private/shoal-tracker/swarms.db"
    run_inside "apt purge --yes shoal shoal-tracker torrentgen" | short
    check "purging removes the state" none_of 'shoal*' "$work/booted/var/lib"
    for path in /etc/shoal-tracker /usr/bin/shoal /usr/bin/shoal-tracker /usr/bin/torrentgen; do
        check "$path is gone" gone "$work/booted$path"
    done
    check "content elsewhere is kept" test -s "$work/booted/srv/models/model.bin"
    check "systemd does not know the units any more" sh -c "! nsenter --target $leader --mount --pid --root systemctl cat shoal-tracker"
    stop_system
}
