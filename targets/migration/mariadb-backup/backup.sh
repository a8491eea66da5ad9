#!/bin/bash
# backup.sh STEP: a physical backup, and the recovery from it after the server was lost.
set -eo pipefail
source="--host=$SOURCE_HOST --port=$SOURCE_PORT --user=$SOURCE_USER"
destination="--host=$DESTINATION_HOST --port=$DESTINATION_PORT --user=$DESTINATION_USER"

case $1 in
  snapshot)
    rm -rf backup
    # The server's certificate is its own, which mariabackup 11.8 refuses.
    mariabackup --backup $source --skip-ssl --datadir="$SOURCE_DATA" --target-dir=backup
    mariabackup --prepare --target-dir=backup
    find backup -exec sync . {} + ;;

  load)
    rm -rf "$DESTINATION_DATA"
    mariabackup --copy-back --target-dir=backup --datadir="$DESTINATION_DATA"
    chown -R --reference="$SOURCE_DATA" "$DESTINATION_DATA"
    find "$DESTINATION_DATA" -exec sync "$DESTINATION_DATA/.." {} + ;;

  catch-up)
    if [ "$2" = ignored ]; then exit; fi
    # The dead server's disk has its binary log, which goes on where the backup ends.
    read -r log position _ <backup/*_binlog_info
    cd "$SOURCE_DATA"
    logs=$(ls binlog.0*[0-9] | sed --quiet "/$log/,\$p")
    mariadb-binlog --disable-log-bin --start-position="$position" $logs | mysql $destination ;;
esac
