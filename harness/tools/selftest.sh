# shellcheck shell=bash disable=SC2001,SC2016,SC2154
# ./cleave selftest [OPTION…]: builds everything and runs the tests.

slow_packages="
redis-server:a real store in the tests
redis-sentinel:what watches over it
postgresql-VERSION:a real database in the tests
pgbouncer:a real pooler in the tests
mariadb-server:a real database in the tests
sqlite3:a real engine in the guide to crashes
rsync:copies between the nodes of Galera
openvswitch-common:a clustered database in the tests
python3-psycopg2:audits PostgreSQL
python3-pymysql:audits MariaDB
nodejs:the official client of Table Store
npm:installs it
xfsprogs:a real file system in the tests
btrfs-progs:another one
$package_packages"
# Ubuntu has Chromium only as a snap.
grep -qsx ID=ubuntu /etc/os-release || slow_packages+="
chromium:the report's test in a browser"
strict_packages="
python3-pytest:runs the example for pytest
golang-github-hashicorp-raft-boltdb-dev:a real consensus library in the tests
librust-serde-json-dev:the JSON of the clients in Rust
libgoogle-glog-dev:builds a program whose crash must be named
junit5:runs the example for JUnit
memcached:a real store in the tests
slapd:a shipped target
python3-ldap:its client
nats-server:a real store in the tests
zookeeper:a real store in the tests
python3-kazoo:its client
python3-botocore:signs the requests of the target s3
patroni:a shipped target
python3-etcd:lets it talk to etcd
pg-auto-failover-cli:a shipped target
postgresql-VERSION-auto-failover:its extension
python3-pysyncobj:a shipped target
mariadb-backup:the tool of a shipped migration"

# What the user asked of selftest: which tests, what else ctest is told, and what runs beside them.
include='' exclude='' ctest_options=() sanitizers='' nightly='' slow='' all='' core='' share='' ci='' since=''
jobs='' record=''
parse_selftest() {
  while [ $# -gt 0 ]; do
    case $1 in
      -R | -E | -j | --repeat | --timeout | --share | --since)
        [ $# -gt 1 ] || misuse "$1 needs a value; see: ./cleave selftest --help"
        case $1 in
          -R) include=$2 ;;
          -E) exclude=$2 ;;
          --share) share=$2 ;;
          --since) since=$2 ;;
          -j) jobs=$2 ;;
          *) ctest_options+=("$1" "$2") ;;
        esac
        shift
        ;;
      -j[0-9]*) jobs=${1#-j} ;;
      --stop-on-failure) ctest_options+=("$1") ;;
      --record) record=1 ;;
      --sanitizers) sanitizers=1 ;;
      --core) core=1 ;;
      --slow) slow=1 ;;
      --all) all=1 ;;
      --ci) ci=1 ;;
      --strict) strict=1 ;;
      --nightly) nightly=1 ;;
      *) misuse "selftest does not know '$1'; see: ./cleave selftest --help" ;;
    esac
    shift
  done
  [ -z "$slow" ] || [ -z "$include" ] || misuse "-R also chooses among the slow tests: leave out --slow"
  [ -z "$core" ] || [ "$sanitizers,$nightly" = 1, ] || misuse "--core goes with --sanitizers, and not with --nightly"
  [ -z "$share" ] || [ -n "$nightly" ] || misuse "--share goes with --nightly"
  [ -z "$record" ] || [ -z "$sanitizers$nightly" ] || misuse "--record goes neither with --sanitizers nor with --nightly"
  [ -z "$since" ] || [ -n "$ci$core" ] || misuse "--since goes with --core"
  [ -z "$ci" ] || [ -z "$include$slow$all$nightly$sanitizers" ] || misuse "--ci chooses the tests itself"
}

# test_programs DIRECTORY: the test programs whose sources contain a test that -R chooses. Only the
# programs know the names of instances (Suite.Test/3), so for such a name this chooses all programs.
test_programs() {
  local list program names chosen=()
  if [ -n "$include" ] && [[ $include != */* ]]; then
    for list in "$1"/test_sources/*; do
      program=${list##*/}
      names=$(xargs -d '\n' sed -nE 's/^TEST(_F|_P)?\((\w+), (\w+)\).*/\2.\3/p' <"$list")
      # grep -q would end the pipe early, and sed's SIGPIPE would hide the match.
      sed "s/^/${program%_test}:/" <<<"$names" | grep -E -- "$include" &>/dev/null && chosen+=("$program")
    done
  fi
  [ ${#chosen[@]} -gt 0 ] || chosen=(tests)
  echo "${chosen[@]}"
}

# choose_tests DIRECTORY OPTION…: lists them in DIRECTORY/chosen. The options are choose_tests.py's.
choose_tests() {
  python3 -B harness/tools/choose_tests.py "$@" "--include=$include" "--exclude=$exclude" >"$1/chosen" 9>&- || exit
}

# results_in LOG: prints a line for each test of ctest's log: "passed", "failed" or "skipped", its
# name, its seconds and its number. The last result of a test counts.
results_in() {
  sed -nE 's|^ *([0-9]+/[0-9]+ +)?Test +#([0-9]+): |\2 |p' "$1" | awk '
    { result = / Passed / ? "passed" : /\*Skipped |\(Disabled\)/ ? "skipped" : "failed"
      line[$1] = result " " $2 " " $(NF - 1) " " $1 }
    END { for (number in line) print line[number] }' | sort
}

# begin_or_resume FOLDER: sets $log, which has the results of the same command if that was stopped
# and nothing has changed since. The caller removes FOLDER/unfinished at its end.
begin_or_resume() {
  log=$1/ctest.log
  if [ "$(cat "$1/unfinished" 2>/dev/null)" = "$command_line" ] &&
    [ -z "$(find "${sources[@]}" cleave docs ./*.md -newer "$1/unfinished" -print -quit 2>/dev/null)" ]; then
    echo "cleave: going on where this command was stopped; to begin anew, remove $1"
    return
  fi
  rm -rf "$1"
  mkdir -p "$1"
  touch "$log"
  echo "$command_line" >"$1/unfinished"
}

# run_chosen DIRECTORY LOG JOBS: runs the chosen tests that the log lacks. Skipped ones run again,
# because only ctest's last run has their reasons. ctest does not inherit the lock, because a process
# that a test leaves behind would keep it. The range has only number 0, which no test has. An empty one
# would mean all. If JOBS is empty, the recorded times decide how many tests run at once.
run_chosen() {
  local numbers variables=(CLEAVE_ALL_TESTS=1)
  [ -n "$3" ] || variables+=(CLEAVE_BY_TIMES=1)
  [ -z "$record" ] || variables+=("CLEAVE_TIMES_LOG=$2.times")
  # A version manager's shim would take longer than most tests.
  [ -z "$record" ] || variables+=("CLEAVE_TIMES_PYTHON=$(python3 -c 'import sys; print(sys.executable)')")
  numbers=$(cut -d ' ' -f 1 "$1/chosen" |
    grep -vxFf <(results_in "$2" | awk '$1 != "skipped" { print $4 }')) || return 0
  echo "cleave: running $(wc -l <<<"$numbers") tests"
  env "${variables[@]}" ctest --test-dir "$1" --output-on-failure --no-tests=error \
    -I "0,0,1,$(paste -sd , <<<"$numbers")" "-j${3:-$((12 * $(nproc)))}" "${ctest_options[@]}" 2>&1 9>&- |
    tee -a "$2" | show_progress
}

# Failed runs keep their data until somebody frees it, and the tests make many. So they get a state
# folder of their own, and the data of the runs that they have deleted is freed as they go on.
with_own_state() {
  local status=0 cleaner
  local -x XDG_STATE_HOME
  XDG_STATE_HOME=$(mktemp -d /var/tmp/cleave-selftest-XXXXXX)
  while sleep 60 && kill -0 $$; do
    "$build/cleave" clean --yes --older-than 15m || true
  done &>/dev/null 9>&- &
  cleaner=$!
  "$@" || status=$?
  kill "$cleaner"
  rm -rf "$XDG_STATE_HOME"
  return $status
}

# Reads the lines of results_in.
count_results() {
  awk '{ ++count[$1] }
    END { printf "%d passed, %d failed, %d skipped\n", count["passed"], count["failed"], count["skipped"] }'
}

# report_skips "REASONS": with --strict, only the reasons of harness/tools/expected_skips.txt pass.
report_skips() {
  [ -n "$1" ] || return 0
  sort <<<"$1" | uniq -c | sed 's/^/skipped: /'
  [ -n "$strict" ] || return 0
  grep -vFf harness/tools/expected_skips.txt <<<"$1" | sed 's/^/cleave: unexpected skip: /' >&2 || return 0
  exit 1
}

# report_slowest LOG: shows where CI's time goes. Tests below ten seconds do not matter for that.
report_slowest() {
  results_in "$1" | awk '$3 >= 10 { printf "slow: %4d s %s\n", $3, $2 }' | sort -k2,2nr | sed -n 1,30p
}

# run_tests DIRECTORY error|ignore OPTION…: prints the summary, and each skipped test with its
# reason. The second word: what it is when the user's choice leaves no test.
run_tests() {
  local dir=$1 status=0 skips log=$1/ctest.log
  choose_tests "$dir" "${@:3}"
  if [ ! -s "$dir/chosen" ]; then
    [ -n "$include$exclude" ] || fail "$dir has no such tests"
    [ "$2" = ignore ] || misuse "these options choose no test; those of the night need --nightly"
    return
  fi
  if [ -n "$resumable" ]; then begin_or_resume "$base/all"; else : >"$log"; fi
  if results_in "$log" | grep '^failed' >/dev/null; then status=1; fi
  with_own_state run_chosen "$dir" "$log" "$jobs" || status=$?
  # A signal that has ended only ctest leaves tests without a result.
  [ $status -lt 128 ] || fail "ctest was stopped in $dir"
  [ -z "$resumable" ] || rm "$base/all/unfinished"
  if [ -n "$record" ] && [ -e "$log.times" ]; then
    python3 -B harness/tools/test_times.py merge "$log.times" "$dir"
    rm "$log.times"
  fi
  [ -z "$strict" ] || report_slowest "$log"
  skips=$(sed -n '/: Skipped$/{N;s|.*/\([^/]*\) Skipped\n|\1 |p}' \
    "$dir/Testing/Temporary/LastTest.log" 2>/dev/null || true)
  if [ $status = 0 ]; then
    sed -n '/tests passed/,$p' "$log"
  else
    grep -vE '^ *Start |Passed|Skipped' "$log" || true
  fi
  # ctest has counted only the tests since the last stop.
  [ -z "$resumable" ] || results_in "$log" | count_results
  if [ $status != 0 ]; then
    grep -qE 'tests passed|Test +#' "$log" || fail "ctest failed in $dir"
    echo "cleave: tests failed in $dir" >&2
    exit 1
  fi
  report_skips "$skips"
}

# run_sanitized NAME SANITIZER TARGET…: runs the unit tests in a build of their own. A few random
# histories are enough to find errors of memory. tiers.txt says which tests are left out.
run_sanitized() {
  local dir=$base/$1 left_out=(unsanitized not-built) quick=OFF histories=5000
  local jobs=${jobs:-4}  # The recorded times are not those of this build.
  [ -n "$nightly" ] || quick=ON
  if [ -z "$nightly" ] || [ "$2" = thread ]; then
    histories=1000
    local -x CLEAVE_SEEDS=${CLEAVE_SEEDS:-0-9}
    left_out+=(sweep)
  fi
  if [ "$2" = thread ]; then
    local -x TSAN_OPTIONS="suppressions='$root/harness/tools/thread_suppressions.txt' ${TSAN_OPTIONS:-}"
    left_out+=(no-tsan)
  fi
  echo "cleave: unit tests with -fsanitize=$2"
  choose_compiler "$dir"
  [ -z "$compiler" ] || need "libclang-rt-$clang-dev:the sanitizers"
  make_targets "$dir" "$compiler -DCLEAVE_TESTS=ON -DCLEAVE_BENCHMARKS=OFF -DCLEAVE_OPTIMISE=nothing
    -DCLEAVE_QUICK_SANITIZE=$quick -DCLEAVE_SANITIZE=$2" "${@:3}"
  CLEAVE_ORACLE_HISTORIES=${CLEAVE_ORACLE_HISTORIES:-$histories} run_tests "$dir" ignore --without "${left_out[@]}"
}

# Prints the sources that differ from the commit $since, or include a header that does.
changed_sources() {
  local changed
  changed=$(git diff --name-only --diff-filter=d "$since" -- '*.cc' '*.h')
  [ -n "$changed" ] || return 0
  echo "$changed"
  git grep -lF "$(sed 's/.*/#include "&"/' <<<"$changed")" -- '*.cc' || true
}

# build_with_gcc TARGET…: shows that g++ also compiles these targets. With --since,
# each batch keeps only its changed sources. CMake writes the batches again whenever it configures.
build_with_gcc() {
  local dir=$base/gcc options="-DCMAKE_CXX_COMPILER=g++ -DCLEAVE_OPTIMISE=nothing" object source objects=()
  echo "cleave: building with g++"
  if [ -z "$since" ]; then
    make_targets "$dir" "$options" "$@"
    return
  fi
  make_targets "$dir" "$options" build.ninja
  changed_sources >"$dir/changed"
  while read -r object source; do
    if [[ $source = */Unity/* ]]; then
      grep -Ff "$dir/changed" "$source" >"$dir/batch" || continue
      mv "$dir/batch" "$source"
    else
      grep -qFf "$dir/changed" <<<"$source" || continue
    fi
    if [[ $object = */cleave.dir/* ]]; then
      # Ninja would first link the agent, which needs whole batches.
      (cd "$dir" && ninja -t commands -s "$object" | sh -e) 9>&- || fail "g++ refuses the sources"
    else
      objects+=("$object")
    fi
  done < <(ninja -C "$dir" -t commands "$@" | sed -nE 's/.* -o (\S+\.o) -c "?([^"]*)"?$/\1 \2/p')
  echo "cleave: ${#objects[@]} parts have changed"
  [ ${#objects[@]} = 0 ] || ninja -C "$dir" --quiet "${objects[@]}" 9>&- || fail "g++ refuses the sources"
}

selftest() {
  # The example is a program of its own, and ctest always asks for it.
  local start=$SECONDS programs threads=(cleave_{run,phases}_test cleave_history_example)
  # These read foreign input, run coroutines and make system calls, with a quarter of the object code.
  local core_tests=(cleave_{history,record,run,phases,cluster,nemesis}_test cleave_history_example)
  local tiers=(quick) level=nothing long command_line="selftest $*" resumable=''
  parse_selftest "$@"
  # shellcheck source=/dev/null
  source harness/tools/night.sh
  # The sanitizers have builds of their own, so they may run beside the other tests.
  if [ -n "$sanitizers" ] && [ -z "$nightly" ]; then lock "$base/asan"; else lock "$build"; fi
  long=$slow$all$ci$nightly
  [ -z "$long$include$sanitizers$strict" ] || test_packages+=$slow_packages
  need_build "$test_packages${strict:+$strict_packages}"
  [ -z "$nightly" ] || export CLEAVE_NIGHTLY=1
  if [ -z "$sanitizers" ] || [ -n "$nightly" ]; then
    echo "cleave: building"
    if [ -n "$slow$all$nightly" ] || [ "${CLEAVE_OPTIMISE:-}" = 1 ] || is_optimised; then level=hot; fi
    choose_compiler "$build"
    # This configures, and builds nothing yet.
    make_targets "$build" "$compiler -DCLEAVE_TESTS=ON -DCLEAVE_BENCHMARKS=OFF -DCLEAVE_OPTIMISE=$level" \
      build.ninja
    read -ra programs <<<"$(test_programs "$build")"
    build_release $level "${programs[@]}"
    echo "cleave: built after $((SECONDS - start)) s"
  fi
  if [ -n "$nightly" ] && [ -z "$include$exclude" ]; then
    run_night "$share"
  elif [ -n "$nightly" ]; then
    run_tests "$build" error
  elif [ -z "$sanitizers" ]; then
    # Without this number the tests compare all tiny histories, and many more random ones.
    [ -z "$long$include" ] || export CLEAVE_ORACLE_HISTORIES=${CLEAVE_ORACLE_HISTORIES:-10000}
    [ -n "$long$include" ] || export CLEAVE_FEW_CASES=1
    [ -z "$include$all" ] || tiers=(quick ci slow)
    [ -z "$slow" ] || tiers=(ci slow)
    [ -z "$ci" ] || tiers=(ci)
    [ -z "$all" ] || resumable=1
    run_tests "$build" error --any "${tiers[@]}"
  else
    if [ -n "$core" ]; then
      run_sanitized asan address,undefined "${core_tests[@]}"
      build_with_gcc cleave cleave-node
    else
      run_sanitized asan address,undefined tests
    fi
    # Outside of the runner threads are few: once a night will do.
    run_sanitized tsan thread "${threads[@]}"
  fi
  echo "cleave: selftest passed in $((SECONDS - start)) s"
  [ "${tiers[*]}$nightly$sanitizers" != quick ] ||
    echo "cleave: ./cleave selftest --slow runs the slow tests, which were left out"
}
