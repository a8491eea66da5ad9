add_subdirectory(types)
cleave_library(cleave_workloads cleave_pch_asio GLOB *.cc sql/*.cc LINK cleave_run cleave_types)
