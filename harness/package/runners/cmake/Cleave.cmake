# cleave_add_test(NAME name [BINARY target] COMMAND test|explore|check ARGUMENT…)
#
# Adds a test that passes if Cleave's verdict is valid. If this machine cannot run it, it is
# skipped, and fails in CI.
# BINARY is the executable that "start" in the target file names. Relative paths begin at the folder
# of the calling CMakeLists.txt.
#
# These variables, of CMake or of the environment, are read when the build is configured:
# CLEAVE_PROGRAM names the program, and CLEAVE_STORE the folder for the runs.
foreach(_cleave_variable CLEAVE_PROGRAM CLEAVE_STORE)
  if(NOT ${_cleave_variable} AND NOT "$ENV{${_cleave_variable}}" STREQUAL "")
    set(${_cleave_variable} "$ENV{${_cleave_variable}}" CACHE STRING "See Cleave.cmake" FORCE)
  endif()
endforeach()
find_program(CLEAVE_PROGRAM cleave)

function(cleave_add_test)
  cmake_parse_arguments(PARSE_ARGV 0 ARG "" "NAME;BINARY" COMMAND)
  # Not list(POP_FRONT), which would split the arguments that have a semicolon.
  string(REGEX MATCH "^[^;]*" command "${ARG_COMMAND}")
  string(LENGTH "${command}" length)
  string(SUBSTRING "${ARG_COMMAND}" ${length} -1 arguments)
  if(NOT ARG_NAME OR ARG_UNPARSED_ARGUMENTS OR NOT command MATCHES "^(test|explore|check)$")
    message(FATAL_ERROR "cleave_add_test needs NAME, and COMMAND with test, explore or check")
  endif()
  # Each test has a folder of its own, so that parallel tests do not collide.
  file(RELATIVE_PATH folder "${CMAKE_BINARY_DIR}" "${CMAKE_CURRENT_BINARY_DIR}/${ARG_NAME}")
  if(NOT CLEAVE_STORE)
    set(CLEAVE_STORE "${CMAKE_BINARY_DIR}/cleave-runs")
  endif()
  if(command STREQUAL "check")
    set(options --directory "${CLEAVE_STORE}/${folder}")
  else()
    set(options --store "${CLEAVE_STORE}/${folder}")
  endif()
  if(ARG_BINARY)
    list(APPEND options --bin "$<TARGET_FILE:${ARG_BINARY}>")
  endif()
  # A test is skipped only if its output begins with this line, so the environment of ctest decides.
  # Jenkins and TeamCity set BUILD_NUMBER, and Azure Pipelines TF_BUILD.
  set(may_skip "Outside CI, this test may be skipped")
  set(signs "printf '%s\\n' \"$CI\" \"$BUILD_NUMBER\" \"$TF_BUILD\"")
  set(begin "${signs} | grep -qvxE '0?|false' || echo '${may_skip}'")
  if(CLEAVE_PROGRAM)
    add_test(NAME "${ARG_NAME}" WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}"
      COMMAND sh -c "${begin} && exec \"$@\"" sh
              "${CLEAVE_PROGRAM}" ${command} --json ${options} ${arguments})
    set(skip "^${may_skip}.*{\"version\":[0-9]+,\"status\":\"unsupported\"")
  else()
    add_test(NAME "${ARG_NAME}" COMMAND sh -c "${begin} && echo cleave is not in PATH && false")
    set(skip "^${may_skip}")
  endif()
  set_tests_properties("${ARG_NAME}" PROPERTIES SKIP_REGULAR_EXPRESSION "${skip}")
endfunction()
