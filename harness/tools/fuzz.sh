# shellcheck shell=bash disable=SC2154
# ./cleave fuzz [SECONDS] [TARGET…]: builds and runs the fuzz targets.

fuzz_packages="
clang-22:libFuzzer is a part of it
libclang-rt-22-dev:libFuzzer and the sanitizers to link against"

# Their names: FOLDER/fuzz/NAME_fuzz.cc is NAME.
fuzz_targets() {
  find harness checkers -path '*/fuzz/*_fuzz.cc' | sed 's|.*/||; s|_fuzz.cc$||' | sort
}

# fuzz_target DIRECTORY SECONDS NAME: one line of what it did, and status 1 for a finding.
fuzz_target() {
  local dir=$1 seconds=$2 name=$3 source binary log status=0 input
  local words='\1 executions, \4 a second; \2 edges covered by a corpus of \3'
  source=$(find harness checkers -path "*/fuzz/${name}_fuzz.cc")
  binary=$dir/${source%%/fuzz/*}/${name}_fuzz log=$dir/$name.log
  mkdir -p "$dir/corpus/$name"
  # Entropic scheduling takes half of the time that short executions have.
  "$binary" -seed="${fuzz_seed:-0}" -max_total_time="$seconds" -timeout=20 -rss_limit_mb=2048 -max_len=4096 -entropic=0 \
    -print_funcs=0 -artifact_prefix="$dir/$name-" \
    "$dir/corpus/$name" "${source%/*}/seeds/$name" >"$log" 2>&1 || status=$?
  if [ $status = 0 ]; then
    sed -nE "s/^#([0-9]+)\tDONE +cov: ([0-9]+) .*corp: ([0-9]+).* exec.s: ([0-9]+) .*/$words/p" \
      "$log" | sed "s/^/$name: ok, /" | grep .
    return
  fi
  input=$(sed -n 's/.*Test unit written to //p' "$log" | tail -n 1)
  { grep -hE 'CHECK\(|^SUMMARY|^==.*ERROR' "$log" || tail -n 5 "$log"; } | cut -c 1-300
  echo "$name: FOUND: ${input:-status $status}; all of it is in $log; to repeat: $binary $input"
  return 1
}

# run_fuzz_targets DIRECTORY SECONDS NAME…: builds them and runs them, two at a time.
run_fuzz_targets() {
  local dir=$1 seconds=$2 status=0
  shift 2
  [ $# -gt 0 ] || return 0
  echo "cleave: fuzz targets, $seconds s each"
  make_targets "$dir" "-DCLEAVE_FUZZ=ON -DCMAKE_CXX_COMPILER=clang++-22" "${@/%/_fuzz}"
  export -f fuzz_target
  printf '%s\n' "$@" | xargs -P 2 -I NAME bash -c 'set -o pipefail; fuzz_target "$@"' - \
    "$dir" "$seconds" NAME 9>&- || status=$?
  [ $status = 0 ] && return
  echo "cleave: a fuzz target found something" >&2
  exit 1
}

fuzz() {
  local seconds=60 name known targets=()
  known=$(fuzz_targets)
  if [[ ${1:-} =~ ^[1-9][0-9]*$ ]]; then
    seconds=$1
    shift
  fi
  for name; do
    grep -qxF -- "$name" <<<"$known" ||
      misuse "there is no fuzz target '$name': ${known//$'\n'/, }; see: ./cleave fuzz --help"
    targets+=("$name")
  done
  [ $# -gt 0 ] || mapfile -t targets <<<"$known"
  lock "$base/fuzz"
  need_build "$fuzz_packages"
  run_fuzz_targets "$base/fuzz" "$seconds" "${targets[@]}"
}
