# shellcheck shell=bash
# One subnet for test scripts: a bridge named lan, and hosts that are network namespaces. Python tests use shoal_testing.network.

lan_prefix=
lan_ip() { ip ${lan_prefix:+-n "$lan_prefix-switch"} "$@"; }

# create_lan [ADDRESS...]: creates the bridge in the caller's network namespace, which must be the test's own.
create_lan() {
    local address
    lan_ip link add lan address 02:00:00:00:00:01 type bridge && lan_ip link set lan addrgenmode none && lan_ip link set lan up || return
    for address; do lan_ip address add "$address/24" dev lan || return; done
}

# connect_to_lan NAME NAMESPACE-FILE ADDRESS [CARD]: the card (eth0) comes up last, so a host can wait for that.
connect_to_lan() {
    local card=${4:-eth0}
    lan_ip link add "$1" master lan type veth peer name "$card" netns "$2" && lan_ip link set "$1" addrgenmode none && lan_ip link set "$1" up &&
        printf '%s\n' "link set lo up" "address add $3/24 dev $card" "link set $card up" | nsenter --net="$2" ip -batch -
}

# For a script that runs in the machine's own network, the bridge gets a namespace too, and the host NAME is /run/netns/PREFIX-NAME.
create_private_lan() { lan_prefix=$1 && ip netns add "$1-switch" && create_lan; } # PREFIX
add_lan_host() { ip netns add "$lan_prefix-$1" && connect_to_lan "$1" "/run/netns/$lan_prefix-$1" "${@:2}"; } # NAME ADDRESS [CARD]
remove_private_lan() {
    local file
    for file in ${lan_prefix:+/run/netns/"$lan_prefix"-*}; do ip netns delete "${file##*/}" 2>/dev/null || true; done
}
