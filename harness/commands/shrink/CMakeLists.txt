# The test of requests/ is a part of cleave_cli_test, so that it keeps its name.
cleave_library(cleave_shrink cleave_pch_asio GLOB *.cc requests/*.cc sql/*.cc
  EXCLUDE requests/request_case_test.cc LINK cleave_controller cleave_suite)
