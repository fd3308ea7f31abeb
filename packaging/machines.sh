# shellcheck shell=bash
# shellcheck disable=SC2154 # the script that sources this file sets repo
# Three machines on a private network, with the real systemd and sshd, and a user `me` who can log in to all of them.

fail() { echo "$0: failed: $1" >&2 && exit 1; }
# shellcheck source=packaging/wait-for.sh
. "$repo/packaging/wait-for.sh"
machines=(origin gpu1 gpu2)
declare -A container address=([origin]=10.0.0.1 [gpu1]=10.0.0.11 [gpu2]=10.0.0.12)

# isolate RELEASE ARGUMENT...: runs the script again with these arguments and its own network and processes, in a temporary directory.
isolate() {
    image=$repo/build/slow/machine-$1.tar
    [ -z "${MACHINES_DIR:-}" ] || { cd "$MACHINES_DIR" && return; }
    if [ ! -e "$image" ]; then
        mkdir -p "${image%/*}"
        # shellcheck disable=SC2016 # apt fills these in
        apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' 'Origin: Debian' |
            sed "s/ bookworm/ $1/" | sort -u |
            mmdebstrap --quiet --variant=apt --include=systemd-sysv,dbus,libpam-systemd,openssh-server --format=tar "$1" "$image.part" -
        mv "$image.part" "$image"
    fi
    MACHINES_DIR=$(mktemp -d)
    export MACHINES_DIR
    trap 'rm -rf --one-file-system "$MACHINES_DIR"' EXIT
    unshare --net --pid --kill-child --mount-proc "$0" "${@:2}"
    exit
}

# Unpacks each machine into the directory of its name. server/me is a home with the keys, and the caller mounts or copies it.
create_machines() {
    local name other
    mount -t tmpfs none /run
    ip link add lan up type bridge && ip address add 10.0.0.254/24 dev lan
    ssh-keygen -q -t ed25519 -N '' -f key
    mkdir -p server/me/.ssh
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
}

on() { ssh -n -i key -o UserKnownHostsFile=server/me/.ssh/known_hosts -o BatchMode=yes "${1%@*}@${address[${1#*@}]}" -- "${@:2}"; } # USER@MACHINE COMMAND
shoal() { on me@origin shoal "$@" 2>&1 | tee output; }
boot() { # MACHINE [NSPAWN_OPTION...]
    systemd-nspawn --quiet --directory="$1" --machine="$1" --hostname="$(cat "$1/etc/hostname")" --register=no --link-journal=no \
        --network-namespace-path="/run/netns/$1" "${@:2}" --keep-unit --boot </dev/null >"$1.log" 2>&1 &
    container[$1]=$!
    wait_for "$1 boots" on "root@$1" systemctl is-active multi-user.target
}
power_off() { kill "${container[$1]}" && wait "${container[$1]}"; }
