#!/bin/sh
# Publishes the start, the heartbeats and the stop of a node with kcat. docs/raft/reference/protocol.md has its variables.
# shellcheck disable=SC2089,SC2090 # The quotes in the variables are those of JSON.
id() { od -An -N16 -tx1 /dev/urandom | tr -d ' \n'; }
mkdir -p "$DATA"
[ -s "$DATA/identity" ] || echo "$(id) 0" >"$DATA/identity"
read -r store start <"$DATA/identity"
start=$((start + 1)) boot=$(id)
echo "$store $start" >"$DATA/identity.new" && sync "$DATA/identity.new" && mv "$DATA/identity.new" "$DATA/identity" || exit
who='"cluster":"orders","node":"'$NODE'","store":"'$store'","start":"'$start'","boot":"'$boot'"'
say() { # TOPIC TYPE DATA
    printf '{"specversion":"1.0","id":"%s","source":"/orders/%s","type":"%s","time":"%s","data":{%s}}' \
        "$(id)" "$NODE" "$2" "$(date -u +%FT%TZ)" "$3" |
        kcat -P -b "$BROKERS" -t "$PREFIX.$1" -k orders -X acks=all -X topic.partitioner=murmur2_random \
            -X allow.auto.create.topics=false -X message.timeout.ms=10000 -H content-type=application/cloudevents+json
}
say events muster.nodeUp.v1 "$who"',"role":"voter","blank":true,"groupsVersion":"1","groups":[]' || exit
trap 'say events muster.nodeStopping.v1 "$who"; exit' INT TERM
while say heartbeats muster.heartbeat.v1 "$who"; do sleep 1; done
exit 1
