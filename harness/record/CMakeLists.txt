cleave_library(cleave_record cleave_pch_asio GLOB *.cc logins/*.cc request/*.cc LINK cleave_types)
