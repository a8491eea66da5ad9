#!/bin/bash
# move.sh STEP [SETTING]: moves two databases to another MySQL server by a dump and GTID-based
# replication. After an interruption a step runs again.
set -eo pipefail
PATH=$SOURCE_BIN:$PATH # MariaDB's programs have the same names
source=(--no-defaults "--host=$SOURCE_HOST" "--port=$SOURCE_PORT" "--user=$SOURCE_USER")
destination=(--no-defaults "--host=$DESTINATION_HOST" "--port=$DESTINATION_PORT"
  "--user=$DESTINATION_USER")

at_source() { mysql "${source[@]}" --skip-column-names --execute="$1"; }
at_destination() { mysql "${destination[@]}" --skip-column-names --execute="$1"; }
position() { at_source "SELECT @@gtid_executed"; }

# Waits until the destination has everything that the source has now.
catch_up() {
  end=$(position)
  until [ "$(at_destination "SELECT WAIT_FOR_EXECUTED_GTID_SET('$end', 1)")" = 0 ]; do
    # Replication stops at the first change that it cannot apply.
    mysql "${destination[@]}" --vertical --execute="SHOW REPLICA STATUS" >status
    if grep --quiet "_Running: No" status; then
      grep -E "(IO|SQL)_Error: ." status
      exit 1
    fi
  done
}

case $1 in
  prepare)
    position >before-dump
    sync before-dump . ;;

  snapshot)
    mysqldump "${source[@]}" --single-transaction --source-data=2 --set-gtid-purged=COMMENTED \
      --databases shop bank >dump.sql
    sed --quiet "s/.*GTID_PURGED=.*'+\?\([0-9a-f][^']*\)'.*/\1/p" dump.sql >dump
    position >after-dump
    sync dump.sql dump after-dump . ;;

  load)
    at_destination "STOP REPLICA; RESET REPLICA ALL" # it runs if this is a second attempt
    mysql "${destination[@]}" <dump.sql
    # The second form is that of MySQL 8.0.
    at_destination "RESET BINARY LOGS AND GTIDS" || at_destination "RESET MASTER"
    at_destination "SET GLOBAL gtid_purged = '$(cat "$2")';
      CHANGE REPLICATION SOURCE TO SOURCE_HOST='$SOURCE_HOST', SOURCE_PORT=$SOURCE_PORT,
        SOURCE_USER='$SOURCE_USER', SOURCE_CONNECT_RETRY=1, SOURCE_RETRY_COUNT=86400,
        SOURCE_AUTO_POSITION=1;
      START REPLICA" ;;

  catch-up) catch_up ;;

  cutover)
    catch_up
    at_destination "STOP REPLICA; RESET REPLICA ALL" ;;
esac
