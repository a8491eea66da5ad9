cleave_library(cleave_nemesis cleave_pch_asio GLOB *.cc */*.cc
  LINK cleave_run ${RE2_LINK_LIBRARIES} ${PCRE2_LINK_LIBRARIES} TEST_LINK cleave_cluster_test_main)

# Embeds sequences.json.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS sequences.json)
file(READ sequences.json sequences)
file(CONFIGURE OUTPUT sequences.inc CONTENT "R\"~(@sequences@)~\"\n" @ONLY)
target_include_directories(cleave_nemesis PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
