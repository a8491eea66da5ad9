# What is installed beside the programs. package.sh packs the same files.
install(DIRECTORY ${PROJECT_SOURCE_DIR}/targets DESTINATION share/cleave USE_SOURCE_PERMISSIONS
  REGEX "\\.(cc|h|md|png)$|/(CMakeLists\\.txt|packages\\.sh|node_modules|__pycache__)$" EXCLUDE)
install(DIRECTORY runners DESTINATION share/cleave PATTERN __pycache__ EXCLUDE)

# The manual keeps the layout of the sources, so that its links work.
install(FILES ${PROJECT_SOURCE_DIR}/README.md DESTINATION share/doc/cleave)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs DESTINATION share/doc/cleave)
foreach(folder harness nemesis checkers workloads targets reports)
  install(DIRECTORY ${PROJECT_SOURCE_DIR}/${folder} DESTINATION share/doc/cleave
    FILES_MATCHING REGEX "\\.(md|png)$" PATTERN node_modules EXCLUDE)
endforeach()
# The guides link to the examples, descriptions and scripts of targets.
install(DIRECTORY ${PROJECT_SOURCE_DIR}/targets DESTINATION share/doc/cleave FILES_MATCHING
  REGEX "\\.(json|py|js|sh|sql|hcl|txt)$" REGEX "/(CMakeLists\\.txt|node_modules)$" EXCLUDE)
install(FILES ${PROJECT_SOURCE_DIR}/.github/CONTRIBUTING.md DESTINATION share/doc/cleave/.github)

install(PROGRAMS completions/complete.sh DESTINATION libexec/cleave RENAME complete)
install(FILES completions/cleave.bash DESTINATION share/bash-completion/completions RENAME cleave)
install(FILES completions/cleave.zsh DESTINATION share/zsh/vendor-completions RENAME _cleave)
install(FILES completions/cleave.fish DESTINATION share/fish/vendor_completions.d)

get_property(archives GLOBAL PROPERTY CLEAVE_ARCHIVES)
list(REMOVE_DUPLICATES archives)
list(TRANSFORM archives REPLACE ".+" "\"\\0\"")
list(JOIN archives " " archives)
install(CODE "execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND
  \"${CMAKE_CURRENT_SOURCE_DIR}/finish_install.sh\" \"$<TARGET_FILE:cleave>\"
  \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}\" \"${CADICAL}\" \"${CLI11_HEADERS}/CLI/CLI.hpp\"
  \"${Boost_INCLUDE_DIRS}/boost/version.hpp\" \"${nlohmann_json_CONFIG}\" ${archives})")

if(CLEAVE_TESTS AND NOT CLEAVE_SANITIZE)
  add_test(NAME cleave_package:PackagesEndToEnd
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package_test.sh ${PROJECT_BINARY_DIR})
  add_test(NAME cleave_package:RunnersEndToEnd
    COMMAND ${TEST_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/runners_test.py ${PROJECT_BINARY_DIR})
  set_tests_properties(cleave_package:RunnersEndToEnd PROPERTIES TIMEOUT 600
    SKIP_REGULAR_EXPRESSION "\\[  SKIPPED \\]")
  add_test(NAME cleave_package:InRootLeavesTheKernelAlone
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/in_root_test.sh)
  set_tests_properties(cleave_package:InRootLeavesTheKernelAlone PROPERTIES SKIP_RETURN_CODE 77)
  set_tests_properties(cleave_package:PackagesEndToEnd PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77)
endif()
