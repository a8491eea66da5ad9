add_subdirectory(gallery)
# What the command `demo` needs of this folder.
set(demo demo.cc guards.cc help_markdown.cc request/parse_request.cc target_arguments.cc
  target_help.cc test_arguments.cc result/json_output.cc usage/help_format.cc
  usage/jepsen_words.cc usage/parse_errors.cc)
cleave_library(cleave_cli_demo cleave_pch_cli GLOB ${demo} LINK cleave_controller)
cleave_library(cleave_cli cleave_pch_cli TEST_PCH cleave_pch_asio_test EXCLUDE main.cc ${demo}
  GLOB *.cc actions/*.cc check/*.cc connect/*.cc described/*.cc pinned/*.cc points/*.cc request/*.cc
    requests/*.cc result/*.cc sql/*.cc suites/*.cc usage/*.cc whole_runs/*.cc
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
  # cleave_python_test(NAME SCRIPT ARGUMENT…): the script gets the program before these arguments.
  function(cleave_python_test name script)
    add_test(NAME cleave_cli:${name}
      COMMAND ${SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} $<TARGET_FILE:cleave>
              ${ARGN})
    set_tests_properties(cleave_cli:${name} PROPERTIES SKIP_REGULAR_EXPRESSION "\\[  SKIPPED \\]"
      ENVIRONMENT PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR})
  endfunction()
  cleave_python_test(SchemasEndToEnd schemas_test.py)
  cleave_python_test(SchemaValuesEndToEnd schemas/values_test.py)
  cleave_python_test(GuessesEndToEnd guesses/guesses_test.py)
  cleave_python_test(CheckOptionsEndToEnd guesses/options_test.py)
  foreach(part Audit MariadbAudit RedisAudit)
    cleave_python_test(${part}EndToEnd audit/audit_test.py ${part})
  endforeach()
  cleave_python_test(ZookeeperAuditEndToEnd audit/zookeeper_test.py)
  cleave_python_test(SabotageEndToEnd sabotage/sabotage_test.py)
  cleave_python_test(SceneEndToEnd scene/scene_test.py ${CMAKE_CXX_COMPILER})
  foreach(part Checks Runs Postgres)
    cleave_python_test(OwnWorkload${part}EndToEnd own_workload/own_workload_test.py ${part})
  endforeach()
  cleave_python_test(AuditScratchEndToEnd audit/scratch_test.py)
  cleave_python_test(DumpsEndToEnd audit/dumps_test.py)
  cleave_python_test(JsonResultEndToEnd result/result_test.py)
  cleave_python_test(CommandLineEndToEnd usage/command_line_test.py)
  foreach(store Redis Postgres Mariadb)
    cleave_python_test(UsersServersEndToEnd.${store} connect/servers_test.py ${store})
  endforeach()
  foreach(language Python PythonWithoutFreeze JavaScript Go Rust)
    cleave_python_test(LanguagesEndToEnd.${language} languages/languages_test.py ${language})
  endforeach()
  foreach(part Descriptions Servers Settings Restarts)
    cleave_python_test(Described${part}EndToEnd described/described_test.py ${part})
  endforeach()
  foreach(part Leaders Processes)
    cleave_python_test(Described${part}EndToEnd described/young_store_test.py ${part})
  endforeach()
  foreach(part Members Replays Crashes)
    cleave_python_test(Young${part}EndToEnd described/members_test.py ${part})
  endforeach()
  cleave_python_test(HashicorpRaftEndToEnd described/young_store_test.py HashicorpRaft)
  foreach(part Requests RedisRequests LongShrinks)
    cleave_python_test(${part}EndToEnd requests/requests_test.py ${part})
  endforeach()
  cleave_python_test(StoresRequestsEndToEnd requests/stores_test.py OneStore)
  cleave_python_test(AllStoresRequestsEndToEnd requests/stores_test.py AllStores)
  add_subdirectory(guides)
  add_subdirectory(../tools/measure measure)
  # Each header that was released is still found. They are only preprocessed.
  list(TRANSFORM FUSE_INCLUDE_DIRS PREPEND -I OUTPUT_VARIABLE fuse_folders)
  add_test(NAME cleave_cli:Released.EveryHeaderCanBeIncluded
    COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -w -M -MF /dev/null
            -I${PROJECT_SOURCE_DIR} -I${PROJECT_BINARY_DIR}/moved ${fuse_folders}
            -x c++ ${CMAKE_CURRENT_SOURCE_DIR}/pinned/headers.txt)
endif()
