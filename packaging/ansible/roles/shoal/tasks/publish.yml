---
- name: Folder of the manifests
  ansible.builtin.file:
    path: "{{ shoal_manifest_folder }}"
    state: directory
    mode: "0700"  # they hold the announce key

- name: "Manifest of {{ shoal_path | basename }}"
  ansible.builtin.command:
    argv:
      - torrentgen
      - create
      - "{{ shoal_path }}"
      - --announce
      - "{{ shoal_tracker_url }}/announce{{ '/' + shoal_keys[shoal_key_name] if shoal_key_name else '' }}"
      - --output
      - "{{ shoal_manifest_folder }}/{{ shoal_path | basename }}.torrent"
    creates: "{{ shoal_manifest_folder }}/{{ shoal_path | basename }}.torrent"

- name: What is in it
  ansible.builtin.command:
    argv: [torrentgen, show, "{{ shoal_manifest_folder }}/{{ shoal_path | basename }}.torrent", --json]
  register: shoal_shown
  changed_when: false

- name: Token for the tracker
  ansible.builtin.set_fact:
    shoal_token: "{{ lookup('file', shoal_fleet_directory + '/operator/admin.token') if shoal_fleet_directory else shoal_admin_token }}"
  no_log: true

- name: Whether the tracker knows it
  ansible.builtin.uri:
    url: "{{ shoal_tracker_url }}/api/v1/torrents/{{ (shoal_shown.stdout | from_json).info_hash_v1 }}"
    headers:
      Authorization: "Bearer {{ shoal_token }}"
    status_code: [200, 404]
    return_content: true
  no_log: true
  register: shoal_known
  when: shoal_token | length > 0

- name: Register it at the tracker
  ansible.builtin.uri:
    url: "{{ shoal_tracker_url }}/api/v1/torrents"
    method: POST
    headers:
      Authorization: "Bearer {{ shoal_token }}"
    src: "{{ shoal_manifest_folder }}/{{ shoal_path | basename }}.torrent"
    remote_src: true
    status_code: [201]
  no_log: true
  changed_when: true
  when:
    - shoal_token | length > 0
    - shoal_known.status == 404 or not (shoal_known.json.registered | default(false))

- name: "Serve {{ shoal_path | basename }}"
  ansible.builtin.command:
    argv: "{{ ['shoal', 'add', shoal_manifest_folder + '/' + (shoal_path | basename) + '.torrent', '--dir', shoal_path | dirname, '--json']
              + (['--rpc-auth-file', '/etc/credstore/shoal.rpc-auth'] if shoal_rpc_auth else []) }}"
  register: shoal_added
  changed_when: not (shoal_added.stdout | from_json)[0].duplicate

- name: Bring the manifest to the controlling machine
  ansible.builtin.fetch:
    src: "{{ shoal_manifest_folder }}/{{ shoal_path | basename }}.torrent"
    dest: "{{ shoal_control_folder }}/"
    flat: true

- name: Remember it for the followers
  ansible.builtin.set_fact:
    shoal_published: "{{ (shoal_published | default([])) + [shoal_path | basename] }}"
