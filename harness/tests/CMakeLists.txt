# The C++ tests here are a part of cleave_cli_test: see ../cli/CMakeLists.txt.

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
foreach(part Leaders Probes Gaps Processes)
  cleave_python_test(Described${part}EndToEnd described/young_store_test.py ${part})
endforeach()
foreach(part Members MemberVerdicts Replays Crashes)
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
