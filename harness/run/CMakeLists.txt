# The agent links these without the rest, which needs shared libraries.
set(tasks command.cc durable_file.cc file_damage.cc file_tasks.cc node_tasks.cc server_exit.cc)
cleave_library(cleave_node_tasks cleave_pch_asio GLOB ${tasks}
  LINK cleave_base Boost::boost Threads::Threads)
cleave_library(cleave_run cleave_pch_asio
  GLOB *.cc clients/*.cc faults/*.cc final/*.cc load/*.cc logins/*.cc request/*.cc
  EXCLUDE ${tasks} FOR_TESTS simulate.cc
  LINK cleave_node_tasks cleave_history)
if(CLEAVE_TESTS)
  target_link_libraries(cleave_run_test PRIVATE util)
endif()
