# shellcheck shell=bash
# shellcheck disable=SC2154 # test-debs.sh sets the variables
# Tests the packages on a system without systemd, whose units start-as-systemd starts.

bare() { chroot "$work/bare" "${clean_environment[@]}" "$@"; }
# The same in the network of the services, which only has loopback.
bare_there() { ip netns exec "$network" chroot "$work/bare" "${clean_environment[@]}" "$@"; }
there() { ip netns exec "$network" "$@"; }
run_bare() { echo "# $*"; bare sh -c "$*" 2>&1; }
stand_in() { echo "# start-as-systemd $*"; there "$repo/packaging/start-as-systemd" "$work/bare" "$@"; }
# Seconds of an installation, its packages fetched before.
install_timed() { # PACKAGE
    bare sh -c "cd /root/debs && apt-get -qq install --download-only --yes ./${1}_*.deb" >/dev/null
    local start=$EPOCHREALTIME
    run_bare "cd /root/debs && apt install --yes ./${1}_*.deb" | short
    awk -v a="$start" -v b="$EPOCHREALTIME" -v package="$1" 'BEGIN { printf "%s: installed in %.1f s, its dependencies included, all fetched before\n", package, b - a }' |
        tee -a "$work/times"
}

test_bare() {
    step "A bare system, without systemd"
    make_system bare ""
    mount -t proc proc "$work/bare/proc"
    ip netns add "$network"
    there ip link set lo up
    bare apt-get -qq update

    step "Install"
    install_timed shoal-tracker
    stand_in start shoal-tracker.service
    check "the tracker answers" there curl -fsS http://127.0.0.1:6969/healthz
    install_timed shoal
    stand_in start shoal.service
    check "the daemon answers on loopback" bare_there shoal status
    there ss -Hltn 'sport = :9091' | awk '{ print $4 }' | tee "$work/listens"
    check "its control port is on loopback only" sh -c "[ -s $work/listens ] && ! grep -vx 127.0.0.1:9091 $work/listens"
    for unit in shoal shoal-tracker; do
        check "$unit runs as a user of its own" grep -qE '^Uid:.6[1-5][0-9]{3}' "/proc/$(cat "$work/bare/run/$unit.service.pid")/status"
    done
    check "man pages are there" bare test -e /usr/share/man/man1/shoal-get.1.gz
    check "dashboards are there" bare test -e /usr/share/doc/shoal-tracker/examples/grafana/shoal-fleet.json
    check "alerts are there" bare test -e /usr/share/doc/shoal-tracker/examples/prometheus/alerts.yml
    check "the Python module is there" bare test -e /usr/share/doc/shoal/examples/python/shoal.py

    step "From the signed repository"
    printf 'Types: deb\nURIs: file:/srv/repository\nSuites: %s\nComponents: main\nSigned-By: /srv/repository/shoal-archive-keyring.gpg\n' "$release" \
        >"$work/bare/etc/apt/sources.list.d/shoal.sources"
    run_bare "apt-get -q update" | grep file:
    run_bare "apt install --yes torrentgen" | short
    bare apt-cache policy torrentgen | grep -A1 '\*\*\*'
    check "torrentgen works" bare torrentgen create /etc/hostname -o /root/hostname.torrent -a http://127.0.0.1:6969/announce --dry-run
    sed -i 's/^Description.*/&!/' "$work/bare/srv/repository/dists/$release/main/binary-$(dpkg --print-architecture)/Packages"
    rm "$work/bare/srv/repository/dists/$release/main/binary-$(dpkg --print-architecture)/Packages.gz"
    rm -rf "$work/bare/var/lib/apt/lists/"*repository*
    check "a list that was changed is refused" sh -c "chroot $work/bare apt-get update 2>&1 | grep -E 'Hash Sum mismatch|File has unexpected size'"
    rm "$work/bare/etc/apt/sources.list.d/shoal.sources"

    step "The bundled libraries"
    check "doctor accepts their libtorrent" grep -F '"check":"libtorrent","state":"ok"' <(bare_there shoal doctor --json | tr -d ' \n')
    check "the system has no libtorrent" none_of 'libtorrent*' "$work/bare/usr/lib/x86_64-linux-gnu"
    run_bare "mkdir /root/portable && cd /root/portable && shoal portable && tar -xzf shoal-portable.tar.gz"
    for program in shoal shoal-tracker torrentgen; do
        check "the archive of 'shoal portable' has $program" "$work/bare/root/portable/bin/$program" --version
    done

    step "Secrets"
    run_bare "install -d -m 700 /etc/credstore && umask 077 && echo s3cret > /etc/credstore/shoal-tracker.admin-token && echo fleet:pass > /etc/credstore/shoal.rpc-auth"
    for unit in shoal shoal-tracker; do
        stand_in stop $unit.service
        stand_in start $unit.service
    done
    check "the token lets register a torrent" there curl -fsS -H 'Authorization: Bearer s3cret' http://127.0.0.1:6969/api/v1/torrents \
        -d '{"info_hash": "a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1", "name": "model.bin", "size": 1000}'
    check "without credentials the port refuses" sh -c "! ip netns exec $network chroot $work/bare shoal list --rpc 127.0.0.1"
    check "with them it answers" bare_there env SHOAL_RPC_AUTH=fleet:pass shoal list --rpc 127.0.0.1
    check "the daemon's state is its own" test -s "$work/bare/var/lib/private/shoal/state.db"

    step "Upgrade"
    run_bare "echo 'interval = \"45s\"' >> /etc/shoal-tracker/shoal-tracker.toml"
    for unit in shoal shoal-tracker; do stand_in stop $unit.service; done
    run_bare "cd /root/next && apt install --yes -o Dpkg::Options::=--force-confold ./*.deb" | short
    for unit in shoal shoal-tracker; do stand_in start $unit.service; done
    check "the registered torrent is there" sh -c "ip netns exec $network curl -fsS http://127.0.0.1:6969/api/v1/torrents | grep -q model.bin"
    check "the operator's configuration is kept" bare grep -q '^interval = "45s"' /etc/shoal-tracker/shoal-tracker.toml
    check "the new one is beside it" bare grep -q 'next version' /etc/shoal-tracker/shoal-tracker.toml.dpkg-dist
    check "the configuration that nobody changed is the new one" bare grep -q 'next version' /etc/shoal/daemon.toml
    check "the daemon answers" bare_there env SHOAL_RPC_AUTH=fleet:pass shoal list

    step "Remove and purge"
    for unit in shoal shoal-tracker; do stand_in stop $unit.service; done
    run_bare "apt remove --yes shoal shoal-tracker" | short
    check "removing keeps the state" test -s "$work/bare/var/lib/private/shoal-tracker/swarms.db"
    run_bare "apt purge --yes shoal shoal-tracker torrentgen" | short
    check "purging removes the state" none_of 'shoal*' "$work/bare/var/lib/private"
    for path in /var/lib/shoal /var/lib/shoal-tracker /etc/shoal /etc/shoal-tracker /usr/{bin,lib}/{shoal,shoal-tracker,torrentgen}; do
        check "$path is gone" gone "$work/bare$path"
    done
    check "no link of a unit is left" none_of 'shoal*' "$work/bare/etc/systemd"
    umount "$work/bare/proc"
}
