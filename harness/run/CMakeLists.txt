cleave_library(cleave_run cleave_pch_asio LINK cleave_history Boost::boost Threads::Threads)
if(CLEAVE_TESTS)
  target_link_libraries(cleave_run_test PRIVATE util)
endif()
