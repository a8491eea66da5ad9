# ctest reads this file before the tests. It hides those that tiers.txt calls slow or nightly, which
# take hours, unless CLEAVE_ALL_TESTS is set.
if(DEFINED ENV{CLEAVE_FEW_CASES} OR NOT DEFINED ENV{CLEAVE_ALL_TESTS})
  if(NOT DEFINED ENV{CLEAVE_ORACLE_HISTORIES})
    set(ENV{CLEAVE_ORACLE_HISTORIES} 500)
  endif()
endif()
if(DEFINED ENV{CLEAVE_ALL_TESTS})
  return()
endif()

file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/tiers.txt hidden REGEX "^[^# ]+ +(slow|night) ")
list(TRANSFORM hidden REPLACE " .*" "")
# One long pattern is faster than many, but CMake allows it only nine groups.
set(without_groups ${hidden})
list(FILTER without_groups EXCLUDE REGEX "[(]")
list(FILTER hidden INCLUDE REGEX "[(]")
list(JOIN without_groups "|" without_groups)
list(APPEND hidden ${without_groups})

function(add_test name)
  foreach(pattern IN LISTS hidden)
    if(name MATCHES "${pattern}")
      return()
    endif()
  endforeach()
  _add_test("${name}" ${ARGN})
endfunction()
