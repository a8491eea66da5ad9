# shellcheck shell=bash disable=SC2154
# ./cleave bench [OPTION…]: builds and runs the benchmarks.

bench() {
  local option binary
  for option; do
    [[ $option = --benchmark_* ]] || misuse "bench does not know '$option'; see: ./cleave bench --help"
  done
  lock "$optimised"
  need_build "$test_packages$bench_packages"
  choose_compiler "$optimised"
  make_targets "$optimised" "$compiler -DCLEAVE_TESTS=ON -DCLEAVE_BENCHMARKS=ON" benchmarks
  for binary in "$optimised"/{*,*/*,*/*/*}/*_bench; do
    [ -x "$binary" ] || continue
    echo "== ${binary##*/}"
    "$binary" "$@" 9>&-
  done
}
