#!/bin/sh
# backup.sh STEP [SURVIVING_WAL]: a base backup with a WAL archive, and the recovery from them.
set -e
PATH=$SOURCE_BIN:$PATH
source="host=$SOURCE_HOST port=$SOURCE_PORT user=$SOURCE_USER dbname=postgres"
archive=$WORK/archive

case $1 in
  prepare)
    # The server runs this command whenever it has filled a WAL file, which takes 16 MB.
    mkdir -p "$archive"
    command="test ! -f $archive/%f && cp %p $archive/%f && sync $archive/%f $archive"
    psql "$source" --command="ALTER SYSTEM SET archive_command = '$command'" \
      --command="SELECT pg_reload_conf()" ;;

  snapshot)
    rm -rf backup
    pg_basebackup --dbname="$source" --pgdata=backup --checkpoint=fast
    pg_verifybackup backup
    sync . ;;

  load)
    rm -rf "$DESTINATION_DATA"
    cp -R backup "$DESTINATION_DATA"
    if [ "$2" = used ]; then
      # The dead server's disk has the WAL that was not archived yet.
      cp "$SOURCE_DATA"/pg_wal/0* "$DESTINATION_DATA/pg_wal"
    fi
    touch "$DESTINATION_DATA/recovery.signal"
    # Without hot_standby, nobody can connect before the recovery has ended.
    cat >>"$DESTINATION_DATA/postgresql.auto.conf" <<END
restore_command = 'cp $archive/%f %p'
archive_command = ''
hot_standby = off
END
    chown -R --reference="$SOURCE_DATA" "$DESTINATION_DATA"
    find "$DESTINATION_DATA" -exec sync "$DESTINATION_DATA/.." {} + ;;
esac
