cleave_library(cleave_verdict cleave_pch_asio GLOB *.cc guess/*.cc
  LINK cleave_checkers cleave_workloads cleave_targets cleave_nemesis cleave_own_workloads)
