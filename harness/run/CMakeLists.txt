# The agent links these without the rest, which needs shared libraries.
set(tasks faults/file_damage.cc nodes/command.cc nodes/disk_room.cc nodes/durable_file.cc
  nodes/file_tasks.cc nodes/forget_connections.cc nodes/node_tasks.cc nodes/server_exit.cc
  nodes/socket_table.cc nodes/listeners.cc nodes/private_files.cc faults/line_kind.cc)
cleave_library(cleave_node_tasks cleave_pch_asio GLOB ${tasks}
  LINK cleave_base Boost::boost Threads::Threads)
cleave_library(cleave_run cleave_pch_asio
  GLOB *.cc clients/*.cc faults/*.cc generators/*.cc live/*.cc load/*.cc nodes/*.cc
  EXCLUDE ${tasks} FOR_TESTS simulate.cc
  LINK cleave_node_tasks cleave_record)
if(CLEAVE_TESTS)
  target_link_libraries(cleave_run_test PRIVATE util)
endif()
