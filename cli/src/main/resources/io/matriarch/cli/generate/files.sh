#!/bin/sh
# put_file SOURCE TARGET MODE [GROUP]: a running program sees the old file or the new one, and never a part. An equal file is not
# replaced, because that makes the daemon load it again. Prints a line if it has changed the file.
put_file() {
    new=${2%/*}/.${2##*/}.new
    install -D -m "$3" ${4:+-g "$4"} "$1" "$new"
    if [ -e "$2" ] && [ "$(sha256sum <"$new")" = "$(sha256sum <"$2")" ] && [ "$(stat -Lc '%a %u %g' "$2")" = "$(stat -c '%a %u %g' "$new")" ]; then
        rm "$new"
    else
        sync "$new"
        mv -f "$new" "$2"
        echo "installed $2"
    fi
}
