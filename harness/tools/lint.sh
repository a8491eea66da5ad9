# shellcheck shell=bash disable=SC2154
# ./cleave lint [PATH…]: runs the linters.

lint_packages="
git:tells which files are new
clang-format-19:checks the format of C++
shellcheck:lints shell scripts
flake8:lints Python
mypy:checks its types
nodejs:runs ESLint
npm:installs it"

lint() {
  local tidy=clang-tidy-22  # it is twice as fast, but some systems lack it
  "$packages" offered $tidy 2>/dev/null || tidy=clang-tidy-19
  need_build "$test_packages$bench_packages$lint_packages
$tidy:lints C++"
  make_targets "$base/lint" "-DCLEAVE_UNITY=OFF" cleave_generated
  python3 harness/tools/lint/lint.py "$base/lint" "$@" || exit 1
}
