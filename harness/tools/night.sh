# shellcheck shell=bash disable=SC2154
# `selftest --nightly` and `--turn`. tiers.txt divides the night into shares. Each share leaves a line
# for each of its tests, so a night that was stopped goes on from there.

system_packages="
git:clones the checkout
mmdebstrap:makes bare systems"

# choose_turn NUMBER|DATE: sets the number of a turn of CI's rotation. Each day has the next one.
choose_turn() {
  local number=$1 turns seconds
  turns=$(awk '!/^#/ && $6 + 0 > most { most = $6 + 0 } END { print most }' harness/tools/tiers.txt)
  if [[ $1 = ????-??-?? ]] && seconds=$(date -ud "$1" +%s 2>/dev/null); then
    number=$((seconds / 86400 % turns + 1))
  fi
  seq "$turns" | grep -xF -- "$number" >/dev/null ||
    misuse "--turn needs a number from 1 to $turns, or a date like 2027-01-31"
  echo "cleave: turn $number of $turns; to repeat it: ./cleave selftest --turn $number"
  # shellcheck disable=SC2034
  turn=$number
}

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
  need "$fuzz_packages"
  make_targets "$build" "-DCLEAVE_BENCHMARKS=ON" benchmarks
  mapfile -t targets < <(fuzz_targets)
  run_fuzz_targets "$base/fuzz" 60 "${targets[@]}"
}

night_packages() {
  need "$system_packages"
  harness/package/package.sh "$build" "$base/packages"
  harness/package/try_systems.sh "$base/packages"
}

# run_share NUMBER LOG: prints "passed", "failed" or "skipped", the name, and the seconds.
run_share() {
  local task start=$SECONDS
  task=$(awk -v share="$1" '/^night_/ && $3 == share { print $1 }' harness/tools/tiers.txt)
  if [ -n "$task" ]; then
    # Only in the background does a function stop at its first error while its caller goes on.
    "$task" >"$2" 2>&1 &
    if wait $!; then echo -n passed; else echo -n failed; fi
    echo " $task $((SECONDS - start))"
    return
  fi
  choose_tests "$build" --any "share-$1"
  echo "cleave: running $(wc -l <"$build/chosen") tests" >&2
  run_chosen "$build" -j2 "${ctest_options[@]}" >"$2" || true  # The failures are in the log.
  awk '/^ *[0-9]+\/[0-9]+ +Test +#/ {
         print (/ Passed / ? "passed" : /\*Skipped / ? "skipped" : "failed"), $4, $(NF - 1)
       }' "$2" | grep . || echo "failed share-$1-ran-no-test 0"
}

# run_night [SHARE]
run_night() {
  local folder=$base/night shares share results=()
  shares=$(awk '!/^#/ && $3 + 0 > 0 { print $3 } END { print 1 }' harness/tools/tiers.txt | sort -nu)
  [ -z "$1" ] || grep -qxF -- "$1" <<<"$shares" || misuse "the shares are 1 to ${shares##*$'\n'}"
  [ ! -e "$folder/results.txt" ] || rm -r "$folder"  # That night is over.
  mkdir -p "$folder"
  for share in ${1:-$shares}; do
    results+=("$folder/$share.txt")
    if [ -z "$1" ] && [ -e "$folder/$share.txt" ]; then continue; fi
    echo "cleave: share $share; to repeat it: ./cleave selftest --nightly --share $share"
    run_share "$share" "$folder/$share.log" >"$folder/$share.part"
    mv "$folder/$share.part" "$folder/$share.txt"
  done
  [ -n "$1" ] || sort "${results[@]}" >"$folder/results.txt"
  sort "${results[@]}" | awk '{ ++count[$1] } $1 != "passed" { print $1 ": " $2 }
    END { printf "%d passed, %d failed, %d skipped\n", count["passed"], count["failed"], count["skipped"] }'
  echo "cleave: all results, and the logs with the reasons, are in $folder"
  if grep -q '^failed' "${results[@]}"; then exit 1; fi
}
