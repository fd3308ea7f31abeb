#!/usr/bin/env bash
# Installs GCC 16 and CMake 4.4 from conda-forge, for a system whose own are older. Needs root and micromamba.
#   packaging/install-toolchain.sh [ROOT]      ROOT: the directory of another system
# They go to /opt/shoal-toolchain, with commands in /usr/local/bin. Programs are still built against the system's libraries,
# but every program of the system then loads the newer libstdc++.
set -euo pipefail
case ${1:-} in -h | --help) sed -n '2,5s/^# //p' "${BASH_SOURCE[0]}"; exit 0 ;; esac
command -v micromamba >/dev/null || { echo "$0: micromamba is not in PATH" >&2; exit 1; }
root=$(realpath -e "${1:-/}")
prefix=/opt/shoal-toolchain
machine=$(uname -m)

install() {
    rm -rf "${root:?}$prefix/$1"
    micromamba create --quiet --yes --override-channels --channel conda-forge --prefix "$root$prefix/$1" --relocate-prefix "$prefix/$1" "${@:2}"
}
install cmake cmake=4.4
install gcc "gxx_impl_linux-${machine/x86_64/64}=16"
# The compiler must see the system's C library, and programs must not look for libraries beside the compiler.
rm -rf "$root$prefix"/gcc/*/sysroot
sed -i "s|-rpath [^ }]*||" "$root$prefix"/gcc/lib/gcc/*/*/specs

ln -sf "$prefix"/cmake/bin/{cmake,ctest} "$root/usr/local/bin/"
for name in cc c++ gcc g++; do
    rm -f "$root/usr/local/bin/$name"
    printf '#!/bin/sh\nexec %s --sysroot=/ -B/usr/lib/%s -idirafter /usr/include/%s "$@"\n' \
        "$prefix/gcc/bin/$machine-conda-linux-gnu-$name" "$machine"-linux-gnu{,} >"$root/usr/local/bin/$name"
    chmod +x "$root/usr/local/bin/$name"
done
# The loader gets only GCC's own libraries, and not those that the compiler runs with, such as zlib.
mkdir -p "$root$prefix/runtime"
cp -a --remove-destination "$root$prefix"/gcc/lib/lib{stdc++,gcc_s,atomic,asan,tsan,ubsan}.so.* "$root$prefix/runtime/"
echo "$prefix/runtime" >"$root/etc/ld.so.conf.d/00-shoal-toolchain.conf"
ldconfig -r "$root"
