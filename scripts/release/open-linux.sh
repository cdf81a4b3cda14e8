#!/bin/sh
# Starts p2pnode and shows it in your browser.
here="$(dirname -- "$(readlink -f -- "$0")")"
"$here/p2pnode" --version > /dev/null || exec xdg-open "$here/app/cannot-start.txt"
exec "$here/p2pnode" open --desktop
