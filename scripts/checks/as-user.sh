#!/bin/sh
# Runs a command of root as an ordinary user: as-user.sh COMMAND...
#
# In a user namespace, root gets another id and loses its privileges. It still owns its files, so no owner changes, and the checkout may lie
# below /root. Only the namespace sees the user's line in /etc/passwd, from which Node.js and Java take the name and the home directory.
set -eu
id=1001
passwd=$(mktemp)
trap 'rm -f "$passwd"' EXIT
awk -F: -v OFS=: -v id="$id" '$3 == 0 && !done++ { print "tester", "x", id, id, "", $6, $7 } $3 != id' /etc/passwd >"$passwd"
# `mount --no-mtab` writes nothing below /run.
unshare --map-root-user --mount sh -ec 'mount --no-mtab --bind "$0" /etc/passwd; exec "$@"' "$passwd" \
  unshare --map-user="$id" --map-group="$id" env USER=tester LOGNAME=tester "$@"
