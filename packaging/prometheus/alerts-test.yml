# promtool test rules alerts-test.yml
rule_files:
  - alerts.yml
evaluation_interval: 1m

tests:
  - name: one of ten hosts is down
    interval: 1m
    input_series:
      - series: 'up{job="shoal",instance="a"}'
        values: '1x3 0x20'
      - series: 'up{job="shoal",instance="h0"}'
        values: '1x40'
      - series: 'up{job="shoal",instance="h1"}'
        values: '1x40'
      - series: 'up{job="shoal",instance="h2"}'
        values: '1x40'
      - series: 'up{job="shoal",instance="h3"}'
        values: '1x40'
      - series: 'up{job="shoal",instance="h4"}'
        values: '1x40'
      - series: 'up{job="shoal",instance="h5"}'
        values: '1x40'
      - series: 'up{job="shoal",instance="h6"}'
        values: '1x40'
      - series: 'up{job="shoal",instance="h7"}'
        values: '1x40'
      - series: 'up{job="shoal",instance="h8"}'
        values: '1x40'
    alert_rule_test:
      - eval_time: 8m
        alertname: ShoalDaemonDown
        exp_alerts: []
      - eval_time: 10m
        alertname: ShoalDaemonDown
        exp_alerts:
          - exp_labels: {severity: "warning", job: "shoal", instance: "a"}
            exp_annotations: {summary: 'The daemon of a does not answer'}
      - eval_time: 20m
        alertname: ShoalManyDaemonsDown
        exp_alerts: []
  - name: every second host is down
    interval: 1m
    input_series:
      - series: 'up{job="shoal",instance="a"}'
        values: '0x20'
      - series: 'up{job="shoal",instance="b"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShoalManyDaemonsDown
        exp_alerts: []
      - eval_time: 6m
        alertname: ShoalManyDaemonsDown
        exp_alerts:
          - exp_labels: {severity: "critical"}
            exp_annotations: {summary: '1 daemons do not answer'}
  - name: trouble of the reason disk_full
    interval: 1m
    input_series:
      - series: 'shoal_torrents_in_trouble{instance="a",reason="disk_full"}'
        values: '2x40'
    alert_rule_test:
      - eval_time: 0m
        alertname: ShoalDiskFull
        exp_alerts: []
      - eval_time: 2m
        alertname: ShoalDiskFull
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "a", reason: "disk_full"}
            exp_annotations: {summary: '2 torrents of a stopped because a disk is full'}
      - eval_time: 30m
        alertname: ShoalTorrentFailed
        exp_alerts: []
      - eval_time: 30m
        alertname: ShoalTrackerUnreachable
        exp_alerts: []
  - name: a damaged piece
    interval: 1m
    input_series:
      - series: 'shoal_damaged_pieces_total{instance="a",where="stored"}'
        values: '0x9 1x80'
    alert_rule_test:
      - eval_time: 11m
        alertname: ShoalDamagedPieces
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", where: "stored"}
            exp_annotations: {summary: 'a has stored damaged pieces'}
      - eval_time: 80m
        alertname: ShoalDamagedPieces
        exp_alerts: []
  - name: trouble of the reason missing
    interval: 1m
    input_series:
      - series: 'shoal_torrents_in_trouble{instance="a",reason="missing"}'
        values: '2x40'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShoalTorrentFailed
        exp_alerts: []
      - eval_time: 6m
        alertname: ShoalTorrentFailed
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", reason: "missing"}
            exp_annotations: {summary: '2 torrents of a stopped: missing'}
      - eval_time: 30m
        alertname: ShoalDiskFull
        exp_alerts: []
      - eval_time: 30m
        alertname: ShoalTrackerUnreachable
        exp_alerts: []
  - name: trouble of the reason tracker
    interval: 1m
    input_series:
      - series: 'shoal_torrents_in_trouble{instance="a",reason="tracker"}'
        values: '2x40'
    alert_rule_test:
      - eval_time: 14m
        alertname: ShoalTrackerUnreachable
        exp_alerts: []
      - eval_time: 16m
        alertname: ShoalTrackerUnreachable
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", reason: "tracker"}
            exp_annotations: {summary: '2 torrents of a get no answer from their tracker'}
      - eval_time: 30m
        alertname: ShoalDiskFull
        exp_alerts: []
      - eval_time: 30m
        alertname: ShoalTorrentFailed
        exp_alerts: []
  - name: the disk is smaller than what is left
    interval: 1m
    input_series:
      - series: 'shoal_left_bytes{instance="a"}'
        values: '1000x20'
      - series: 'shoal_download_folder_free_bytes{instance="a"}'
        values: '2000x9 999x11'
    alert_rule_test:
      - eval_time: 12m
        alertname: ShoalDiskWillBeFull
        exp_alerts: []
      - eval_time: 16m
        alertname: ShoalDiskWillBeFull
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a"}
            exp_annotations: {summary: 'a has less space than its downloads still need'}
  - name: downloads stand still
    interval: 1m
    input_series:
      - series: 'shoal_torrents_stalled{instance="a"}'
        values: '0x5 3x20'
    alert_rule_test:
      - eval_time: 14m
        alertname: ShoalDownloadStalled
        exp_alerts: []
      - eval_time: 17m
        alertname: ShoalDownloadStalled
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a"}
            exp_annotations: {summary: '3 downloads of a make no progress'}
  - name: a disk whose writes take up to a second
    interval: 1m
    input_series:
      - series: 'shoal_disk_write_duration_seconds_bucket{instance="a",le="0.5"}'
        values: '0x40'
      - series: 'shoal_disk_write_duration_seconds_bucket{instance="a",le="1"}'
        values: '0+60x40'
      - series: 'shoal_disk_write_duration_seconds_bucket{instance="a",le="+Inf"}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 8m
        alertname: ShoalDiskSlow
        exp_alerts: []
      - eval_time: 14m
        alertname: ShoalDiskSlow
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a"}
            exp_annotations: {summary: 'One in a hundred writes of a takes 995ms or longer'}
  - name: a disk whose writes take up to half a second
    interval: 1m
    input_series:
      - series: 'shoal_disk_write_duration_seconds_bucket{instance="a",le="0.25"}'
        values: '0x40'
      - series: 'shoal_disk_write_duration_seconds_bucket{instance="a",le="0.5"}'
        values: '0+60x40'
      - series: 'shoal_disk_write_duration_seconds_bucket{instance="a",le="+Inf"}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: ShoalDiskSlow
        exp_alerts: []
  - name: hashing that takes up to ten seconds
    interval: 1m
    input_series:
      - series: 'shoal_piece_hash_duration_seconds_bucket{instance="a",le="2.5"}'
        values: '0x40'
      - series: 'shoal_piece_hash_duration_seconds_bucket{instance="a",le="10"}'
        values: '0+60x40'
      - series: 'shoal_piece_hash_duration_seconds_bucket{instance="a",le="+Inf"}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 8m
        alertname: ShoalHashingSlow
        exp_alerts: []
      - eval_time: 14m
        alertname: ShoalHashingSlow
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a"}
            exp_annotations: {summary: 'One in a hundred pieces of a takes 9.925s or longer to read and hash'}
  - name: a tracker that answers within a tenth of a second
    interval: 1m
    input_series:
      - series: 'shoal_tracker_announce_duration_seconds_bucket{instance="t",protocol="http",le="0.05"}'
        values: '0x40'
      - series: 'shoal_tracker_announce_duration_seconds_bucket{instance="t",protocol="http",le="0.1"}'
        values: '0+60x40'
      - series: 'shoal_tracker_announce_duration_seconds_bucket{instance="t",protocol="http",le="+Inf"}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShoalTrackerSlow
        exp_alerts: []
      - eval_time: 9m
        alertname: ShoalTrackerSlow
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t"}
            exp_annotations: {summary: 'One in a hundred announces at t takes 99.5ms or longer'}
  - name: the state folder cannot be written
    interval: 1m
    input_series:
      - series: 'shoal_state_save_failures_total{instance="a"}'
        values: '0x5 1x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShoalStateNotSaved
        exp_alerts: []
      - eval_time: 8m
        alertname: ShoalStateNotSaved
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "a"}
            exp_annotations: {summary: 'a cannot write its state folder'}
  - name: a hook fails
    interval: 1m
    input_series:
      - series: 'shoal_hooks_total{instance="a",event="done",result="failed"}'
        values: '0x5 1x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShoalHookFailed
        exp_alerts: []
      - eval_time: 8m
        alertname: ShoalHookFailed
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", event: "done", result: "failed"}
            exp_annotations: {summary: 'A hook of a ended badly (done: failed)'}
  - name: hooks that end well
    interval: 1m
    input_series:
      - series: 'shoal_hooks_total{instance="a",event="done",result="ok"}'
        values: '0+1x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: ShoalHookFailed
        exp_alerts: []
  - name: a mirror keeps failing, and another fails once
    interval: 1m
    input_series:
      - series: 'shoal_mirror_failed_requests_total{instance="a",upstream="docker.io",cause="tls"}'
        values: '0+1x30'
      - series: 'shoal_mirror_failed_requests_total{instance="b",upstream="docker.io",cause="denied"}'
        values: '0x2 1x28'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShoalMirrorBypassed
        exp_alerts: []
      - eval_time: 20m
        alertname: ShoalMirrorBypassed
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", upstream: "docker.io", cause: "tls"}
            exp_annotations: {summary: 'Requests to the mirror of a keep failing (docker.io: tls)'}
  - name: a mirror serves stale answers
    interval: 1m
    input_series:
      - series: 'shoal_mirror_stale_answers_total{instance="a",upstream="docker.io"}'
        values: '0x5 1x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShoalMirrorStale
        exp_alerts: []
      - eval_time: 8m
        alertname: ShoalMirrorStale
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", upstream: "docker.io"}
            exp_annotations: {summary: 'The mirror of a serves earlier answers, because docker.io fails'}
  - name: a watched file is refused
    interval: 1m
    input_series:
      - series: 'shoal_watch_files_total{instance="a",result="refused"}'
        values: '0x5 1x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShoalWatchedFileRefused
        exp_alerts: []
      - eval_time: 8m
        alertname: ShoalWatchedFileRefused
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", result: "refused"}
            exp_annotations: {summary: 'a refused a file of its watch folder'}
  - name: almost as many files as are allowed
    interval: 1m
    input_series:
      - series: 'process_open_fds{job="shoal",instance="a"}'
        values: '10x4 900x20'
      - series: 'process_max_fds{job="shoal",instance="a"}'
        values: '1000x30'
    alert_rule_test:
      - eval_time: 8m
        alertname: ShoalOpenFilesNearLimit
        exp_alerts: []
      - eval_time: 11m
        alertname: ShoalOpenFilesNearLimit
        exp_alerts:
          - exp_labels: {severity: "warning", job: "shoal", instance: "a"}
            exp_annotations: {summary: 'shoal of a has 90% of its files open'}
  - name: the tracker is down
    interval: 1m
    input_series:
      - series: 'up{job="shoal-tracker",instance="t"}'
        values: '1x3 0x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShoalTrackerDown
        exp_alerts: []
      - eval_time: 6m
        alertname: ShoalTrackerDown
        exp_alerts:
          - exp_labels: {severity: "critical", job: "shoal-tracker", instance: "t"}
            exp_annotations: {summary: 'The tracker t does not answer'}
  - name: a quarter of the announces is refused
    interval: 1m
    input_series:
      - series: 'shoal_tracker_failures_by_reason_total{instance="t",protocol="http",reason="this torrent is not served here"}'
        values: '0+20x40'
      - series: 'shoal_tracker_announces_total{instance="t",protocol="http"}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 9m
        alertname: ShoalTrackerRefuses
        exp_alerts: []
      - eval_time: 15m
        alertname: ShoalTrackerRefuses
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t"}
            exp_annotations: {summary: 't refuses 25% of what it is asked'}
  - name: clients that are told to connect again
    interval: 1m
    input_series:
      - series: 'shoal_tracker_failures_by_reason_total{instance="t",protocol="udp",reason="connect again"}'
        values: '0+60x40'
      - series: 'shoal_tracker_announces_total{instance="t",protocol="udp"}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: ShoalTrackerRefuses
        exp_alerts: []
  - name: too many connections
    interval: 1m
    input_series:
      - series: 'shoal_tracker_http_connections_refused_total{instance="t"}'
        values: '0x5 4x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShoalTrackerConnectionsRefused
        exp_alerts: []
      - eval_time: 8m
        alertname: ShoalTrackerConnectionsRefused
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t"}
            exp_annotations: {summary: 't has as many connections as it may have, and refuses more'}
  - name: the database cannot be written
    interval: 1m
    input_series:
      - series: 'shoal_tracker_store_healthy{instance="t"}'
        values: '1x5 0x20'
    alert_rule_test:
      - eval_time: 6m
        alertname: ShoalTrackerStoreFailing
        exp_alerts: []
      - eval_time: 8m
        alertname: ShoalTrackerStoreFailing
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "t"}
            exp_annotations: {summary: 't cannot write its database'}
  - name: the database is gone
    interval: 1m
    input_series:
      - series: 'shoal_tracker_store_file_lost{instance="t"}'
        values: '0x5 1x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShoalTrackerStoreFileLost
        exp_alerts: []
      - eval_time: 6m
        alertname: ShoalTrackerStoreFileLost
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "t"}
            exp_annotations: {summary: 'The database of t was deleted or replaced while it ran'}
  - name: Redis is away
    interval: 1m
    input_series:
      - series: 'shoal_tracker_shared_healthy{instance="t"}'
        values: '1x5 0x20'
    alert_rule_test:
      - eval_time: 7m
        alertname: ShoalTrackerAlone
        exp_alerts: []
      - eval_time: 9m
        alertname: ShoalTrackerAlone
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t"}
            exp_annotations: {summary: 't cannot use Redis, and does not hear of the other trackers'}
  - name: a certificate that ends in two weeks
    interval: 1m
    input_series:
      - series: 'shoal_tracker_certificate_expiry_timestamp_seconds{instance="t"}'
        values: '1210200x200'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShoalCertificateExpires
        exp_alerts: []
      - eval_time: 30m
        alertname: ShoalCertificateExpires
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t"}
            exp_annotations: {summary: 'The certificate of t ends in 13d 23h 40m 0s'}
  - name: the only seed leaves
    interval: 1m
    input_series:
      - series: 'shoal_tracker_torrent_peers{instance="t",info_hash="h",state="seed"}'
        values: '1x4 0x40'
      - series: 'shoal_tracker_torrent_peers{instance="t",info_hash="h",state="leecher"}'
        values: '4x44'
      - series: 'shoal_tracker_torrent_peers{instance="t",info_hash="h",state="lost"}'
        values: '0x44'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShoalTorrentWithoutSeed
        exp_alerts: []
      - eval_time: 22m
        alertname: ShoalTorrentWithoutSeed
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t", info_hash: "h"}
            exp_annotations: {summary: 'Nobody has all of h, and 4 hosts wait for it'}
      - eval_time: 30m
        alertname: ShoalPeersLost
        exp_alerts: []
  - name: a tenth of the hosts vanishes
    interval: 1m
    input_series:
      - series: 'shoal_tracker_torrent_peers{instance="t",info_hash="h",state="seed"}'
        values: '9x44'
      - series: 'shoal_tracker_torrent_peers{instance="t",info_hash="h",state="leecher"}'
        values: '0x44'
      - series: 'shoal_tracker_torrent_peers{instance="t",info_hash="h",state="lost"}'
        values: '0x4 1x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShoalPeersLost
        exp_alerts: []
      - eval_time: 8m
        alertname: ShoalPeersLost
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t", info_hash: "h"}
            exp_annotations: {summary: '10% of the hosts of h stopped announcing without a word'}
      - eval_time: 30m
        alertname: ShoalTorrentWithoutSeed
        exp_alerts: []
  - name: hosts that get nothing
    interval: 1m
    input_series:
      - series: 'shoal_tracker_torrent_stalled_peers{instance="t",info_hash="h"}'
        values: '0x5 2x20'
    alert_rule_test:
      - eval_time: 14m
        alertname: ShoalPeersStalled
        exp_alerts: []
      - eval_time: 17m
        alertname: ShoalPeersStalled
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t", info_hash: "h"}
            exp_annotations: {summary: '2 hosts get nothing of h'}
  - name: one watcher is silent, and another one was stopped
    interval: 1m
    input_series:
      - series: 'shoal_tracker_channel_problem{instance="t",channel="cam",kind="watcher"}'
        values: '1x20'
      - series: 'shoal_tracker_channel_problem{instance="t",channel="old",kind="watcher"}'
        values: '0x20'
      - series: 'shoal_tracker_channel_problem{instance="t",channel="old",kind="change"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShoalWatcherUnhealthy
        exp_alerts: []
      - eval_time: 6m
        alertname: ShoalWatcherUnhealthy
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t", channel: "cam"}
            exp_annotations: {summary: 'The watcher of cam is failing or silent'}
      - eval_time: 6m
        alertname: ShoalReleaseFailed
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t", channel: "old"}
            exp_annotations: {summary: 'The last release of old has failed or is lost'}
  - name: a host of a channel is silent, and another one downloads
    interval: 1m
    input_series:
      - series: 'shoal_tracker_hosts_needing_attention{instance="t",state="silent"}'
        values: '2x20'
      - series: 'shoal_tracker_hosts_needing_attention{instance="t",state="fetching"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShoalHostsUnhealthy
        exp_alerts: []
      - eval_time: 6m
        alertname: ShoalHostsUnhealthy
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t", state: "silent"}
            exp_annotations: {summary: '2 hosts in the state silent need attention'}
  - name: of two heads that live for three hours, one is renewed after 130 minutes, and a third lives for a week
    interval: 1m
    input_series:
      - series: 'shoal_tracker_channel_head_expiry_timestamp_seconds{instance="t",channel="app"}'
        values: '10800x200'
      - series: 'shoal_tracker_channel_problem{instance="t",channel="app",kind="head"}'
        values: '0x120 1x80'
      - series: 'shoal_tracker_channel_head_expiry_timestamp_seconds{instance="t",channel="cam"}'
        values: '10800x129 18600x70'
      - series: 'shoal_tracker_channel_problem{instance="t",channel="cam",kind="head"}'
        values: '0x120 1x8 0x70'
      - series: 'shoal_tracker_channel_head_expiry_timestamp_seconds{instance="t",channel="llm"}'
        values: '604800x200'
      - series: 'shoal_tracker_channel_problem{instance="t",channel="llm",kind="head"}'
        values: '0x200'
    alert_rule_test:
      - eval_time: 125m
        alertname: ShoalChannelHeadExpires
        exp_alerts: []
      - eval_time: 126m
        alertname: ShoalChannelHeadExpires
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t", channel: "app"}
            exp_annotations: {summary: "The head of app expires in 54m 0s: run 'shoal channel renew app'"}
          - exp_labels: {severity: "warning", instance: "t", channel: "cam"}
            exp_annotations: {summary: "The head of cam expires in 54m 0s: run 'shoal channel renew cam'"}
      - eval_time: 190m
        alertname: ShoalChannelHeadExpires
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t", channel: "app"}
            exp_annotations: {summary: "The head of app has expired: run 'shoal channel renew app'"}
  - name: a root enters its last 30 days after ten minutes
    interval: 1m
    input_series:
      - series: 'shoal_tracker_channel_root_expiry_timestamp_seconds{instance="t",channel="app"}'
        values: '2592600x30'
      - series: 'shoal_tracker_channel_problem{instance="t",channel="app",kind="root"}'
        values: '0x10 1x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: ShoalChannelRootExpires
        exp_alerts: []
      - eval_time: 16m
        alertname: ShoalChannelRootExpires
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t", channel: "app"}
            exp_annotations: {summary: "The root of app expires in 29d 23h 54m 0s: run 'shoal channel renew app' with the root key"}
  - name: a root has expired, and is renewed after twenty minutes
    interval: 1m
    input_series:
      - series: 'shoal_tracker_channel_root_expiry_timestamp_seconds{instance="t",channel="app"}'
        values: '60x19 31536000x10'
      - series: 'shoal_tracker_channel_problem{instance="t",channel="app",kind="root"}'
        values: '1x19 0x10'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShoalChannelRootExpires
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "t", channel: "app"}
            exp_annotations: {summary: "The root of app has expired: run 'shoal channel renew app' with the root key"}
      - eval_time: 21m
        alertname: ShoalChannelRootExpires
        exp_alerts: []
