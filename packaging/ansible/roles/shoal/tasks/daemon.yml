---
# Everybody can read daemon.toml, so the role does not put an announce key there by itself.
- name: The mirror can announce
  ansible.builtin.assert:
    that: shoal_fleet_directory | length > 0 or shoal_keys | length == 0 or 'mirror-tracker' in shoal_daemon_options
    fail_msg: With shoal_keys, the mirror needs shoal_fleet_directory, or mirror-tracker with a key in shoal_daemon_options.
    quiet: true
  when: shoal_mirror_upstreams | length > 0

- name: Folder for secrets
  ansible.builtin.file:
    path: /etc/credstore
    state: directory
    mode: "0700"

- name: Password of the control port
  ansible.builtin.copy:
    dest: /etc/credstore/shoal.rpc-auth
    content: "{{ shoal_rpc_auth }}\n"
    mode: "0600"
  no_log: true
  when: shoal_rpc_auth | length > 0
  notify: Restart the daemon

- name: Group of the content
  ansible.builtin.group:
    name: "{{ shoal_content_group }}"
    system: true

- name: Folder of the content
  ansible.builtin.file:
    path: "{{ shoal_content_folder }}"
    state: directory
    group: "{{ shoal_content_group }}"
    mode: "2775"

- name: Folder of the unit's drop-in
  ansible.builtin.file:
    path: /etc/systemd/system/shoal.service.d
    state: directory
    mode: "0755"

# This replaces the package's drop-in of the same name, whose umask would let all users read the content.
- name: The daemon may write there
  ansible.builtin.copy:
    dest: /etc/systemd/system/shoal.service.d/content.conf
    content: |
      [Service]
      SupplementaryGroups={{ shoal_content_group }}
      ReadWritePaths={{ shoal_content_folder }}
    mode: "0644"
  notify:
    - Read the units again
    - Restart the daemon

- name: Configuration
  ansible.builtin.template:
    src: daemon.toml.j2
    dest: /etc/shoal/daemon.toml
    mode: "0644"
    validate: env CREDENTIALS_DIRECTORY=/etc/credstore shoal daemon --config %s --check-config
  notify: Restart the daemon

- name: Changes take effect
  ansible.builtin.meta: flush_handlers

- name: It runs
  ansible.builtin.systemd:
    name: shoal
    enabled: true
    state: started
