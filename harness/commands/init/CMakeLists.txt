cleave_library(cleave_init cleave_pch_asio GLOB *.cc learn/*.cc stack/*.cc watch/*.cc
  LINK cleave_doctor)
