---
all:
  vars:
    shoal_repository: http://10.0.0.1/shoal        # the folder that packaging/build-debs.sh made, served by any web server
    shoal_repository_key: shoal-archive-keyring.gpg # from that folder, on this machine
    shoal_tracker_url: http://10.0.0.1:6969
    # From: shoal init --tracker http://10.0.0.1:6969/announce -o fleet
    # Its files are secret; the role also reads them if ansible-vault has encrypted them.
    shoal_fleet_directory: "{{ playbook_dir }}/fleet"
    shoal_content_folder: /srv/models
    shoal_content_group: models
  children:
    trackers:
      hosts:
        tracker.example:
    origins:
      hosts:
        origin.example:
          shoal_publish: [/srv/models/model.bin]
          shoal_releases: [{channel: llm/prod, path: /srv/models/llm}]
    followers:
      vars:
        shoal_channels: [{name: llm/prod}]
      hosts:
        node[001:999].example:
