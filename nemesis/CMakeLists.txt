cleave_library(cleave_nemesis cleave_pch_asio GLOB *.cc clients/*.cc command/*.cc
  LINK cleave_run TEST_LINK cleave_cluster_test_main)
