# shellcheck shell=bash
# For the transcripts of docs/kubernetes.md: `. guide.sh` makes the directory look like a source tree in which the images have been built.

# The guide asks whichever node kubectl chooses for its status.
pull_on_every_node() {
    local node
    for node in node1 node2; do
        on $node ctr images pull --hosts-dir /etc/containerd/certs.d registry.example/busybox:1 || return
    done
}

mkdir -p .config/containers &&
    echo '{"default": [{"type": "insecureAcceptAnything"}]}' >.config/containers/policy.json &&
    cp "$KUBE/ca.crt" . && cp -r "$SHOAL_ROOT/packaging" . &&
    "$SHOAL_ROOT/packaging/image/build-images.sh" --for-tests "$SHOAL_BIN" --out "$PWD/build/debs"
