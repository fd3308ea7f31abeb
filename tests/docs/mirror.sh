# shellcheck shell=bash disable=SC2029  # the commands for ssh are meant to be expanded here
# For the transcripts of docs/mirror.md: `. mirror.sh` starts https://registry.example, and applies the document's own TOML blocks.
# A mock takes the hub's place. Only the daemons trust the registry's certificate, so a client that skips the mirror fails.
# shellcheck source=tests/docs/hosts.sh
. "$SHOAL_ROOT/tests/docs/hosts.sh"

start_registry() {
    start_upstreams && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=registry.example \
        -addext subjectAltName=DNS:registry.example -keyout registry.key -out registry.crt || return
    REGISTRY_HTTP_ADDR=10.0.0.1:443 REGISTRY_HTTP_TLS_CERTIFICATE=registry.crt REGISTRY_HTTP_TLS_KEY=registry.key OTEL_TRACES_EXPORTER=none \
        docker-registry serve .upstreams/config.yml >registry.log 2>&1 &
    registry_pid=$!
    until grep -qs 'listening on' registry.log; do kill -0 $! && sleep 0.1 || return; done
}

stop_registry() {
    kill "$registry_pid" || return
    wait "$registry_pid" || true
}

start_mirrors() {
    local names='127.0.0.1 localhost\n10.0.0.1 registry.example\n10.0.0.11 gpu1\n10.0.0.12 gpu2\n'
    local start="rm /etc/hosts && printf '$names' >/etc/hosts && echo 'hosts: files' >/etc/nsswitch.conf || exit
        SSL_CERT_FILE=$PWD/registry.crt shoal daemon --config $PWD/daemon.toml --state-dir /run/shoal --download-dir /srv/shoal --rpc-listen 0.0.0.0:9091 &
        until shoal list; do kill -0 \$! && sleep 0.1 || exit; done"
    export SHOAL_RPC_AUTH=me:password
    sed -i "s|https://huggingface.co|huggingface.co=$HF_ENDPOINT|" daemon.toml || return
    shoal init --tracker http://10.0.0.1:6969/announce || return
    shoal-tracker --db :memory: &
    for host in gpu1 gpu2; do scp /etc/shoal/fleet.toml "$host:/etc/shoal/" && ssh "$host" "$start" || return; done
    sh -c "$start"
}

configure_clients() {
    local directory
    for directory in /var/lib /var/cache /dev/shm; do mount -t tmpfs none "$directory" || return; done
    mkdir -p /etc/containerd/certs.d/registry.example /etc/containers/registries.conf.d
    cp hosts.toml /etc/containerd/certs.d/registry.example/ && cp shoal.conf /etc/containers/registries.conf.d/ || return
    echo password >password.txt
    printf '[engine]\ncgroup_manager = "cgroupfs"\nevents_logger = "none"\n' >/etc/containers/containers.conf
    printf 'version = 2\ndisabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]\n' >/etc/containerd/config.toml
    export CONTAINERD_SNAPSHOTTER=native STORAGE_DRIVER=vfs PODMAN_IGNORE_CGROUPSV1_WARNING=1
    containerd >containerd.log 2>&1 &
    until grep -qs 'successfully booted' containerd.log; do kill -0 $! && sleep 0.1 || return; done
}

# If a pull ends while ctr updates its progress display, ctr logs the display's cancelled request as an error, although the pull succeeded.
ctr() {
    local code=0
    command ctr "$@" 2>ctr.log || code=$?
    sed -E '/msg="(failed to get content info|active check failed)" error=".*context canceled/d' ctr.log >&2
    return "$code"
}

start_registry && start_mirrors && configure_clients
