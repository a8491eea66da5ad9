# The embedded store: everything but main as a library with unit tests, and the program cleave-node.
# Each folder of targets/ with a file protocol.cc is one of its protocols.
file(GLOB protocols CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ../*/protocol.cc)
list(TRANSFORM protocols REPLACE "protocol.cc$" "*.cc")
cleave_library(cleave_embedded cleave_pch_asio
  GLOB *.cc replica/*.cc server/*.cc simulation/*.cc ${protocols} FOR_TESTS simulation/simulation.cc
  LINK cleave_run nlohmann_json::nlohmann_json Boost::boost ZLIB::ZLIB Threads::Threads)
target_compile_definitions(cleave_embedded PRIVATE CLEAVE_VERSION="${PROJECT_VERSION}")
add_executable(cleave-node server/node_main.cc)
cleave_use_pch(cleave-node cleave_pch_asio)
cleave_uploaded_program(cleave-node OWN cleave_embedded cleave_base SYSTEM z)
