---
- name: Packages
  ansible.builtin.include_tasks: packages.yml
  vars:
    shoal_packages: "{{ {'tracker': ['shoal-tracker'], 'origin': ['shoal', 'torrentgen'], 'follower': ['shoal']}[shoal_part] }}"

- name: Fleet
  ansible.builtin.include_tasks: fleet.yml
  when: shoal_fleet_directory | length > 0

- name: Tracker
  ansible.builtin.include_tasks: tracker.yml
  when: shoal_part == 'tracker'

- name: Daemon
  ansible.builtin.include_tasks: daemon.yml
  when: shoal_part != 'tracker'

- name: Origin
  ansible.builtin.include_tasks: publish.yml
  loop: "{{ shoal_publish }}"
  loop_control:
    loop_var: shoal_path
  when: shoal_part == 'origin'

- name: Releases
  ansible.builtin.include_tasks: releases.yml
  when: shoal_part == 'origin' and shoal_releases | length > 0

- name: Follower
  ansible.builtin.include_tasks: follow.yml
  vars:
    shoal_followed_names: "{{ shoal_origins | map('extract', hostvars) | selectattr('shoal_published', 'defined')
                              | map(attribute='shoal_published') | flatten | unique }}"
  when: shoal_part == 'follower'

- name: Channels
  ansible.builtin.include_tasks: channels.yml
  vars:
    shoal_rpc_options: "{{ ['--rpc-auth-file', '/etc/credstore/shoal.rpc-auth'] if shoal_rpc_auth else [] }}"
  when: shoal_part == 'follower' and shoal_channels | length > 0
