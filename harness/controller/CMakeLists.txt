cleave_library(cleave_controller cleave_pch_asio
  GLOB *.cc build/*.cc conformance/*.cc doctor/*.cc guess/*.cc judge/*.cc parts/*.cc
    plan/*.cc running/*.cc scene/*.cc screen/*.cc script/*.cc
  LINK
  cleave_checkers cleave_workloads cleave_targets cleave_nemesis cleave_reports cleave_remote
  cleave_own_workloads cleave_suite)
