# shellcheck shell=bash
# For the transcripts of docs/tracker.md: `. tracker.sh` creates a manifest, and starts a second tracker, which has an admin token.
export TOKEN=0123456789abcdef TRACKER=http://10.0.0.1:6970
SHOAL_TRACKER_ADMIN_TOKEN=$TOKEN shoal-tracker --db :memory: --listen "${TRACKER#http://}" &
until curl -fs "$TRACKER/healthz"; do kill -0 $! && sleep 0.1 || return; done
truncate -s 1M model.bin && torrentgen create model.bin -a "$TRACKER/announce"
