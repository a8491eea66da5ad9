#!/bin/sh
# groups.sh NODES PREFIX: prints the replicas of each range of the ring. start.sh places the nodes on
# it in their order. Only a running cluster has a prefix, and its ring is not known.
awk -v nodes="$1" -v replicas="$RF" -v prefix="$2" 'BEGIN {
  if (replicas >= nodes || prefix != "") replicas = nodes
  for (first = 0; first < (replicas < nodes ? nodes : 1); first++) {
    printf "%s{\"name\": \"range%d\", \"members\": [%d", first ? "," : "[", first + 1, first + 1
    for (i = 1; i < replicas; i++) printf ",%d", (first + i) % nodes + 1
    printf "]}"
  }
  print "]"
}'
