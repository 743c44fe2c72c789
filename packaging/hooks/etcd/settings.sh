#!/bin/sh
# The settings with which the unit would start etcd. The hooks startMember and checkStart read this file after unit.sh.
# shellcheck disable=SC2034,SC2154

# The variables of the installation: those of the unit, then those of its files.
variables=$(
    property Environment | xargs -r printf '%s\n'
    echo "$files" | while read -r file; do
        if [ "$file" = "$own_file" ] || [ ! -e "$file" ]; then continue; fi
        [ -r "$file" ] || fail "the user $(id -un) cannot read $file"
        cat "$file"
        echo
    done
)

# The value of a variable of the installation, without its quotes; empty if it is not set.
setting() {
    printf '%s\n' "$variables" | sed -n "s/^[[:space:]]*$1=//p" | tail -n 1 |
        sed -e 's/[[:space:]]*$//' -e 's/^"\(.*\)"$/\1/' -e "s/^'\(.*\)'$/\1/"
}

is_on() {
    case $(setting "$1") in
    1 | t | T | true | TRUE | True) return 0 ;;
    *) return 1 ;;
    esac
}

# The host of a URL, an IPv6 address without its brackets.
host_of() { echo "$1" | sed -e 's|^[a-z]*://||' -e 's|:[0-9]*$||' -e 's|[][]||g'; }

is_address() {
    case $1 in
    *:*) return 0 ;;
    *[!0-9.]*) return 1 ;;
    *) return 0 ;;
    esac
}

# The address at which etcd listens for a URL. etcd takes no host names for that.
address_of() {
    host=${MUSTER_ETCD_LISTEN:-$(host_of "$1")}
    if [ "$host" != localhost ] && ! is_address "$host"; then
        name=$host
        host=$({ getent ahostsv4 "$name" || getent ahosts "$name"; } | awk '$1 !~ /^(127\.|::1$)/ { print $1; exit }')
        [ -n "$host" ] ||
            fail "$name has no address here at which other machines reach etcd; correct /etc/hosts, or set etcd-listen: 0.0.0.0"
    fi
    case $host in
    *:*) echo "[$host]" ;;
    *) echo "$host" ;;
    esac
}

# The URLs at which etcd listens for the URL $2: those of the installation's variable $1, if it has them.
listen_urls() {
    scheme=${2%%:*} port=${2##*:} given=$(setting "$1")
    case ",$given," in
    *",$scheme://0.0.0.0:$port,"* | *",$scheme://[::]:$port,"*)
        echo "$given"
        return
        ;;
    esac
    address=$(address_of "$2")
    case ",$given," in
    ,,) echo "$scheme://$address:$port" ;;
    *",$scheme://$address:$port,"*) echo "$given" ;;
    *) fail "$1 is $given, so etcd would not listen at $2; correct it, or leave it out" ;;
    esac
}

client_url=$MUSTER_ETCD_CLIENT_URL
peer_url=${MUSTER_ETCD_PEER_URL%/}
listen_clients=$(listen_urls ETCD_LISTEN_CLIENT_URLS "$client_url")
listen_peers=$(listen_urls ETCD_LISTEN_PEER_URLS "$peer_url")

# If --data is the agent's own directory, etcd gets a folder in it.
data_dir=$(realpath -m "${MUSTER_ETCD_DATA_DIR:-$MUSTER_DATA/etcd}")
if [ "$data_dir" = "$own_folder" ] && [ ! -d "$data_dir/member" ]; then data_dir=$data_dir/etcd; fi

case "$MUSTER_ETCD_NAME$MUSTER_ETCD_INITIAL_CLUSTER$client_url$peer_url$listen_clients$listen_peers$data_dir" in
*[!][A-Za-z0-9._:/=,@+-]*) fail "a name, URL or path contains a character that is not allowed in the unit's settings" ;;
esac

# With these, etcd would ignore the hooks' settings, found a cluster of its own, or keep data where the agent does not see it.
for name in ETCD_CONFIG_FILE ETCD_DISCOVERY ETCD_DISCOVERY_SRV ETCD_WAL_DIR; do
    [ -z "$(setting "$name")" ] || fail "$unit cannot start a member with $name; leave it out"
done
if is_on ETCD_FORCE_NEW_CLUSTER; then fail "$unit cannot start a member with ETCD_FORCE_NEW_CLUSTER; leave it out"; fi

# etcd refuses a variable beside its option.
start_line=$(property ExecStart)
case $start_line in
*"--data-dir $data_dir "*) data_variable= ;;
*--data-dir*) fail "$unit has another --data-dir than $data_dir; leave the option out" ;;
*) data_variable=ETCD_DATA_DIR=$data_dir ;;
esac
