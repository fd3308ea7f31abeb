#!/usr/bin/env bash
# Runs the units of docs/ci.md beside the unchanged shoal.service, on a Debian 12 system that boots systemd in systemd-nspawn.
#   packaging/test-service-recipes.sh [BIN]
# BIN (build/release/bin) has the programs, built on Debian 12. The tracker and the publisher run outside that system. Needs root.
set -euo pipefail
# shellcheck source=packaging/debian-root.sh
. "$(dirname "${BASH_SOURCE[0]}")/debian-root.sh"

case "${1:-}" in
    -h | --help) sed -n '2,4s/^# //p' "${BASH_SOURCE[0]}"; exit 0 ;;
esac
bin=$(realpath "${1:-$repo/build/release/bin}")
[ -x "$bin/shoal" ] || status=2 die "$bin/shoal: not found: build it, or name the directory of the programs"
"$repo/packaging/install-deps.sh" --packages
system=$repo/build/debian-service
make_root "$system" bookworm --variant=apt \
    --include=systemd-sysv,dbus,curl,python3,libtorrent-rasterbar2.0,libspdlog1.10,libsqlite3-0
# The mounts and the network of this test end with it.
[ -n "${RECIPES_INSIDE:-}" ] || RECIPES_INSIDE=yes exec unshare --mount --net --propagation private "$0" "$bin"

work=$(mktemp -d)
root=$work/root
tracker='' nspawn='' leader=''
clean_up() {
    local each
    for each in $nspawn $tracker; do kill "$each" 2>/dev/null || true; wait "$each" 2>/dev/null || true; done
    rm -rf --one-file-system "$work"
}
trap clean_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

step() { printf '\n== %s\n' "$*"; }
inside() { nsenter --target "$leader" --mount --uts --ipc --net --pid --root --wd env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin "$@"; }
fail() { inside journalctl --no-pager --lines 40 >&2 || true; die "check failed: $*"; }
check() { # TEXT COMMAND...
    "${@:2}" || fail "$1"
    echo "ok: $1"
}
# shellcheck source=packaging/wait-for.sh
. "$repo/packaging/wait-for.sh"
block() { "$repo/tests/docs/block.sh" "$@"; }
operator() { (cd "$work/fleet/operator" && SHOAL_FLEET=$work/fleet/fleet.toml "$bin/shoal" "$@"); }
publish() { # EXIT_CODE WEIGHTS
    local code=0
    echo "$2" >"$work/model/weights"
    operator publish llm/prod "$work/model" --no-daemon --deadline 2m >"$work/publish.log" 2>&1 || code=$?
    grep -v '^listening' "$work/publish.log"
    check "publish exits with $1" test "$code" = "$1"
}
serves() { [ "$(inside curl -fsS http://127.0.0.1:8000/weights)" = "$1" ]; }
listed() { operator channel hosts llm/prod | grep -E "^gpu1 .*$1"; }
not_listed() { local hosts; hosts=$(operator channel hosts llm/prod) && [[ $hosts != *gpu1* ]]; }
service_process() { inside systemctl show --property MainPID --value llm; }

has_booted() {
    leader=$(pgrep -P "$nspawn" -x systemd) && [[ $(inside systemctl is-system-running) =~ running|degraded ]]
}
boot() {
    systemd-nspawn --quiet --directory="$root" --machine=gpu1 --register=no --keep-unit --link-journal=no --resolv-conf=off \
        --boot </dev/null >"$work/boot.log" 2>&1 &
    nspawn=$!
    wait_for "systemd runs" has_booted
}

step "A fleet, and a host with the files of the package"
ip link set lo up
ip address add 10.0.0.1/24 dev lo
"$bin/shoal" init --tracker http://10.0.0.1:6969/announce --output "$work/fleet" >/dev/null
"$bin/shoal-tracker" --db :memory: --fleet "$work/fleet/fleet.toml" >"$work/tracker.log" 2>&1 &
tracker=$!
wait_for "the tracker answers" curl -fsS http://10.0.0.1:6969/healthz
operator channel create llm/prod >/dev/null
operator channel register llm/prod
mkdir "$work/model"
cp -a --reflink=auto "$system" "$root"
echo gpu1 >"$root/etc/hostname"
install "$bin/shoal" "$root/usr/bin/"
# As after packaging/install-toolchain.sh, the system has the libstdc++ of the compiler that built the program.
cp "$(ldd "$bin/shoal" | awk '/libstdc/ { print $3 }')" "$root/usr/local/lib/libstdc++.so.6"
ldconfig -r "$root" 2>/dev/null
install -m 644 "$repo/packaging/shoal.service" "$repo"/packaging/debian/shoal-fleet-file.* "$root/lib/systemd/system/"
install -D -m 644 "$repo/packaging/debian/shoal.fleet.conf" "$root/lib/systemd/system/shoal.service.d/fleet.conf"
install -D -m 644 "$repo/examples/shoal-daemon.toml" "$root/etc/shoal/daemon.toml"
chroot "$root" sh -s configure <"$repo/packaging/debian/shoal.postinst"
install -m 600 "$work/fleet/fleet.toml" "$root/root/"

# The user's service. It keeps its model if the new weights are "unreadable", and dies if they are "fatal".
install /dev/stdin "$root/usr/local/bin/llm" <<'END'
#!/usr/bin/python3
import http.server, os, pathlib, signal

loaded = {}

def load(*_):
    model = pathlib.Path("/srv/shoal/llm-prod/current").resolve()
    weights = (model / "weights").read_text().strip()
    if weights == "fatal":
        os._exit(1)
    if weights != "unreadable":
        loaded.update({"/model": str(model), "/weights": weights})

class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(loaded[self.path].encode())

signal.signal(signal.SIGHUP, load)
load()
http.server.HTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
END
cat >"$root/etc/systemd/system/llm.service" <<'END'
[Service]
ExecStart=/usr/local/bin/llm
ExecReload=/bin/sh -c 'kill -HUP "$MAINPID"'
DynamicUser=yes
END
boot
inside systemctl --version | sed -n 1p
check "the daemon starts" inside systemctl enable --quiet --now shoal
check "the host follows a channel as soon as it has the fleet file" inside sh -c 'cp /root/fleet.toml /etc/shoal/ && shoal follow llm/prod'

step "Reload a service"
# Each rejected release below waits for the whole timeout.
inside sh -ec "$(block docs/ci.md "Reload a service" | sed 's/--hook-timeout 5m/--hook-timeout 20s/')"
wait_for "the host follows the channel" listed waiting
publish 0 first
check "the first release starts the service" serves first
process=$(service_process)
publish 0 second
check "the service has the second release" serves second
check "it was reloaded, not restarted" test "$(service_process)" = "$process"
inside systemctl restart shoal
for number in 1 2 3 4 5 6; do publish 0 "quick $number" >/dev/null; done
check "reloads continue after a restart of the daemon, and in quick succession" serves "quick 6"

step "Releases that the service cannot load"
publish 7 unreadable
check "the message names the host and what it has loaded" grep -q 'gpu1 (--health: .*the service has loaded' "$work/publish.log"
check "the service has kept its release" serves "quick 6"
publish 7 fatal
check "the service that died runs the previous release again" serves "quick 6"
check "it was restarted" test "$(service_process)" != "$process"

step "A service that dies later"
inside systemctl stop llm
wait_for "the host counts as failed" listed failed
inside systemctl start llm
wait_for "the host recovers" listed healthy

step "What a hook cannot do"
inside mknod -m 666 /dev/nvidia0 c 1 3
inside install /dev/stdin /usr/local/bin/probe <<'END'
#!/bin/sh -e
[ "$(id -u)" != 0 ]
[ ! -e /dev/nvidia0 ]
systemctl reload llm && exit 1
python3 -c 'import mmap; mmap.mmap(-1, 4096, prot=mmap.PROT_WRITE | mmap.PROT_EXEC)' 2>&1 | grep PermissionError
touch /run/shoal/probed
END
inside shoal follow llm/prod --check /usr/local/bin/probe
publish 0 probed
check "it has no privileges, no GPU device and no writable, executable memory" inside test -e /run/shoal/probed
inside shoal follow llm/prod --check ''

step "Hosts that an autoscaler removes"
inside sh -ec "$(block docs/ci.md "Hosts that an autoscaler removes")"
wait_for "the host is listed" listed healthy
inside systemctl poweroff || true # the shutdown may end the command
wait "$nspawn"
nspawn=
check "the host has left the channel" not_listed
boot
wait_for "the host is back after a boot" listed healthy
check "its service runs" serves probed
publish 0 last
check "its hooks work as before" serves last
echo "All checks passed."
