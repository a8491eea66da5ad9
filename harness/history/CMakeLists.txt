cleave_library(cleave_history cleave_pch_core
  GLOB *.cc columns/*.cc edn/*.cc faults/*.cc formats/*.cc json/*.cc numbers/*.cc reading/*.cc
    records/*.cc
  FOR_TESTS notation.cc
  LINK nlohmann_json::nlohmann_json simdjson::simdjson ZLIB::ZLIB ${ZSTD} ${ICU_LINK_LIBRARIES}
    Threads::Threads)
# It flattens a function, which in a batch would inline half of the library, for minutes.
set_source_files_properties(edn/edn_fast_path.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# Programs that embed Cleave link this one archive, so it holds the helpers too.
target_sources(cleave_history PRIVATE
  $<TARGET_OBJECTS:cleave_base> $<TARGET_OBJECTS:cleave_always_fast>)

if(CLEAVE_TESTS)
  # The example of README.md, compiled and run so that it stays true.
  add_executable(cleave_history_example embedding_example_main.cc)
  target_link_libraries(cleave_history_example PRIVATE cleave_history)
  add_dependencies(tests cleave_history_example)
  add_test(NAME cleave_history:EmbeddingExample COMMAND cleave_history_example)
  set_tests_properties(cleave_history:EmbeddingExample PROPERTIES PASS_REGULAR_EXPRESSION
    "process 0, events 0 to 2: write 1\nprocess 1, events 1 to 3: read = 1\n")
endif()
if(CLEAVE_FUZZ)
  cleave_fuzz_targets(cleave_history)
endif()
