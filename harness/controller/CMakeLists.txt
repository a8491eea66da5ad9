cleave_library(cleave_controller cleave_pch_asio LINK
  cleave_checkers cleave_workloads cleave_targets cleave_nemesis cleave_reports cleave_remote)
target_compile_definitions(cleave_controller PUBLIC CLEAVE_VERSION="${PROJECT_VERSION}")
