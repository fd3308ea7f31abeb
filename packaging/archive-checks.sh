# shellcheck shell=bash
# shellcheck disable=SC2154 # the script that sources this file sets repo, and defines die
# Checks for the scripts that turn a release archive into images or packages.
# Its programs may be for another architecture, so nothing here runs them.

version=$(sed -n '1s/.*(\(.*\)).*/\1/p' "$repo/packaging/debian/changelog")

check_programs() { # FILE UNPACKED-DIRECTORY
    local program
    for program in shoal shoal-tracker torrentgen; do
        [ -x "$2/lib/shoal/programs/$program" ] || die "$1 has no $program: use the archive of a release"
    done
    grep -qaz "${version//./\\.}\$" "$2/lib/shoal/programs/shoal" || die "$1 is not of version $version: use the source tree of its release"
}

check_libtorrent() { # FILE UNPACKED-DIRECTORY
    local libtorrent needed
    libtorrent=$(sed -n 's/.*: libtorrent-rasterbar //p' "$2/lib/shoal/licenses/SOURCES" 2>/dev/null) || true
    needed=$(sh "$repo/packaging/libtorrent-needed.sh" "$libtorrent")
    [ -z "$needed" ] ||
        die "$1 has libtorrent ${libtorrent:-of an unknown version}, but the security fixes are in $needed: use the archive of a release"
}

architecture_of() { # FILE UNPACKED-DIRECTORY
    case $(od --address-radix=n --skip-bytes=18 --read-bytes=2 --format=x1 "$2/lib/shoal/programs/shoal") in
        " 3e 00") echo x86_64 ;;
        " b7 00") echo aarch64 ;;
        *) die "$1 is for neither x86-64 nor arm64" ;;
    esac
}

# As Debian and the OCI name them.
# shellcheck disable=SC2034 # for the scripts that source this file
declare -A architecture_name=([x86_64]=amd64 [aarch64]=arm64)
