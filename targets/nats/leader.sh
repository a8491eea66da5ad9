#!/bin/bash
# leader.sh IP PORT NAME: exits with 0 if this server says that it leads the stream. The cluster's
# metadata has another leader.
exec 3<>"/dev/tcp/$1/$2" || exit 1
printf 'GET /jsz?streams=true HTTP/1.0\r\n\r\n' >&3
state=$(tr -d ' \n' <&3)
[[ $state =~ \"cluster\":\{[^{}]*\"leader\":\"$3\" ]]
