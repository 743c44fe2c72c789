#!/bin/sh
# What the hooks know of the unit etcd@NODE.service. They read this file.
# shellcheck disable=SC2034

# Ends the hook with a reason that a person has to remove.
fail() {
    echo "$*" >&2
    exit 78
}

case "$MUSTER_NODE" in
*[!A-Za-z0-9._-]*) fail "the node's name contains a character that is not allowed in a unit's name" ;;
esac
unit=etcd@$MUSTER_NODE.service

property() { systemctl show --property "$1" --value "$unit"; }

# The files with the unit's variables. One of them belongs to the hooks, and so does the state beside it.
files=$(property EnvironmentFiles)
files=$(echo "$files" | sed 's/ (ignore_errors=[a-z]*)$//')
own_file=$(echo "$files" | grep '/muster-etcd\.env$' || echo "$MUSTER_DATA/muster-etcd.env")
own_folder=$(realpath -m "$(dirname "$own_file")")
state_file=$own_folder/muster-etcd.state

# Replaces a file with the standard input, so that a power failure leaves the old content or the new one.
write() {
    cat >"$1.new"
    sync "$1.new"
    mv "$1.new" "$1"
    sync "$(dirname "$1")"
}
