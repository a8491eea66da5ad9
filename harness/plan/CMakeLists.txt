cleave_library(cleave_plan cleave_pch_asio GLOB *.cc running/*.cc
  LINK cleave_workloads cleave_own_workloads cleave_nemesis cleave_reports cleave_remote)
