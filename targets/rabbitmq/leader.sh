#!/bin/bash
# leader.sh IP PORT LOG: prints the last term in which this server won the queue's election. It reads
# the log, because rabbitmq-queues needs seconds to start.
exec 3<>"/dev/tcp/$1/$2" || exit 1
grep -aE "queue 'q' .* -> [a-z_]+ in term|Starting RabbitMQ" "$3" | tail -n 1 |
  sed -n 's/.* -> leader in term: \([0-9]*\).*/\1/p' | grep .
