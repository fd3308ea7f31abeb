---
# The services reload the file themselves, so a rotation restarts nothing.
- name: Fleet file
  ansible.builtin.copy:
    src: "{{ shoal_fleet_directory }}/fleet.toml"
    dest: /etc/shoal/fleet.toml
    group: shoal-fleet
    mode: "0640"
  no_log: true
