# ctest reads this file before the tests. It hides those that tiers.txt does not call quick, which
# take hours, unless CLEAVE_ALL_TESTS is set. It also gives the tests with JVMs their lock, and
# schedules the tests by their recorded times.
if(DEFINED ENV{CLEAVE_FEW_CASES} OR NOT DEFINED ENV{CLEAVE_ALL_TESTS})
  if(NOT DEFINED ENV{CLEAVE_ORACLE_HISTORIES})
    set(ENV{CLEAVE_ORACLE_HISTORIES} 500)
  endif()
endif()

# read_rows(LABELS): sets two lists, with each pattern of these rows and its label.
macro(read_rows wanted)
  file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/tiers.txt rows REGEX "^(${wanted}) ")
  set(labels "")
  set(patterns "")
  foreach(row IN LISTS rows)
    string(REGEX MATCHALL "[^ ]+" words "${row}")
    list(POP_FRONT words label)
    list(APPEND patterns ${words})
    list(TRANSFORM words REPLACE ".+" ${label})
    list(APPEND labels ${words})
  endforeach()
endmacro()

if(DEFINED ENV{CLEAVE_ALL_TESTS})
  read_rows(jvm)
else()
  read_rows("quick|ci|slow|night")
endif()

# Here a "processor" is a tenth of a core. A test gets a little more than it has used, because even
# one that waits needs a core at times. The launcher hands out twelve for each core.
file(READ ${CMAKE_CURRENT_LIST_DIR}/test_times.txt times)
function(schedule name)
  set(cost 0)
  set(tenths 6)
  string(FIND "${times}" "\n${name}\t" at)
  if(at GREATER_EQUAL 0)
    string(SUBSTRING "${times}" ${at} 1000 row)
    string(REGEX MATCH "\t([0-9]+)\\.([0-9])\t([0-9]+)\\.([0-9])" row "${row}")
    set(cost ${CMAKE_MATCH_1})
    math(EXPR tenths "2 + (${CMAKE_MATCH_3} * 100 + ${CMAKE_MATCH_4} * 10) / (${cost} * 10 + ${CMAKE_MATCH_2})")
  endif()
  set_tests_properties("${name}" PROPERTIES COST ${cost} PROCESSORS ${tenths})
endfunction()

set(measure_script ${CMAKE_CURRENT_LIST_DIR}/test_times.py)
# Linux shares the cores among sessions, and each node has its own. In ctest's session, all
# controllers and all servers of the tests together would get as much as one node. `timeout` only
# passes ctest's end on to all programs of a test, as Ctrl-C would.
set(in_own_session setpriv --pdeathsig INT setsid timeout 0)

function(add_test name)
  set(first quick)
  foreach(label pattern IN ZIP_LISTS labels patterns)
    if(name MATCHES "${pattern}")
      set(first ${label})
      break()
    endif()
  endforeach()
  if(NOT first MATCHES "quick|jvm")
    return()
  elseif(DEFINED ENV{CLEAVE_TIMES_LOG})
    _add_test("${name}" ${in_own_session} $ENV{CLEAVE_TIMES_PYTHON} -BS ${measure_script}
      run $ENV{CLEAVE_TIMES_LOG} "${name}" ${ARGN})
  else()
    _add_test("${name}" ${in_own_session} ${ARGN})
  endif()
  if(DEFINED ENV{CLEAVE_BY_TIMES})
    schedule("${name}")
  endif()
  if(first STREQUAL jvm)
    set_tests_properties("${name}" PROPERTIES RESOURCE_LOCK jvm)
  endif()
endfunction()
