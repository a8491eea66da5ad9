cleave_library(cleave_controller cleave_pch_asio GLOB *.cc own_workload/*.cc screen/*.cc LINK
  cleave_checkers cleave_workloads cleave_targets cleave_nemesis cleave_reports cleave_remote)
