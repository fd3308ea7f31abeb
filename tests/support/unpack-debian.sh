#!/usr/bin/env bash
# Unpacks packages of another Debian release into DIR, unless that was done before. The machine's own packages and lists stay as they are.
#   bash tests/support/unpack-debian.sh DIR SUITE download PACKAGE...    only these packages
#   bash tests/support/unpack-debian.sh DIR SUITE install PACKAGE...     with all that they depend on
set -euo pipefail
target=$(realpath -m "$1") suite=$2 verb=$3
shift 3
[ ! -e "$target/.complete" ] || exit 0
apt=$target.apt
rm -rf "$apt" "$target"
mkdir -p "$apt"/{lists/partial,cache/archives/partial,sources.d}
touch "$apt/status"
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian $suite main" >"$apt/sources.list"
options=(-q -o "Dir::Etc::SourceList=$apt/sources.list" -o "Dir::Etc::SourceParts=$apt/sources.d" -o "Dir::State::Lists=$apt/lists"
    -o "Dir::State::status=$apt/status" -o "Dir::Cache=$apt/cache" -o Acquire::Languages=none)
apt-get "${options[@]}" update --error-on=any
cd "$apt/cache/archives"
apt-get "${options[@]}" --yes --download-only --no-install-recommends "$verb" "${@/%//$suite}"
for package in *.deb; do dpkg -x "$package" "$target"; done
rm -rf "$apt"
touch "$target/.complete"
