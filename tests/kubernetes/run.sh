#!/usr/bin/env bash
# Tests the Helm chart on real Kubernetes clusters in private namespaces, and removes everything.
#   tests/kubernetes/run.sh               runs test_kubernetes.py, test_zones.py, test_upgrade.py and test_guide.py, each on a new cluster
#   tests/kubernetes/run.sh test_NAME     runs one of them
#   tests/kubernetes/run.sh COMMAND...    runs COMMAND on the control host instead
# SHOAL_BIN (build/release/bin) has the programs, SHOAL_RELEASED_BIN those of 0.6.0, and HF_ENVIRONMENT is a directory with bin/hf.
# NODES (3, at most 9) is the number of nodes. The exit code is the command's, or 2 if the start failed. It needs root, and these on PATH:
#   micromamba create -y -p ENV -c conda-forge kubernetes-server kubernetes-client kubernetes-helm coredns huggingface_hub
#   apt-get install --no-install-recommends containerd runc etcd-server containernetworking-plugins docker-registry busybox-static iptables jq skopeo
# CNI_PATH (/usr/lib/cni) has the network plugins. containerd may be 1.6 to 2.1, and Helm 3 or 4.
# Nodes have their own /etc, /run and /var, so the programs and TMPDIR must be elsewhere.
#
# The control host is 10.0.0.1, and node N is nodeN at 10.0.0.(10+N), with pods in 10.244.N.0/24. There is no default route. The
# machine's root is read-only, its sysctls are unchanged, and all runs below one new cgroup. Pods' resource limits are NOT enforced.
# The cluster's DNS is at 10.0.0.1. The nodes' own resolver, at 10.0.0.4, knows no Services. System priorities need a quota, as on GKE.
# COMMAND has kubectl and helm set up, and these commands:
#   on NODE COMMAND...                       runs a command on a node
#   add_node N [KUBELET-FLAG...]             starts one more node
#   push_image NAME:TAG DIR [CONFIG-JSON]    pushes DIR as https://registry.example/NAME:TAG; busybox:1 is there already
# $KUBE is a writable directory, with logs in log/, each node's /etc and /var in nodeN/, and ca.crt, which the nodes trust.
# tls.crt and tls.key are valid for registry.example, and for hub.example (10.0.0.2) and other.example (10.0.0.3), which are free for mocks.
# containerd reads /etc/containerd/certs.d, which is empty.

# shellcheck disable=SC2030,SC2031 # the stages are separate processes
set -euo pipefail
needs=(etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy kubectl coredns containerd runc docker-registry
    busybox iptables ip jq openssl curl unshare nsenter setpriv findmnt)
namespaces=(--net --mount --pid --uts --ipc --cgroup --mount-proc --kill-child)
self=$(realpath "$0")
# shellcheck source=tests/support/lan.sh
. "${self%/*}/../support/lan.sh"
die() { echo "kubernetes: $*" >&2; exit 2; }
await() { # COMMAND...: for two minutes
    local end=$((SECONDS + 120))
    until "$@" >/dev/null 2>&1; do
        [ $SECONDS -lt $end ] || { tail -n 5 "$KUBE"/log/* >&2; die "gave up waiting for: $*"; }
        sleep 0.5
    done
}
start() { (setsid "${@:2}" >"$KUBE/log/$1" 2>&1 </dev/null &); } # LOG COMMAND...

# Makes the machine-wide settings read-only, and hides all cgroups but this namespace's. /proc/sys/net belongs to the namespace.
protect_kernel() {
    local part
    umount -l /sys
    mount -t sysfs -o ro none /sys
    mount -t cgroup2 none /sys/fs/cgroup
    for part in /proc/sys/{kernel,vm,fs}; do mount --bind -o ro "$part" "$part"; done
}

outside() {
    local program hierarchy code=0
    [ "$(id -u)" = 0 ] || die "needs root"
    for program in "${needs[@]}"; do command -v "$program" >/dev/null || die "$program is not on PATH"; done
    [ -x "${CNI_PATH:=/usr/lib/cni}/bridge" ] || die "$CNI_PATH has no network plugins"
    hierarchy=$(findmnt -fn -t cgroup2 -o TARGET) || die "needs a mounted cgroup2 hierarchy"
    KUBE=$(mktemp -d "${TMPDIR:-/tmp}/kube.XXXXXX")
    cgroup=$hierarchy$(sed -n 's/^0:://p' /proc/self/cgroup)/${KUBE##*/}
    trap 'set +e; echo 1 >"$cgroup/cgroup.kill"
        for _ in $(seq 100); do find "$cgroup" -depth -type d -delete 2>/dev/null && break; sleep 0.2; done
        rm -rf --one-file-system "$KUBE"' EXIT
    trap 'exit 2' INT TERM
    mkdir "$cgroup"
    (
        echo $BASHPID >"$cgroup/cgroup.procs"
        unset "${!KUBERNETES_@}" {http,https,all,no}_proxy {HTTP,HTTPS,ALL,NO}_PROXY SSL_CERT_{FILE,DIR} CURL_CA_BUNDLE
        export KUBE CNI_PATH HOME=$KUBE/home TMPDIR=$KUBE/tmp KUBECONFIG=$KUBE/admin.conf PATH=$KUBE/bin:$PATH
        exec setpriv --pdeathsig KILL unshare "${namespaces[@]}" bash "$self" --control "$@"
    ) <&0 &
    wait $! || code=$?
    exit $code
}

credentials() { # NAME USER GROUP
    local token
    token=$(openssl rand -hex 16)
    echo "$token,$2,$2,$3" >>tokens.csv
    cat >"$1.conf" <<END
{"apiVersion": "v1", "kind": "Config", "current-context": "c", "users": [{"name": "u", "user": {"token": "$token"}}],
 "clusters": [{"name": "c", "cluster": {"server": "https://10.0.0.1:6443", "certificate-authority": "$KUBE/ca.crt"}}],
 "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}]}
END
}

control() {
    local origin=$PWD name n runc
    runc=$(command -v runc)
    trap 'exit 2' EXIT
    chmod 755 "$KUBE"
    mount --bind "$KUBE" "$KUBE"
    cd "$KUBE"
    mkdir -p bin log home tmp etc/ssl/certs image/bin
    cp -a /etc/{alternatives,ld.so.cache,passwd,group,os-release,protocols} etc/ 2>/dev/null || true
    printf '%s\n' '127.0.0.1 localhost' '10.0.0.1 control registry.example' '10.0.0.2 hub.example' '10.0.0.3 other.example' >etc/hosts
    echo 'nameserver 10.0.0.1' >etc/resolv.conf
    mount --bind etc /etc
    mount -t tmpfs none /run
    mount -t tmpfs none /dev/shm
    mount -o remount,bind,ro /
    protect_kernel
    hostname control
    ip link set lo up
    create_lan 10.0.0.{1,2,3,4}
    for name in on add_node push_image; do printf '#!/bin/sh\nexec bash "%s" --%s "$@"\n' "$self" $name >bin/$name; done
    # The cluster's cgroup has no controllers, and containerd 2 cannot be told to leave out the limits.
    cat >bin/runc <<END
#!/bin/sh
previous=
for word; do
    [ "\$previous" != --bundle ] || (cd "\$word" && jq '.linux.resources |= {devices}' config.json >new.json && mv new.json config.json)
    previous=\$word
done
exec $runc "\$@"
END
    chmod +x bin/*

    local new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 7 -config /dev/null)
    "${new[@]}" -subj /CN=ca -keyout ca.key -out ca.crt -addext basicConstraints=critical,CA:TRUE -addext keyUsage=keyCertSign 2>/dev/null
    "${new[@]}" -subj /CN=server -keyout tls.key -out tls.crt -CA ca.crt -CAkey ca.key 2>/dev/null \
        -addext subjectAltName=IP:10.0.0.1,IP:10.96.0.1,DNS:kubernetes.default.svc,DNS:registry.example,DNS:other.example,DNS:hub.example
    cp ca.crt etc/ssl/certs/ca-certificates.crt
    credentials admin admin system:masters
    for n in $(seq 9); do
        credentials "node$n" "system:node:node$n" system:nodes
        echo "10.0.0.$((10 + n)) node$n" >>etc/hosts
    done

    start etcd etcd --data-dir etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
    cat >admission.yml <<END
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
  - name: ResourceQuota
    configuration:
      apiVersion: apiserver.config.k8s.io/v1
      kind: ResourceQuotaConfiguration
      limitedResources: [{resource: pods, matchScopes: [{scopeName: PriorityClass, operator: In, values: [system-node-critical]}]}]
END
    start apiserver kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address 10.0.0.1 --bind-address 10.0.0.1 \
        --tls-cert-file tls.crt --tls-private-key-file tls.key --token-auth-file tokens.csv --authorization-mode Node,RBAC \
        --enable-admission-plugins NodeRestriction --allow-privileged --service-cluster-ip-range 10.96.0.0/16 \
        --service-account-key-file tls.crt --service-account-signing-key-file tls.key \
        --service-account-issuer https://kubernetes.default.svc --kubelet-preferred-address-types InternalIP \
        --admission-control-config-file admission.yml
    cat >registry.yml <<END
{version: 0.1, log: {level: warn}, storage: {filesystem: {rootdirectory: $KUBE/registry}},
 http: {addr: "10.0.0.1:443", tls: {certificate: $KUBE/tls.crt, key: $KUBE/tls.key}}}
END
    start registry docker-registry serve registry.yml
    await curl -fs https://registry.example/v2/
    cp "$(command -v busybox)" image/bin/
    for name in $(busybox --list); do [ -e "image/bin/$name" ] || ln -s busybox "image/bin/$name"; done
    push_image busybox:1 image '{"Env": ["PATH=/bin"], "Cmd": ["sh"]}'
    push_image pause:1 image '{"Entrypoint": ["/bin/sleep", "inf"], "User": "65535:65535"}'

    await kubectl get --raw /readyz
    start controller-manager kube-controller-manager --kubeconfig admin.conf --leader-elect=false --secure-port 0 \
        --service-account-private-key-file tls.key --root-ca-file ca.crt --flex-volume-plugin-dir "$KUBE/tmp/flex"
    start scheduler kube-scheduler --kubeconfig admin.conf --leader-elect=false --secure-port 0
    printf '%s\n' '. {' 'bind 10.0.0.1' 'hosts {' fallthrough '}' 'kubernetes cluster.local {' "kubeconfig $KUBECONFIG c" '}' '}' \
        '. {' 'bind 10.0.0.4' hosts '}' >Corefile
    start coredns coredns -conf Corefile
    for n in $(seq "${NODES:-3}"); do add_node "$n"; done
    for n in $(seq "${NODES:-3}"); do await kubectl wait --for condition=Ready --timeout 1s "node/node$n"; done
    await kubectl get serviceaccount default
    echo "kubernetes: ready after $SECONDS s" >&2
    cd "$origin"
    trap - EXIT
    set +e
    "$@"
}

on() { nsenter --target "$(cat "$KUBE/$1/pid")" --net --mount --uts --ipc --pid "${@:2}"; }

add_node() {
    local name=node$1 n
    cd "$KUBE"
    mkdir -p "$name"/var/{lib,log,tmp} "/sys/fs/cgroup/$name"
    cp -a etc "$name/"
    mkdir -p "$name"/etc/{containerd/certs.d,cni/net.d}
    openssl rand -hex 16 >"$name/etc/machine-id"
    echo '127.0.0.1 localhost' >"$name/etc/hosts"
    echo 'nameserver 10.0.0.4' >"$name/etc/resolv.conf"
    # restrict_oom_score_adj makes CAP_SYS_RESOURCE unnecessary.
    cat >"$name/etc/containerd/config.toml" <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "registry.example/pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
cni.bin_dir = "$CNI_PATH"
registry.config_path = "/etc/containerd/certs.d"
END
    cat >"$name/etc/cni/net.d/10-pods.conflist" <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [
 {"type": "bridge", "bridge": "cni0", "isDefaultGateway": true, "ipam": {"type": "host-local", "subnet": "10.244.$1.0/24"}},
 {"type": "portmap", "capabilities": {"portMappings": true}}]}
END
    cat >"$name/etc/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
clusterDNS: [10.0.0.1]
clusterDomain: cluster.local
cgroupsPerQOS: false
enforceNodeAllocatable: []
protectKernelDefaults: true
failSwapOn: false
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
evictionHard: {memory.available: "0%", nodefs.available: "0%", imagefs.available: "0%"}
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
volumePluginDir: /var/lib/kubelet/volume-plugins
END
    # shellcheck disable=SC2016 # the inner shell expands these
    start "$name" bash -c 'echo $$ >"/sys/fs/cgroup/$1/cgroup.procs" && shift && exec "$@"' - "$name" \
        unshare "${namespaces[@]}" bash "$self" --node "$@"
    await test -e "$name/mounted"
    while read -r n; do # Finds the node's init.
        if grep -qs '^NSpid:.*[[:space:]]1$' "/proc/$n/status"; then echo "$n" >"$name/pid"; fi
    done <"/sys/fs/cgroup/$name/cgroup.procs"
    connect_to_lan "$name" "/proc/$(cat "$name/pid")/ns/net" "10.0.0.$((10 + $1))"
    ip route add "10.244.$1.0/24" via "10.0.0.$((10 + $1))"
}

node() {
    local name=node$1 address=10.0.0.$((10 + $1)) setting n
    cd "$KUBE"
    hostname "$name"
    mount --bind "$name/etc" /etc
    mount --bind "$name/var" /var
    ln -s /run /var/run
    mount -t tmpfs none /run
    protect_kernel
    # The kubelet insists on these values, and would otherwise set them for the whole machine. It gets private files instead.
    for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
        kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
        n=$(mktemp -p /run)
        echo "${setting#*=}" >"$n"
        mount --bind -o ro "$n" "/proc/sys/${setting%=*}"
    done
    mount --make-rshared /
    export TMPDIR=/var/tmp
    touch "$name/mounted"
    await ip route add 10.96.0.0/16 dev eth0 # This succeeds once add_node has connected the node.
    echo 1 >/proc/sys/net/ipv4/ip_forward
    for n in $(seq 9); do [ "$n" = "$1" ] || ip route add "10.244.$n.0/24" via "10.0.0.$((10 + n))"; done
    start "$name-containerd" containerd
    await test -S /run/containerd/containerd.sock
    start "$name-kubelet" kubelet --config /etc/kubelet.yaml --kubeconfig "$name.conf" --node-ip "$address" "${@:2}"
    # With its default conntrack settings, kube-proxy would resize the machine's table.
    start "$name-proxy" kube-proxy --kubeconfig admin.conf --cluster-cidr 10.244.0.0/16 --conntrack-max-per-core 0 --oom-score-adj 0
    while :; do sleep 3600; done # As init, the shell reaps orphans.
}

push_image() {
    local work blob url oci=application/vnd.oci.image
    work=$(mktemp -d)
    sum() { echo "sha256:$(sha256sum <"$work/$1" | cut -d ' ' -f 1)"; }
    describe() { echo "{\"mediaType\": \"$oci.$2\", \"digest\": \"$(sum "$1")\", \"size\": $(stat -c %s "$work/$1")}"; }
    tar -C "$2" --numeric-owner -cf "$work/tar" .
    gzip -1n <"$work/tar" >"$work/layer"
    echo "{\"os\": \"linux\", \"architecture\": \"$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')\", \"config\": ${3:-"{}"},
        \"rootfs\": {\"type\": \"layers\", \"diff_ids\": [\"$(sum tar)\"]}}" >"$work/config"
    for blob in layer config; do
        url=$(curl -fsS -X POST -o /dev/null -w '%header{location}' "https://registry.example/v2/${1%:*}/blobs/uploads/")
        curl -fsS -T "$work/$blob" "$url&digest=$(sum $blob)"
    done
    curl -fsS -X PUT -H "Content-Type: $oci.manifest.v1+json" "https://registry.example/v2/${1%:*}/manifests/${1##*:}" \
        -d "{\"schemaVersion\": 2, \"mediaType\": \"$oci.manifest.v1+json\",
             \"config\": $(describe config config.v1+json), \"layers\": [$(describe layer layer.v1.tar+gzip)]}"
    rm -r "$work"
}

check_inputs() { # TEST...
    local program available total
    [[ $* != *test_kubernetes* || -x ${HF_ENVIRONMENT:-}/bin/hf ]] || die "set HF_ENVIRONMENT to a directory with bin/hf"
    [[ $* != *test_upgrade* || -x ${SHOAL_RELEASED_BIN:-}/shoal ]] || die "set SHOAL_RELEASED_BIN to a directory with the programs of 0.6.0"
    for program in helm skopeo; do command -v $program >/dev/null || die "$program is not on PATH"; done
    read -r available total < <(stat --file-system --format '%a %b' "${TMPDIR:-/tmp}")
    ((100 * available / total > 20)) || die "more than 20 % of ${TMPDIR:-/tmp} must be free, or the chart's mirror caches nothing"
}

declare -A nodes_of_test=([test_kubernetes]=3 [test_zones]=5 [test_upgrade]=2 [test_guide]=2)
case "${1:-}" in
    '')
        check_inputs "${!nodes_of_test[@]}"
        for test in "${!nodes_of_test[@]}"; do "$self" "$test"; done ;;
    test_kubernetes | test_zones | test_upgrade | test_guide)
        check_inputs "$1"
        SHOAL_BIN=$(realpath -m "${SHOAL_BIN:-${self%/*}/../../build/release/bin}")
        export SHOAL_BIN NODES=${nodes_of_test[$1]} PYTHONPATH=${self%/*}:${self%/*}/../support:${self%/*}/../docs PYTHONDONTWRITEBYTECODE=1
        outside python3 -m unittest --verbose --failfast "$@" ;;
    -h | --help) sed -n '2,/^$/s/^# \?//p' "$self" ;;
    --control | --node | --on | --add_node | --push_image)
        [ -n "${KUBE:-}" ] || die "$1 is for use inside the cluster"
        "${1#--}" "${@:2}" ;;
    *) outside "$@" ;;
esac
