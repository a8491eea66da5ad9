cleave_library(cleave_cli cleave_pch_cli TEST_PCH cleave_pch_asio_test EXCLUDE main.cc
  GLOB *.cc check/*.cc request/*.cc result/*.cc sql/*.cc suites/*.cc usage/*.cc
    ../../tests/*_test.cc ../../tests/*/*_test.cc ../shrink/requests/*_test.cc
  LINK cleave_controller cleave_explore cleave_init cleave_shrink)
add_executable(cleave main.cc)
cleave_use_pch(cleave cleave_pch_cli)
target_link_libraries(cleave PRIVATE cleave_cli)
set_target_properties(cleave PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
add_dependencies(cleave cleave-agent)
cleave_link_first(cleave history types checkers reports record run phases node_tasks cluster disk
  states directory suite suite_results suite_reports)
install(TARGETS cleave RUNTIME DESTINATION bin)

if(TARGET cleave_cli_test)
  # These run the program itself, and the embedded store with it.
  target_compile_definitions(cleave_cli_test PRIVATE CLEAVE_PROGRAM="$<TARGET_FILE:cleave>")
  add_dependencies(cleave_cli_test cleave cleave-node)
endif()
