#!/bin/sh
# admin.sh ACTION IP LOGS: the actions, by RabbitMQ's own tools.
set -eu

# See server.sh for the folder of the scripts, and for HOME, which has the cookie.
scripts=$(dirname "$(realpath "$(command -v rabbitmq-server)")")
[ -e "$scripts/rabbitmq-env" ] ||
  scripts=$(dirname "$(realpath "$scripts/../lib/rabbitmq/bin/rabbitmq-env")")
export HOME="$3/home" RABBITMQ_CONF_ENV_FILE="$3/home/env" ERL_CRASH_DUMP_SECONDS=0 \
  RABBITMQ_CTL_ERL_ARGS="+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none"
node=rabbit@$2
tool() {
  name=$1
  shift
  "$scripts/rabbitmq-$name" --longnames --node "$node" --quiet "$@" 2>&1
}

case $1 in
  drain | revive) tool upgrade "$1" ;;
  rebalance) tool queues rebalance quorum --formatter json ;;
  remove-member) tool queues delete_member q "$node" ;;
  add-member)
    said=$(tool queues add_member q "$node") && exit
    echo "$said"
    case $said in *already*member*) ;; *) exit 1 ;; esac
    ;;
esac
