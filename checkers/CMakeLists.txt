# The checkers and the history make a library without Asio, for others to embed.
cleave_library(cleave_checkers cleave_pch_core GLOB *.cc */*.cc transactions/*/*.cc
  FOR_TESTS example_echo.cc LINK cleave_types ${CADICAL})
# The tests and benchmarks read histories in testdata.
foreach(target cleave_checkers_test cleave_checkers_bench)
  if(TARGET ${target})
    target_compile_definitions(${target} PRIVATE CLEAVE_CHECKERS_DIR="${CMAKE_CURRENT_SOURCE_DIR}")
  endif()
endforeach()
if(CLEAVE_FUZZ)
  cleave_fuzz_targets(cleave_checkers_testing)
endif()
