cleave_library(cleave_project cleave_pch_asio GLOB *.cc build/*.cc script/*.cc LINK cleave_plan)
