#!/usr/bin/env bash
# first_start.sh postgres|mysql HOST ADMIN [SOURCE NAME]…: does to a shipped store what its official
# image does at the first start. It reads the image's variables. Each SOURCE is a file or a folder
# that the container has as NAME in /docker-entrypoint-initdb.d.
set -eo pipefail
family=$1 host=$2 admin=$3
scripts=$(mktemp -d)
trap 'rm -rf "$scripts"' EXIT
for (( i = 4; i < $#; i += 2 )); do
  name=$((i + 1))
  cp -RLT "${!i}" "$scripts/${!name}"
done

# setting NAME…: the first value that is not empty, also from the file that NAME_FILE names.
setting() {
  local name file
  for name; do
    file=${name}_FILE
    if [ -n "${!name}" ]; then printf %s "${!name}"; return; fi
    if [ -n "${!file}" ]; then cat "${!file}"; return; fi
  done
}

# The shipped server trusts every user, so the password does not matter.
start_postgres() {
  POSTGRES_USER=$(setting POSTGRES_USER POSTGRESQL_USERNAME)
  POSTGRES_DB=$(setting POSTGRES_DB POSTGRESQL_DATABASE)
  export POSTGRES_USER=${POSTGRES_USER:-postgres} PGHOST=$host
  export POSTGRES_DB=${POSTGRES_DB:-$POSTGRES_USER}
  local psql=(psql -Xq -v ON_ERROR_STOP=1 -U "$admin" -d postgres
              -v "user=$POSTGRES_USER" -v "name=$POSTGRES_DB")
  [ "$POSTGRES_USER" = postgres ] || "${psql[@]}" <<<'CREATE ROLE :"user" SUPERUSER LOGIN'
  [ "$POSTGRES_DB" = postgres ] || "${psql[@]}" <<<'CREATE DATABASE :"name" OWNER :"user"'
  client=(psql -Xq -v ON_ERROR_STOP=1 -U "$POSTGRES_USER" -d "$POSTGRES_DB")
}

# quoted MARK TEXT
quoted() { printf %s "$1${2//"$1"/"$1$1"}$1"; }

start_mysql() {
  local name root database user password sql="SET sql_mode = 'NO_BACKSLASH_ESCAPES';" program
  for name in ROOT_PASSWORD DATABASE USER PASSWORD; do
    root=$(setting "MARIADB_$name" "MYSQL_$name")
    export "MARIADB_$name=$root" "MYSQL_$name=$root"
  done
  export MYSQL_HOST=$host
  root=$(quoted "'" "$MYSQL_ROOT_PASSWORD") password=$(quoted "'" "$MYSQL_PASSWORD")
  database=$(quoted '`' "$MYSQL_DATABASE") user="$(quoted "'" "$MYSQL_USER")@'%'"
  sql+="CREATE USER root@'%' IDENTIFIED BY $root; GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;"
  [ -z "$MYSQL_DATABASE" ] || sql+="CREATE DATABASE IF NOT EXISTS $database;"
  if [ -n "$MYSQL_USER" ] && [ -n "$MYSQL_PASSWORD" ] && [ "$MYSQL_USER" != root ]; then
    sql+="CREATE USER $user IDENTIFIED BY $password;"
    [ -z "$MYSQL_DATABASE" ] || sql+="GRANT ALL ON $database.* TO $user;"
  fi
  program=$(command -v mariadb || echo mysql)
  client=("$program" --no-defaults --user="$admin" --password= --default-character-set=utf8mb4)
  "${client[@]}" <<<"$sql"
  client+=(${MYSQL_DATABASE:+"--database=$MYSQL_DATABASE"})
}

"start_$family"
for script in "$scripts"/*; do
  # shellcheck source=/dev/null
  case $script in
    *.sh) if [ -x "$script" ]; then "$script"; else source "$script"; fi ;;
    *.sql) "${client[@]}" <"$script" ;;
    *.sql.gz) gzip -dc "$script" | "${client[@]}" ;;
    *.sql.xz) xz -dc "$script" | "${client[@]}" ;;
    *.sql.zst) zstd -dc "$script" | "${client[@]}" ;;
  esac
done
