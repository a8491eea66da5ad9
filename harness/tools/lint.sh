# shellcheck shell=bash disable=SC2154
# ./cleave lint [PATH…]: runs the linters.

lint_packages="
git:tells which files are new
clang-tidy-22:lints C++
clang-format-22:checks its format
shellcheck:lints shell scripts
flake8:lints Python
mypy:checks its types
nodejs:runs ESLint
npm:installs it"

lint() {
  need_build "$test_packages$bench_packages$lint_packages"
  make_targets "$base/lint" "-DCLEAVE_UNITY=OFF" cleave_generated
  python3 harness/tools/lint/lint.py "$base/lint" "$@" || exit 1
}
