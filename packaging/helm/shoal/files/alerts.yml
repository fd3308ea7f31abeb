# Alerts for a fleet of shoal. docs/operations.md says for each what it means and what to do. promtool test rules
# alerts-test.yml proves that each fires when it should, and is silent when it should be.
groups:
  - name: shoal-hosts
    rules:
      - alert: ShoalDaemonDown
        expr: up{job="shoal"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The daemon of {{ $labels.instance }} does not answer"
      - alert: ShoalManyDaemonsDown
        expr: count(up{job="shoal"} == 0) > 0.1 * count(up{job="shoal"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} daemons do not answer"
      - alert: ShoalDiskFull
        expr: shoal_torrents_in_trouble{reason="disk_full"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} torrents of {{ $labels.instance }} stopped because a disk is full"
      - alert: ShoalDiskWillBeFull
        expr: shoal_left_bytes > shoal_download_folder_free_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has less space than its downloads still need"
      - alert: ShoalTorrentFailed
        expr: shoal_torrents_in_trouble{reason!~"tracker|disk_full"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} torrents of {{ $labels.instance }} stopped: {{ $labels.reason }}"
      - alert: ShoalDamagedPieces
        expr: increase(shoal_damaged_pieces_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $labels.where }} damaged pieces"
      - alert: ShoalTrackerUnreachable
        expr: shoal_torrents_in_trouble{reason="tracker"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} torrents of {{ $labels.instance }} get no answer from their tracker"
      - alert: ShoalDownloadStalled
        expr: shoal_torrents_stalled > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} downloads of {{ $labels.instance }} make no progress"
      - alert: ShoalDiskSlow
        expr: >-
          histogram_quantile(0.99, sum by (instance, le) (rate(shoal_disk_write_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One in a hundred writes of {{ $labels.instance }} takes {{ $value | humanizeDuration }} or longer"
      - alert: ShoalHashingSlow
        expr: >-
          histogram_quantile(0.99, sum by (instance, le) (rate(shoal_piece_hash_duration_seconds_bucket[5m]))) > 2.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One in a hundred pieces of {{ $labels.instance }} takes {{ $value | humanizeDuration }} or longer to read and hash"
      - alert: ShoalStateNotSaved
        expr: increase(shoal_state_save_failures_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write its state folder"
      - alert: ShoalHookFailed
        expr: increase(shoal_hooks_total{result!="ok"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A hook of {{ $labels.instance }} ended badly ({{ $labels.event }}: {{ $labels.result }})"
      - alert: ShoalWatchedFileRefused
        expr: increase(shoal_watch_files_total{result="refused"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refused a file of its watch folder"
      - alert: ShoalMirrorBypassed
        expr: increase(shoal_mirror_failed_requests_total[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Requests to the mirror of {{ $labels.instance }} keep failing ({{ $labels.upstream }}: {{ $labels.cause }})"
      - alert: ShoalMirrorStale
        expr: increase(shoal_mirror_stale_answers_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The mirror of {{ $labels.instance }} serves earlier answers, because {{ $labels.upstream }} fails"
      - alert: ShoalOpenFilesNearLimit
        expr: process_open_fds{job=~"shoal|shoal-tracker"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} of {{ $labels.instance }} has {{ $value | humanizePercentage }} of its files open"

  - name: shoal-tracker
    rules:
      - alert: ShoalTrackerDown
        expr: up{job="shoal-tracker"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The tracker {{ $labels.instance }} does not answer"
      - alert: ShoalTrackerSlow
        expr: >-
          histogram_quantile(0.99, sum by (instance, le) (rate(shoal_tracker_announce_duration_seconds_bucket[5m]))) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One in a hundred announces at {{ $labels.instance }} takes {{ $value | humanizeDuration }} or longer"
      - alert: ShoalTrackerRefuses
        expr: >-
          sum by (instance) (rate(shoal_tracker_failures_by_reason_total{reason!="connect again"}[5m]))
          / (sum by (instance) (rate(shoal_tracker_announces_total[5m]))
          + sum by (instance) (rate(shoal_tracker_failures_by_reason_total{reason!="connect again"}[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanizePercentage }} of what it is asked"
      - alert: ShoalTrackerConnectionsRefused
        expr: increase(shoal_tracker_http_connections_refused_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has as many connections as it may have, and refuses more"
      - alert: ShoalTrackerStoreFailing
        expr: shoal_tracker_store_healthy == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write its database"
      - alert: ShoalTrackerStoreFileLost
        expr: shoal_tracker_store_file_lost == 1
        labels: {severity: critical}
        annotations:
          summary: "The database of {{ $labels.instance }} was deleted or replaced while it ran"
      - alert: ShoalTrackerAlone
        expr: shoal_tracker_shared_healthy == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use Redis, and does not hear of the other trackers"
      - alert: ShoalCertificateExpires
        expr: shoal_tracker_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
      - alert: ShoalTorrentWithoutSeed
        expr: >-
          sum by (instance, info_hash) (shoal_tracker_torrent_peers{state="leecher"}) > 0
          unless on (instance, info_hash) shoal_tracker_torrent_peers{state="seed"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Nobody has all of {{ $labels.info_hash }}, and {{ $value }} hosts wait for it"
      - alert: ShoalPeersStalled
        expr: shoal_tracker_torrent_stalled_peers > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} hosts get nothing of {{ $labels.info_hash }}"
      - alert: ShoalHostsUnhealthy
        expr: sum by (instance, state) (shoal_tracker_hosts_needing_attention) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} hosts in the state {{ $labels.state }} need attention"
      - alert: ShoalReleaseFailed
        expr: sum by (instance, channel) (shoal_tracker_channel_problem{kind=~"change|release"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The last release of {{ $labels.channel }} has failed or is lost"
      - alert: ShoalWatcherUnhealthy
        expr: sum by (instance, channel) (shoal_tracker_channel_problem{kind="watcher"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The watcher of {{ $labels.channel }} is failing or silent"
      # The tracker decides when a renewal is due. Both also fire after the expiry.
      - alert: ShoalChannelHeadExpires
        expr: shoal_tracker_channel_head_expiry_timestamp_seconds - time() and ignoring (kind) shoal_tracker_channel_problem{kind="head"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The head of {{ $labels.channel }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}:
            run 'shoal channel renew {{ $labels.channel }}'
      - alert: ShoalChannelRootExpires
        expr: shoal_tracker_channel_root_expiry_timestamp_seconds - time() and ignoring (kind) shoal_tracker_channel_problem{kind="root"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The root of {{ $labels.channel }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}:
            run 'shoal channel renew {{ $labels.channel }}' with the root key
      - alert: ShoalPeersLost
        expr: >-
          shoal_tracker_torrent_peers{state="lost"}
          / on (instance, info_hash) sum by (instance, info_hash) (shoal_tracker_torrent_peers) > 0.05
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the hosts of {{ $labels.info_hash }} stopped announcing without a word"
