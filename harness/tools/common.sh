# shellcheck shell=bash disable=SC2034,SC2154
# What several commands for developers need. The launcher reads this file before the command's own.

# Packages and benchmarks optimise all of the program, and $build only its hot paths.
optimised=$base/optimised

# Package and why it is needed.
package_packages="
dpkg-dev:finds what the .deb depends on
patchelf:makes the tarball relocatable"
test_packages="
libgtest-dev:tests
libgmock-dev:tests
libbenchmark-dev:benchmarks, whose helpers a test includes
openssl:certificates for the tests
etcd-server:a real store in the tests
etcd-client:sets its passwords
redis-server:a real store in the tests
redis-sentinel:what watches over it
postgresql-VERSION:a real database in the tests
pgbouncer:a real pooler in the tests
mariadb-server:a real database in the tests
rsync:copies between the nodes of Galera
openvswitch-common:a clustered database in the tests
curl:probes stores that a file describes
python3:clients of stores that a file describes
python3-jsonschema:tests the JSON Schemas
python3-psycopg2:the client of a workload in the tests
nodejs:the official client of Table Store
npm:installs it
git:the test of the rotation
procps:tests look for processes that were left
$package_packages"
# Ubuntu has Chromium only as a snap.
grep -qsx ID=ubuntu /etc/os-release || test_packages+="
chromium:the report's test in a browser"
