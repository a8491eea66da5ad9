# The checkers and the history make a library without Asio, for others to embed.
cleave_library(cleave_checkers cleave_pch_core GLOB *.cc */*.cc transactions/*/*.cc
  FOR_TESTS example_echo.cc LINK cleave_types ${CADICAL})
# The tests and benchmarks read histories in testdata.
foreach(target cleave_checkers_test cleave_checkers_bench)
  if(TARGET ${target})
    target_compile_definitions(${target} PRIVATE CLEAVE_CHECKERS_DIR="${CMAKE_CURRENT_SOURCE_DIR}")
  endif()
endforeach()
if(CLEAVE_TESTS)
  add_executable(cleave_every_model testing/every_model_main.cc)
  cleave_use_pch(cleave_every_model cleave_pch_core)
  target_link_libraries(cleave_every_model PRIVATE cleave_checkers_testing)
  add_dependencies(tests cleave_every_model)
  add_test(NAME cleave_measure:every_model
    COMMAND cleave_every_model $<TARGET_FILE:cleave> --operations 100000 --runs 1)
  set_tests_properties(cleave_measure:every_model PROPERTIES TIMEOUT 1800)
endif()
if(CLEAVE_FUZZ)
  cleave_fuzz_targets(cleave_checkers_testing)
endif()
