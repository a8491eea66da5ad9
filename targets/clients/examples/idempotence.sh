#!/bin/sh
# On any target with registers: all threads submit the same order, and only one may create it.
# This workload speaks workloads/own/protocol.md itself.

# field NAME TEXT: sets `found` to the first number of that name.
field() {
  found=${2#*\""$1"\":}
  found=${found%%[,\}]*}
}

while read -r request; do
  case $request in
    *'"do":"describe"'*) answer='"version":1,"ops":true,"check":"function"' ;;
    *'"do":"next"'*'"step":0,'*)
      field slot "$request"
      answer='"f":"cas","value":[null,'$found']' ;;
    *'"do":"next"'*) answer='"done":true' ;;
    *'"do":"check"'*)
      rest=$request winners=
      while [ "$rest" != "${rest#*\"type\":\"ok\"}" ]; do
        rest=${rest#*\"type\":\"ok\"}
        field id "$rest"
        winners=${winners:+$winners,}$found
      done
      case $winners in
        *,*) anomaly='{"name":"created-twice","text":"Several submissions created the same order.",'
             answer='"anomalies":['$anomaly'"ops":['$winners']}]' ;;
        *) answer='"anomalies":[]' ;;
      esac ;;
  esac
  field id "$request"
  printf '{"id":%s,%s}\n' "$found" "$answer"
done
