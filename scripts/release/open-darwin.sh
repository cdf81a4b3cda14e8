#!/bin/sh
# Starts p2pnode and shows it in your browser.
here="$(dirname -- "$0")/../Resources"
"$here/p2pnode" --version > /dev/null || exec /usr/bin/open "$here/app/cannot-start.txt"
exec "$here/p2pnode" open --desktop
