cleave_library(cleave_init cleave_pch_asio GLOB *.cc learn/*.cc watch/*.cc LINK cleave_doctor)
