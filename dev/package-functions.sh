# Functions of dev/package and dev/package-patroni that make their output reproducible.
# shellcheck shell=bash disable=SC2154 # those scripts set the variables

# Gives all files in a directory the same permissions and date.
normalize() {
    chmod -R u=rwX,go=rX "$1"
    find "$1" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
}

# build_rpm SPEC FILE OPTION...: packs $tree into $out/FILE, and leaves the files exactly as they are.
build_rpm() {
    rpmbuild -bb --quiet --define "_topdir $work/rpmbuild" --define "_rpmdir $out" --define "_rpmfilename $2" \
        --define "tree $tree" --define "product_version $version" \
        --define '_binary_payload w6.gzdio' --define '__os_install_post %{nil}' --define '_buildhost localhost' \
        --define 'use_source_date_epoch_as_buildtime 1' --define 'clamp_mtime_to_source_date_epoch 1' \
        --define 'source_date_epoch_from_changelog 0' "${@:3}" "$1" >/dev/null
}
