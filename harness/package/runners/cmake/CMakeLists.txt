# An example: one test passes, one fails, and one is skipped.
cmake_minimum_required(VERSION 4.4)
project(kv C)
enable_testing()
include(Cleave.cmake)

add_executable(kv-server ../kv/server.c)

cleave_add_test(NAME is_linearizable BINARY kv-server
  COMMAND test ../kv/kv.json --nemesis none --ops 200 --concurrency 2)
# This fails, because kv keeps nothing on disk.
cleave_add_test(NAME survives_kills BINARY kv-server
  COMMAND test ../kv/kv.json --nemesis kill --nemesis-interval 500ms --concurrency 2)
# This is skipped until somebody runs `cleave install etcd --release 3.4.16`.
cleave_add_test(NAME an_old_etcd_for_comparison
  COMMAND test etcd --release 3.4.16 --time-limit 10s)
