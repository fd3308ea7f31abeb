---
- name: Channels that are followed already
  ansible.builtin.command:
    argv: "{{ ['shoal', 'follow', '--json'] + shoal_rpc_options }}"
  register: shoal_following
  changed_when: false

- name: Follow channels
  ansible.builtin.command:
    argv: "{{ ['shoal', 'follow', item.name] + (item.options | default([])) + shoal_rpc_options }}"
  loop: "{{ shoal_channels }}"
  changed_when: item.name not in (shoal_following.stdout | from_json | map(attribute='name'))
