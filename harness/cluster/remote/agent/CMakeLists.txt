cleave_library(cleave_agent cleave_pch_asio GLOB *.cc pod/*.cc LINK cleave_cluster cleave_version)

if(TARGET Boost::process)
  set(process boost_process)
endif()
add_executable(cleave-agent agent_main.cc)
cleave_use_pch(cleave-agent cleave_pch_asio)
# These libraries may call only those that follow them.
cleave_uploaded_program(cleave-agent
  OWN cleave_agent cleave_cluster cleave_disk cleave_node_tasks cleave_base cleave_version
  SYSTEM fuse3 boost_filesystem ${process})
