---
- name: Directory for the operator's files
  ansible.builtin.file:
    path: /etc/shoal/operator
    state: directory
    mode: "0700"

- name: Keys and token for publishing
  ansible.builtin.copy:
    src: "{{ shoal_fleet_directory }}/operator/{{ item }}"
    dest: /etc/shoal/operator/
    mode: "0600"
  loop: [admin.token, root.key, publisher.key, publisher.pub]
  no_log: true

# If the daemon cannot read the content, 'publish' seeds it until the followers of a later play have it, so it needs a timeout.
- name: Publish releases
  ansible.builtin.command:
    argv: "{{ ['timeout', '1h', 'shoal', 'publish', item.channel, item.path, '--json']
              + (['--rpc-auth-file', '/etc/credstore/shoal.rpc-auth'] if shoal_rpc_auth else []) }}"
  loop: "{{ shoal_releases }}"
  register: shoal_released
  changed_when: shoal_released.stdout is search('"event":"published"')
