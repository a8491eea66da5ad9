cleave_library(cleave_record cleave_pch_asio GLOB *.cc findings/*.cc logins/*.cc request/*.cc
  LINK cleave_types)
