add_subdirectory(gallery)
cleave_library(cleave_cli cleave_pch_cli TEST_PCH cleave_pch_asio_test EXCLUDE main.cc
  GLOB *.cc actions/*.cc connect/*.cc described/*.cc pinned/*.cc points/*.cc request/*.cc
    sql/*.cc
  LINK cleave_controller cleave_explore cleave_gallery cleave_shrink)
add_executable(cleave main.cc)
cleave_use_pch(cleave cleave_pch_cli)
target_link_libraries(cleave PRIVATE cleave_cli)
set_target_properties(cleave PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
add_dependencies(cleave cleave-agent)
install(TARGETS cleave RUNTIME DESTINATION bin)
if(TARGET cleave_cli_test)
  # These run the program itself, and the embedded store with it.
  target_compile_definitions(cleave_cli_test PRIVATE CLEAVE_PROGRAM="$<TARGET_FILE:cleave>")
  add_dependencies(cleave_cli_test cleave cleave-node)
endif()
if(CLEAVE_TESTS)
  # The system's Python comes first, because its packages have jsonschema.
  find_program(SYSTEM_PYTHON python3 HINTS /usr/bin)
  add_test(NAME cleave_cli:SchemasEndToEnd
    COMMAND ${SYSTEM_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/schemas_test.py $<TARGET_FILE:cleave>)
  add_test(NAME cleave_cli:SchemaValuesEndToEnd
    COMMAND ${SYSTEM_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/schemas/values_test.py
            $<TARGET_FILE:cleave>)
  add_test(NAME cleave_cli:GuessesEndToEnd
    COMMAND ${SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/guesses/guesses_test.py
            $<TARGET_FILE:cleave>)
  foreach(part Checks Runs Postgres)
    add_test(NAME cleave_cli:OwnWorkload${part}EndToEnd
      COMMAND ${SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/own_workload/own_workload_test.py
              $<TARGET_FILE:cleave> ${part})
  endforeach()
  set_tests_properties(cleave_cli:OwnWorkloadPostgresEndToEnd PROPERTIES LABELS real-server)
  add_subdirectory(guides)
  # Each header that was released is still found. They are only preprocessed.
  list(TRANSFORM FUSE_INCLUDE_DIRS PREPEND -I OUTPUT_VARIABLE fuse_folders)
  add_test(NAME cleave_cli:Released.EveryHeaderCanBeIncluded
    COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -w -M -MF /dev/null
            -I${PROJECT_SOURCE_DIR} -I${PROJECT_BINARY_DIR}/moved ${fuse_folders}
            -x c++ ${CMAKE_CURRENT_SOURCE_DIR}/pinned/headers.txt)
endif()
