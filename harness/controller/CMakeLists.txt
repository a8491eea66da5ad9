cleave_library(cleave_controller cleave_pch_asio
  GLOB *.cc build/*.cc conformance/*.cc doctor/*.cc parts/*.cc plan/*.cc results/*.cc running/*.cc
    scene/*.cc screen/*.cc script/*.cc
  LINK cleave_verdict cleave_reports cleave_remote cleave_suite)
