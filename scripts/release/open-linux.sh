#!/bin/sh
# Starts p2pnode and shows it in your browser.
here="$(dirname -- "$(readlink -f -- "$0")")"
if [ ! -f "$here/app/node" ]; then
  notice="$(mktemp --suffix=.txt)"
  echo 'This launcher works only inside the p2pnode folder. To open p2pnode from elsewhere, use a link to it.' > "$notice"
  exec xdg-open "$notice"
fi
"$here/p2pnode" --version > /dev/null || exec xdg-open "$here/app/cannot-start.txt"
exec "$here/p2pnode" open --desktop
