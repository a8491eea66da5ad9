add_subdirectory(directory)
add_subdirectory(own_command)
add_subdirectory(phases)
cleave_library(cleave_controller cleave_pch_asio
  GLOB *.cc assertions/*.cc conformance/*.cc driver/*.cc parts/*.cc results/*.cc scene/*.cc
  LINK cleave_directory cleave_phases cleave_project cleave_screen)
