add_subdirectory(gallery)
# What the command `demo` needs of this folder.
set(demo demo.cc guards.cc help_markdown.cc request/parse_request.cc target_arguments.cc
  target_help.cc test_arguments.cc result/json_output.cc usage/help_format.cc
  usage/jepsen_words.cc usage/parse_errors.cc)
cleave_library(cleave_cli_demo cleave_pch_cli GLOB ${demo} LINK cleave_controller)
cleave_library(cleave_cli cleave_pch_cli TEST_PCH cleave_pch_asio_test EXCLUDE main.cc ${demo}
  GLOB *.cc actions/*.cc connect/*.cc described/*.cc pinned/*.cc points/*.cc request/*.cc
    requests/*.cc result/*.cc sql/*.cc usage/*.cc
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
  foreach(part Audit RedisAudit)
    add_test(NAME cleave_cli:${part}EndToEnd
      COMMAND ${SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/audit/audit_test.py
              $<TARGET_FILE:cleave> ${part})
  endforeach()
  set_tests_properties(cleave_cli:RedisAuditEndToEnd PROPERTIES LABELS real-server)
  add_test(NAME cleave_cli:SceneEndToEnd
    COMMAND ${SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/scene/scene_test.py
            $<TARGET_FILE:cleave> ${CMAKE_CXX_COMPILER})
  set_tests_properties(cleave_cli:SceneEndToEnd
    PROPERTIES SKIP_REGULAR_EXPRESSION "\\[  SKIPPED \\]")
  foreach(part Checks Runs Postgres)
    add_test(NAME cleave_cli:OwnWorkload${part}EndToEnd
      COMMAND ${SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/own_workload/own_workload_test.py
              $<TARGET_FILE:cleave> ${part})
  endforeach()
  set_tests_properties(cleave_cli:OwnWorkloadPostgresEndToEnd PROPERTIES LABELS real-server)
  add_test(NAME cleave_cli:JsonResultEndToEnd
    COMMAND ${SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/result/result_test.py
            $<TARGET_FILE:cleave>)
  add_test(NAME cleave_cli:CommandLineEndToEnd
    COMMAND ${SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/usage/command_line_test.py
            $<TARGET_FILE:cleave>)
  set(may_skip cleave_cli:JsonResultEndToEnd cleave_cli:CommandLineEndToEnd)
  foreach(language Python JavaScript Go Rust)
    add_test(NAME cleave_cli:LanguagesEndToEnd.${language}
      COMMAND ${SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/languages/languages_test.py
              $<TARGET_FILE:cleave> ${language})
    list(APPEND may_skip cleave_cli:LanguagesEndToEnd.${language})
  endforeach()
  set_tests_properties(${may_skip} PROPERTIES TIMEOUT 600
    SKIP_REGULAR_EXPRESSION "\\[  SKIPPED \\]")
  foreach(part Descriptions Servers Settings Restarts)
    add_test(NAME cleave_cli:Described${part}EndToEnd
      COMMAND ${SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/described/described_test.py
              $<TARGET_FILE:cleave> ${part})
  endforeach()
  set_tests_properties(cleave_cli:DescribedServersEndToEnd PROPERTIES LABELS real-server)
  foreach(part Requests RedisRequests)
    add_test(NAME cleave_cli:${part}EndToEnd
      COMMAND ${SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/requests/requests_test.py
              $<TARGET_FILE:cleave> ${part})
  endforeach()
  set_tests_properties(cleave_cli:RedisRequestsEndToEnd PROPERTIES LABELS real-server)
  add_test(NAME cleave_cli:StoresRequestsEndToEnd
    COMMAND ${SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/requests/stores_test.py
            $<TARGET_FILE:cleave>)
  set_tests_properties(cleave_cli:StoresRequestsEndToEnd PROPERTIES LABELS real-server)
  add_subdirectory(guides)
  # Each header that was released is still found. They are only preprocessed.
  list(TRANSFORM FUSE_INCLUDE_DIRS PREPEND -I OUTPUT_VARIABLE fuse_folders)
  add_test(NAME cleave_cli:Released.EveryHeaderCanBeIncluded
    COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -w -M -MF /dev/null
            -I${PROJECT_SOURCE_DIR} -I${PROJECT_BINARY_DIR}/moved ${fuse_folders}
            -x c++ ${CMAKE_CURRENT_SOURCE_DIR}/pinned/headers.txt)
endif()
