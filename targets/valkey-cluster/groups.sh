#!/bin/sh
# groups.sh CLI IP PORT PEERS: prints each primary with its replicas, as this node knows them.
# A group has the number of its first node, which a failover does not change.
"$1" -h "$2" -p "$3" CLUSTER NODES | awk -v peers="$4" '
  BEGIN { for (i = split(peers, list, ","); i > 0; i--) number[list[i]] = i }
  { host = $2; sub(/:[0-9]+@.*/, "", host) }
  !(host in number) { next }
  { primary = $4 == "-" ? $1 : $4
    members[primary] = members[primary] "," number[host]
    if (!first[primary] || number[host] < first[primary]) first[primary] = number[host] }
  $3 ~ /master/ && NF > 8 { leader[$1] = number[host]; epoch[$1] = $7 }
  END {
    for (id in leader)
      groups = groups sprintf(",{\"name\": \"g%d\", \"members\": [%s], \"leader\": %d, \"term\": %d}",
                              first[id], substr(members[id], 2), leader[id], epoch[id])
    print "[" substr(groups, 2) "]"
  }'
