#!/bin/sh
# isolated.sh COMMAND [ARGUMENT...]: runs a test with its own network, mounts and process table.
# Parallel tests then share no port and no mount, nothing reaches another machine, and every process ends with the command.
# Namespaces need root, so the command of another user runs as it is.
set -eu
if [ $$ != 1 ]; then
    [ "$(id -u)" = 0 ] || exec "$@"
    exec unshare --net --mount --pid --mount-proc --kill-child sh "$0" "$@"
fi
mount -n -t tmpfs -o mode=755,X-mount.mkdir netns /run/netns
# A sysfs shows the cards of the network namespace that mounted it. The control groups stay where they are.
mount -n --rbind /sys/fs/cgroup /run/netns
mount -n -t sysfs sysfs /sys
mount -n --move /run/netns /sys/fs/cgroup
# Like an ordinary machine, it has a card with a default route. The address is one for documentation (RFC 5737).
PATH=$PATH:/usr/sbin:/sbin ip -batch - <<END
link set lo up
link add eth0 type veth peer name cable
link set eth0 addrgenmode none
link set cable addrgenmode none
link set eth0 up
link set cable up
address add 198.51.100.2/24 dev eth0
route add default via 198.51.100.1
END
# The shell stays, because process 1 must collect orphans, and ignores signals for which it has no handler.
"$@" || exit
