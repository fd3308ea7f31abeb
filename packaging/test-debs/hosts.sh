# shellcheck shell=bash
# shellcheck disable=SC2154 # test-debs.sh sets the variables
# Tests the daemon's package on a new host, and on one that has had release 0.6.0. It uses the functions of booted.sh.

install_package() { run_inside "apt install --yes -o Dpkg::Options::=--force-confold $1" | short; }
purge_daemon() { run_inside "apt purge --yes shoal" | short; }
create_fleet() { inside shoal init --tracker http://127.0.0.1:6969/announce --output /root/fleet >/dev/null; }
# publish TEXT [OPTION]...: a release of llm/prod from a directory of root's. It fails unless the daemon can read and serve it.
publish() {
    inside sh -c "mkdir -p /opt/$1 && echo $1 >/opt/$1/weights"
    check "the daemon serves release '$1'" inside env SHOAL_FLEET=/root/fleet/fleet.toml shoal publish --no-wait llm/prod "/opt/$1" "${@:2}"
}
arrives() { wait_for "release '$2' is in $1" prints "$2" inside cat "$1/llm-prod/current/weights"; } # DIRECTORY TEXT
fleet_file_is() { prints "$1" inside stat -c '%U %G %a' /etc/shoal/fleet.toml; }

test_new_host() {
    step "A new host needs the package, the fleet file and one command"
    start_system
    install_package "/root/debs/shoal-tracker_*.deb /root/debs/shoal_*.deb"
    create_fleet
    run_inside "chmod 600 /root/fleet/fleet.toml && cp /root/fleet/fleet.toml /etc/shoal/"
    wait_for "the services may read a fleet file that was copied with mode 600" fleet_file_is "root shoal-fleet 640"
    wait_for "the daemon has restarted with it" inside sh -c 'journalctl --unit shoal | grep "closed to outsiders" && shoal status'
    publish first
    run_inside "shoal follow llm/prod"
    arrives /srv/shoal first
    check "another user reads it" prints first as_other_user cat /srv/shoal/llm-prod/current/weights
    check "so does a sandboxed service" inside systemd-run --quiet -p Type=oneshot -p DynamicUser=yes grep -q first /srv/shoal/llm-prod/current/weights
    check "another user cannot write there" as_other_user sh -c '! touch /srv/shoal/x && ! touch /srv/shoal/llm-prod/x'
    local path
    for path in /etc/shoal/fleet.toml /var/lib/shoal/state.db /var/lib/shoal/channels /run/shoal; do
        check "$path is private" is_private "$path"
    done
    run_inside "umask 077 && cp /root/fleet/fleet.toml /root/moved.toml && mv /root/moved.toml /etc/shoal/fleet.toml"
    wait_for "the services may read a fleet file that was moved into place" fleet_file_is "root shoal-fleet 640"

    step "Content that only a group may read, as docs/install.md describes it"
    run_inside "groupadd --system models && chgrp models /srv/shoal && chmod o= /srv/shoal"
    run_inside "groupadd --system recorder && install -d -g recorder -m 750 /opt/second && usermod -aG recorder shoal && systemctl restart shoal"
    publish second --chmod a+rX
    arrives /srv/shoal second
    check "a member reads it" inside setpriv --reuid 1000 --regid 1000 --groups models cat /srv/shoal/llm-prod/current/weights
    check "other users do not" is_private /srv/shoal/llm-prod/current/weights

    step "Purge, and install again beside the fleet file"
    purge_daemon
    check "the content is kept" prints second inside cat /srv/shoal/llm-prod/current/weights
    for path in /etc/shoal/daemon.toml /etc/systemd/system/shoal.service.d /var/lib/shoal /var/lib/private/shoal; do
        check "$path is gone" gone "$work/booted$path"
    done
    run_inside "chown root:root /etc/shoal/fleet.toml && chmod 600 /etc/shoal/fleet.toml"
    install_package "/root/debs/shoal_*.deb"
    check "the directory keeps its access" prints "shoal models 750" inside stat -c '%U %G %a' /srv/shoal
    publish third
    run_inside "shoal follow llm/prod"
    arrives /srv/shoal third

    step "An empty directory, such as a new disk"
    purge_daemon
    run_inside "rm -r /srv/shoal && mkdir -p /srv/shoal/lost+found"
    install_package "/root/debs/shoal_*.deb"
    check "it is the daemon's" prints "shoal root 755" inside stat -c '%U %G %a' /srv/shoal
    run_inside "rmdir /srv/shoal/lost+found"
    purge_daemon
    check "a purge removes it if it is empty" gone "$work/booted/srv/shoal"
    stop_system
}

# Prints what an upgrade must not change.
installation() {
    inside sh -c 'find /etc/shoal /etc/systemd/system/shoal* /srv -path /srv/repository -prune -o ! -name "*.dpkg-dist" -printf "%p %U %G %m\n" | sort
        find /etc/shoal /etc/systemd/system/shoal* -type f ! -name "daemon.toml*" -exec sha256sum {} + | sort
        grep "^[^#]" /etc/shoal/daemon.toml
        cat /etc/passwd /etc/group | grep -v "^shoal-control:"
        systemctl is-active shoal-fleet-file.path' 2>/dev/null || true
    inside systemctl show --property UMask,User,Group,SupplementaryGroups,ReadWritePaths,DropInPaths shoal
    inside grep -E '^(Umask|Uid|Gid|Groups):' "/proc/$(main_process shoal)/status"
}

test_upgrade() {
    step "Upgrade from 0.6.0"
    local process
    start_system shoal shoal-tracker
    install_package "/root/previous/*.deb"
    create_fleet
    run_inside "install -m 640 /root/fleet/fleet.toml /etc/shoal/ && mkdir /opt/before && echo before >/opt/before/weights"
    run_inside "SHOAL_FLEET=/root/fleet/fleet.toml shoal publish llm/prod /opt/before && shoal follow llm/prod"
    arrives /srv/shoal before
    run_inside "systemctl restart shoal && shoal wait llm/prod"
    # The one intended change: the daemon closes its markers of releases to other users.
    installation | sed '/\/\.release-1 /s/644$/600/' >"$work/before"
    process=$(main_process shoal)
    install_package "/root/debs/shoal-tracker_*.deb /root/debs/shoal_*.deb"
    check "the daemon is another process" test "$process" != "$(main_process shoal)"
    run_inside "apt autoremove --yes" | short
    check "the system's libtorrent is no longer needed" none_of 'libtorrent*' "$work/booted/usr/lib/x86_64-linux-gnu"
    run_inside "shoal wait llm/prod"
    installation >"$work/after"
    check "the group shoal-control is new and empty" inside grep "^shoal-control:x:[0-9]*:$" /etc/group
    check "the comparison includes the content" grep "llm-prod/.*/weights " "$work/before"
    check "paths, owners, modes, users, configuration and drop-ins are the same" diff "$work/before" "$work/after"
    publish after
    arrives /srv/shoal after
    purge_daemon
    check "a purge keeps the content" prints after inside cat /srv/shoal/llm-prod/current/weights
    check "the configuration is gone" gone "$work/booted/etc/shoal/daemon.toml"

    step "A first installation does not take over a directory that has content"
    run_inside "chown root:root /srv/shoal && chmod 755 /srv/shoal"
    install_package "/root/debs/shoal_*.deb"
    check "the daemon answers" inside shoal status
    check "the directory is unchanged" prints "root root 755" inside stat -c '%U %G %a' /srv/shoal
    check "the daemon keeps its strict umask" prints 0027 inside systemctl show --property UMask --value shoal
    stop_system
}
