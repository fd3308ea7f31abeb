# shellcheck shell=bash disable=SC2029  # the commands for ssh are meant to be expanded here
# For docs/tasks.md, after hosts.sh: `. packages.sh` runs the package's postinst on every machine and starts its daemon, and the origin's tracker.

# Stands for systemd with the daemon's unit: its command, its user, and the variable and umask of the package's drop-in, but not its sandbox.
# packaging/test-debs.sh uses the real one.
cat >"$HOSTS_DIR/bin/systemctl" <<'SCRIPT'
#!/bin/bash
set -e
case $* in "cat shoal.service" | daemon-reload | "enable --now shoal.service") exit ;; esac
[ "$1 ${2%.service}" = "restart shoal" ]
[ ! -e /run/shoal.pid ] || kill "$(cat /run/shoal.pid)"
exec 9>/run/shoal.lock
flock 9 # the daemon holds it until it ends
install -d -o shoal /var/lib/shoal
install "$(command -v shoal)" /run/shoal.program # that user may be unable to reach the build directory
cd /
set -a
for file in $(sed -n 's/^EnvironmentFile=//p' /etc/systemd/system/shoal.service.d/*.conf); do . "$file"; done
umask "$(sed -n 's/^UMask=//p' /etc/systemd/system/shoal.service.d/content.conf)"
HOME=/ STATE_DIRECTORY=/var/lib/shoal env "$(sed -n 's/^Environment=//p' /etc/systemd/system/shoal.service.d/content.conf)" setpriv --reuid shoal --regid shoal --groups shoal-fleet \
    /run/shoal.program daemon --config /etc/shoal/daemon.toml </dev/null >>/run/shoal.log 2>&1 &
echo $! >/run/shoal.pid
until shoal list >/dev/null 2>&1; do
    kill -0 $! || { cat /run/shoal.log; exit 1; }
    sleep 0.1
done
SCRIPT
chmod +x "$HOSTS_DIR/bin/systemctl"

install_on_every_machine() {
    # The first three commands hide any installation on the machine that runs the test.
    local install="mount -t tmpfs none /var/lib && rm -rf /etc/systemd/system/shoal.service.d && rmdir /srv/shoal &&
        install -D -m 644 $SHOAL_ROOT/examples/shoal-daemon.toml /etc/shoal/daemon.toml &&
        sh $SHOAL_ROOT/packaging/debian/shoal.postinst configure && systemctl restart shoal && mkdir -p /run/systemd/system"
    sh -c "$install" || return
    for i in 1 2 3 4 5; do ssh "gpu$i" "$install" || return; done
    shoal-tracker --db :memory: </dev/null >"$HOSTS_DIR/services.log" 2>&1 &
}
install_on_every_machine
