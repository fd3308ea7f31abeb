# shellcheck shell=sh
# sh libtorrent-needed.sh VERSION: prints nothing if that libtorrent has the security fixes that SECURITY.md requires, and otherwise
# the release that it needs. The archives, images, packages and `shoal doctor` all decide by it.
case $1 in
    2.1.*) needed=2.1.1 ;; # 2.1.0 is older than 2.0.14
    *) needed=2.0.14 ;;
esac
printf '%s\n' "$needed" "$1" | sort -CV || echo "$needed"
