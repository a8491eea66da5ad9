cleave_library(cleave_init cleave_pch_asio GLOB *.cc learn/*.cc stack/*.cc watch/*.cc
  LINK cleave_doctor ${YAML_LINK_LIBRARIES})
target_include_directories(cleave_init SYSTEM PRIVATE ${YAML_INCLUDE_DIRS})
