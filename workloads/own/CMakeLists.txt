# A user's file brings its own check and its own client, so this library knows both kinds.
cleave_library(cleave_own_workloads cleave_pch_asio GLOB *.cc api/*.cc commands/*.cc
  LINK cleave_checkers cleave_targets)
