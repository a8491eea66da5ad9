#!/usr/bin/env bash
# generated_command.sh ROLE ENDING WHEN BESIDE: a command that is right, apart from one ending at one
# moment. It leaves the file `ended` then. Each moment is an event of the run, and never a time.
role=$1 ending=$2 when=$3 beside=$4 assertions=${ANTITHESIS_SDK_LOCAL_OUTPUT:-/dev/null}
ulimit -c 0
trap '' PIPE

always() {
  printf '{"antithesis_assert":{"assert_type":"always","hit":true,"id":"%s","condition":%s}}\n' \
    "$1" "$2" >>"$assertions"
}
end() {
  : >>ended
  case $ending in
    exit-*) exit "${ending#exit-}" ;;
    kill-*) kill "-${ending#kill-}" $$ ;;
    asserts) always "no write is lost" false ;;
    garbles) echo '{"antithesis_assert":{"condition":fal' >>"$assertions" ;;
    hangs) sleep 999 ;;
  esac
  exit 0
}
send() { echo "$1" >&3 && read -r -u 3 _; } 2>/dev/null
connect() { until { exec 3<>"/dev/tcp/$STORE_HOST/$STORE_PORT"; } 2>/dev/null && send get; do sleep 0.1; done; }
recorded() { [ "$(grep -c "$1" store/*/latest/history.jsonl)" -ge "${2:-1}" ]; }
work_until() { until "$@"; do send get; sleep 0.2; done; }
starts() { echo >>"$1" && [ "$(wc -l <"$1")" -ge "$2" ]; }

run_beside_server() {
  connect
  if [ ! -e struck ]; then
    [ "$beside" != assertion ] || always "the store answers" true
    [ "$when" != before ] || [ -e ended ] || end
    work_until recorded '"type":"ok".*"f":"exchange"'
    : >struck
    send strike
    while send get; do sleep 0.05; done
    [ "$when" != during ] || end
    until recorded '"f":"stop-kill"' 2; do sleep 0.1; done
    connect
    [ "$when" != reconnected ] || end
  elif [ ! -e ended ] && [ "$when" = late ] && starts healed 2; then
    end
  elif [ ! -e ended ] && [ "$when" = last ] && starts healed 2; then
    work_until recorded '"phase":"recovery"'
    for _ in {1..15}; do send get && sleep 0.2; done
    end
  fi
  sleep 0.2
}

# WHEN is once or always, from the second start on.
check_beside_server() {
  if starts checks 2 && { [ "$when" = always ] || [ ! -e ended ]; }; then
    [ "$beside" = unanswered ] || connect
    end
  fi
  connect
}

# The check meets its ending on the empty file that a crash can leave.
on_directory() {
  [ "$beside" != assertion ] || always "the directory is there" true
  if [ "$role" = check-directory ]; then
    [ -s "$STORE_DATA/f" ] || [ ! -e "$STORE_DATA/f" ] || end
  elif ! { echo 1 >"$STORE_DATA/f" && sync "$STORE_DATA/f" "$STORE_DATA"; }; then
    [ "$when" != failed-sync ] || end
    exit 1
  elif [ "$when" = last ]; then
    end
  fi
}

case $role in
  run) run_beside_server ;;
  check) check_beside_server ;;
  ask) connect ;;
  *) on_directory ;;
esac
exit 0
