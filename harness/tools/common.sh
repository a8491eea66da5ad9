# shellcheck shell=bash disable=SC2034,SC2154
# What several commands for developers need. The launcher reads this file before the command's own.

# Packages and benchmarks optimise all of the program, and $build only its hot paths.
optimised=$base/optimised

# Package and why it is needed.
package_packages="
dpkg-dev:finds what the .deb depends on
patchelf:makes the tarball relocatable"
bench_packages="
libbenchmark-dev:benchmarks"
test_packages="
libgtest-dev:tests
libgmock-dev:tests
openssl:certificates for the tests
etcd-server:a real store in the tests
etcd-client:sets its passwords
curl:probes stores that a file describes
python3:clients of stores that a file describes
python3-jsonschema:tests the JSON Schemas
git:tells the project's files from yours
iproute2:a test adds an address in its own namespace
procps:tests look for processes that were left"
