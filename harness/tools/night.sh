# shellcheck shell=bash disable=SC2154
# `selftest --nightly`: all tests with more cases, then the hunts, and then the tasks below. A night
# that was stopped goes on from there.

# For --share, the tests are dealt into so many parts, and each task is a further one.
shares_of_tests=17
night_tasks=(night_sanitizers night_fuzzers night_packages)

system_packages="
git:clones the checkout
mmdebstrap:makes bare systems"

night_sanitizers() {
  unset CLEAVE_NIGHTLY  # With so many cases, instrumented tests run out of time.
  run_sanitized asan address,undefined tests
  run_sanitized tsan thread tests
  build_with_gcc tests
}

night_fuzzers() {
  local targets
  # shellcheck source=/dev/null
  source harness/tools/fuzz.sh
  need "$fuzz_packages$bench_packages"
  make_targets "$build" "-DCLEAVE_BENCHMARKS=ON" benchmarks
  mapfile -t targets < <(fuzz_targets)
  run_fuzz_targets "$base/fuzz" 60 "${targets[@]}"
}

night_packages() {
  need "$system_packages"
  harness/package/package.sh "$build" "$base/packages"
  harness/package/try_systems.sh "$base/packages"
}

# run_night_tests SHARE JOBS TIER…: failures do not end the night, because they are in the log.
run_night_tests() {
  local status=0
  choose_tests "$build" --any "${@:3}"
  [ -z "$1" ] || sed -i -n "$1~${shares_of_tests}p" "$build/chosen"
  run_chosen "$build" "$log" "$2" || status=$?
  [ $status -lt 128 ] || fail "ctest was stopped in $build"
  [ $status = 0 ] || results_in "$log" | grep '^failed' >/dev/null || fail "ctest failed; see $log"
}

# run_task NAME FOLDER: adds a line like those of results_in to FOLDER/tasks.txt, unless it has one.
run_task() {
  local start=$SECONDS result=passed
  ! grep -qw "$1" "$2/tasks.txt" || return 0
  echo "cleave: $1"
  # Only in the background does a function stop at its first error while its caller goes on.
  "$1" >"$2/$1.log" 2>&1 &
  wait $! || result=failed
  echo "$result $1 $((SECONDS - start))" >>"$2/tasks.txt"
}

# run_night [SHARE]
run_night() {
  local folder=$base/night shares=$((shares_of_tests + ${#night_tasks[@]})) task log
  local share=$shares_of_tests
  [ -z "$1" ] || seq $shares | grep -xF -- "$1" >/dev/null || misuse "the shares are 1 to $shares"
  # Shares may run one after the other, and must not delete each other's logs.
  [ -z "$1" ] || folder+=-$1
  begin_or_resume "$folder"
  touch "$folder/tasks.txt"
  if ((${1:-1} <= shares_of_tests)); then
    run_night_tests "$1" "$jobs" quick ci slow
    # The hunts' rates were measured on a machine that had some room.
    run_night_tests "$1" "${jobs:-2}" night
  fi
  for task in "${night_tasks[@]}"; do
    share=$((share + 1))
    [ "${1:-$share}" != $share ] || run_task "$task" "$folder"
  done
  results_in "$log" | cut -d ' ' -f 1-3 | sort - "$folder/tasks.txt" >"$folder/results.txt"
  rm "$folder/unfinished"
  awk '$1 != "passed" { print $1 ": " $2 }' "$folder/results.txt"
  count_results <"$folder/results.txt"
  echo "cleave: all results, and the logs with the reasons, are in $folder"
  if grep -q '^failed' "$folder/results.txt"; then exit 1; fi
}
