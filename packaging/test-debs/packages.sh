# shellcheck shell=bash
# shellcheck disable=SC2154 # test-debs.sh sets the variables
# Creates the Debian systems of test-debs.sh, and the later and earlier packages that it installs in them.

make_system() { # NAME PACKAGES: a fresh root folder $work/NAME, from a tarball that is made once
    local tarball=$work/$1-$release.tar
    if [ ! -e "$tarball" ]; then
        step "Making a bare Debian system: $1"
        # shellcheck disable=SC2016 # apt fills these in
        apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' 'Origin: Debian' |
            sed "s/ bookworm/ $release/" | sort -u >"$work/sources.list"
        mmdebstrap --quiet --variant=apt ${2:+"--include=$2"} "$release" "$tarball.part" "$work/sources.list" --format=tar
        mv "$tarball.part" "$tarball"
    fi
    rm -rf --one-file-system "${work:?}/$1"
    mkdir "$work/$1"
    tar -C "$work/$1" -xf "$tarball"
    # No services while packages are put there by chroot.
    cp --remove-destination /etc/resolv.conf "$work/$1/etc/resolv.conf"
    mkdir -p "$work/$1/root/debs" "$work/$1/root/next"
    cp "$out"/*.deb "$work/$1/root/debs/"
    cp "$work"/next/*.deb "$work/$1/root/next/"
    cp -r "$out/repository" "$work/$1/srv/repository"
}

# The same packages as a later version, whose configuration has one line more.
make_next_version() {
    rm -rf "$work/next"
    mkdir "$work/next"
    local package name tree
    for package in "$out"/shoal_*.deb "$out"/shoal-tracker_*.deb; do
        name=$(dpkg-deb --field "$package" Package)
        tree=$work/next/$name
        dpkg-deb --raw-extract "$package" "$tree"
        sed -i 's/^Version: .*/&+next/' "$tree/DEBIAN/control"
        echo "# A line of the next version." >>"$(find "$tree/etc" -name '*.toml')"
        dpkg-deb --root-owner-group -Zgzip -z1 --build "$tree" "$work/next" >/dev/null
        rm -r "$tree"
    done
}

# make_previous_version PACKAGE DIRECTORY: writes PACKAGE.deb with the program, scripts, unit and configuration of release 0.6.0,
# which used the system's libraries.
make_previous_version() {
    local tree=$work/previous script generated text programs depends
    old() { git -C "$repo" show "$last_release:$1"; }
    "$repo/packaging/install-deps.sh"
    programs=$("$repo/tests/support/build-release.sh")
    rm -rf "$tree"
    dpkg-deb --raw-extract "$out/$1"_*.deb "$tree"
    rm -r "$tree/DEBIAN/md5sums" "$tree"/usr/lib/shoal* "${tree:?}/usr/bin/$1"
    cp "$programs/$1" "$tree/usr/bin/"
    old "packaging/$1.service" >"$tree/lib/systemd/system/$1.service"
    old "packaging/debian/$1.fleet.conf" >"$tree/lib/systemd/system/$1.service.d/fleet.conf"
    [ "$1" != shoal ] || old examples/shoal-daemon.toml >"$tree/etc/shoal/daemon.toml"
    depends=$(cd "$repo/packaging" && dpkg-shlibdeps -O --ignore-missing-info --warnings=0 "$programs/$1")
    sed -i "/^Depends:/d; s/^Version: .*/Version: 0.6.0\nDepends: libcurl4, ${depends#*=}/" "$tree/DEBIAN/control"
    for script in postinst prerm postrm; do
        text=$(old "packaging/debian/$1.$script" 2>/dev/null) || continue
        generated=$(sed -n '/^# Automatically added/,/^# End automatically added/p' "$tree/DEBIAN/$script")
        printf '%s\n' "${text%'#DEBHELPER#'*}$generated${text#*'#DEBHELPER#'}" >"$tree/DEBIAN/$script"
    done
    mkdir -p "$2"
    dpkg-deb --root-owner-group -Zgzip -z1 --build "$tree" "$2/$1.deb" >/dev/null
    rm -r "$tree"
}
