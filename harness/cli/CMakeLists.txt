add_subdirectory(gallery)
# What the command `demo` needs of this folder.
set(demo demo.cc guards.cc help_markdown.cc request/parse_request.cc target_arguments.cc
  target_help.cc test_arguments.cc result/json_output.cc usage/help_format.cc
  usage/jepsen_words.cc usage/parse_errors.cc)
cleave_library(cleave_cli_demo cleave_pch_cli GLOB ${demo} LINK cleave_controller)
cleave_library(cleave_cli cleave_pch_cli TEST_PCH cleave_pch_asio_test EXCLUDE main.cc ${demo}
  GLOB *.cc check/*.cc request/*.cc result/*.cc sql/*.cc suites/*.cc usage/*.cc
    ../tests/*_test.cc ../tests/*/*_test.cc ../shrink/requests/*_test.cc
  LINK cleave_cli_demo cleave_explore cleave_gallery cleave_shrink)
add_executable(cleave main.cc)
cleave_use_pch(cleave cleave_pch_cli)
target_link_libraries(cleave PRIVATE cleave_cli)
set_target_properties(cleave PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
add_dependencies(cleave cleave-agent)
cleave_link_first(cleave history types checkers reports run node_tasks cluster disk)
install(TARGETS cleave RUNTIME DESTINATION bin)

# The first `./cleave demo` builds only this program, without optimisation. It has no other command,
# so it never checks a user's history.
add_executable(cleave-demo EXCLUDE_FROM_ALL main.cc)
cleave_use_pch(cleave-demo cleave_pch_cli)
target_compile_definitions(cleave-demo PRIVATE CLEAVE_ONLY_DEMO)
target_link_libraries(cleave-demo PRIVATE cleave_cli_demo)
set_target_properties(cleave-demo PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
add_dependencies(cleave-demo cleave-node)

if(TARGET cleave_cli_test)
  # These run the program itself, and the embedded store with it.
  target_compile_definitions(cleave_cli_test PRIVATE CLEAVE_PROGRAM="$<TARGET_FILE:cleave>")
  add_dependencies(cleave_cli_test cleave cleave-demo cleave-node)
endif()
