# shellcheck shell=bash disable=SC2154
# ./cleave package: makes a .deb, a tarball, and the agent's image for Kubernetes.

package() {
  local options=
  [ $# = 0 ] || misuse "package takes no arguments; see: ./cleave package --help"
  command -v dpkg-query >/dev/null ||
    fail "packages take their licence texts from dpkg; without it, use: cmake --install $build"
  lock "$optimised"
  need_build "$package_packages"
  choose_compiler "$optimised"
  echo "cleave: building for the packages (once, about ten minutes on two cores)" >&2
  [ -e "$optimised/CMakeCache.txt" ] || options="$compiler $without_tests"
  make_targets "$optimised" "$options" cleave cleave-node
  harness/package/package.sh "$optimised" "$base/packages" 9>&- || fail "the packages could not be made"
}
