#!/bin/sh
# start.sh OPTION…: runs a server in the current directory, with the account of the target mariadb.
set -eu
export TMPDIR="$PWD"
small=--innodb-log-file-size=16M
if [ ! -e mariadb ]; then
  cat >account.sql <<END
FLUSH PRIVILEGES;
CREATE USER cleave;
GRANT ALL ON *.* TO cleave WITH GRANT OPTION;
CREATE DATABASE cleave;
CREATE TABLE cleave.register (name varchar(100) PRIMARY KEY, value bigint);
CREATE TABLE cleave.element (value bigint PRIMARY KEY);
END
  # Otherwise the script looks for the server where its build was meant to be installed.
  prefix=$(dirname "$(dirname "$(realpath "$(command -v mariadbd)")")")
  rm -rf new
  mariadb-install-db --no-defaults --basedir="$prefix" --datadir="$PWD/new" --skip-test-db \
    --auth-root-authentication-method=normal --skip-name-resolve --extra-file="$PWD/account.sql" \
    "$small" --debug-no-sync
  mv new mariadb
  find . -exec sync {} +
fi
# The relay log of a replica that crashed may be torn, so it is fetched again.
exec mariadbd --no-defaults --datadir="$PWD/mariadb" --socket= --pid-file=mariadbd.pid \
  --skip-name-resolve "$small" --innodb-lock-wait-timeout=1 --max-connections=1000 \
  --log-bin=binlog --sync-binlog=1 --relay-log=relay --relay-log-recovery --skip-slave-start \
  --slave-net-timeout=2 --rpl-semi-sync-master-timeout=1000 "$@"
