---
# What this host is: tracker, origin (has content and publishes it) or follower (gets what the origins publish).
shoal_part: follower

# Where packages come from: an apt repository with its key (a file of the controlling machine), or .deb files of the controlling machine.
# Without either they have to be known to apt already. The suites bookworm and trixie have the same packages.
shoal_repository: ""
shoal_repository_key: ""
shoal_repository_suite: bookworm
shoal_debs: []

# As the hosts reach it, without /announce.
shoal_tracker_url: http://127.0.0.1:6969

# The directory on the controlling machine that 'shoal init --tracker URL -o DIR' wrote, with shoal_tracker_url as its tracker.
# Every host gets its fleet.toml, and origins with shoal_releases also get the operator's publisher key, root key and token.
# Empty: the fleet is open to anyone who reaches it, and has no channels.
shoal_fleet_directory: ""
# Of an origin: what to publish, as [{channel: llm/prod, path: /srv/shoal/model}]. Paths are below shoal_content_folder.
shoal_releases: []
# Of a follower: the channels to follow, as [{name: llm/prod, options: [--label, canary]}]. The options are those of 'shoal follow'.
# Releases are in a directory such as llm-prod in shoal_content_folder.
shoal_channels: []

# The registries and model hubs that the daemon mirrors on the host's 127.0.0.1:9180, each as URL or NAME=URL. Empty: no mirror.
# The role does not configure the mirror's clients; see docs/mirror.md.
shoal_mirror_upstreams: []
# The limit of the mirror's cache, such as 200GiB. Empty: the daemon's default.
shoal_mirror_cache_size: ""

# Options of /etc/shoal-tracker/shoal-tracker.toml and of [daemon] in /etc/shoal/daemon.toml, by their names there.
shoal_tracker_options: {}
shoal_daemon_options: {}

# Secrets; empty: none. They go to /etc/credstore, from where systemd hands them to the services.
# Without a fleet or this token, the tracker makes its own in /var/lib/shoal-tracker/swarms.db.token.
shoal_admin_token: ""
# Who may announce, as {name: key}. Each host announces with the key of shoal_key_name.
shoal_keys: {}
shoal_key_name: ""
# USER:PASSWORD of the daemons' control port. On the host itself, root and the group shoal-control need none.
shoal_rpc_auth: ""

# Content is in this folder, which the members of this group may read.
shoal_content_folder: /srv/shoal
shoal_content_group: shoal-content

# Of an origin: files and folders to publish, below shoal_content_folder. Their manifests are kept in shoal_manifest_folder.
shoal_publish: []
shoal_manifest_folder: /srv/shoal-manifests
# Manifests pass through this folder of the controlling machine.
shoal_control_folder: "{{ playbook_dir }}/manifests"
# Hosts whose shoal_publish followers get.
shoal_origins: "{{ groups['origins'] | default([]) }}"
