---
galaxy_info:
  author: the shoal authors
  description: Tracker, origins and followers of shoal
  license: MIT
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
