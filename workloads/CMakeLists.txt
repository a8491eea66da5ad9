add_subdirectory(types)
add_subdirectory(own)
cleave_library(cleave_workloads cleave_pch_asio GLOB *.cc sql/*.cc LINK cleave_run cleave_types)
