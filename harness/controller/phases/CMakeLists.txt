cleave_library(cleave_phases cleave_pch_asio GLOB *.cc audit/*.cc final/*.cc
  LINK cleave_run TEST_LINK util)
