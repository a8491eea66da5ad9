# Embeds the page's style and script into the library.
add_subdirectory(screen)

set(assets ${CMAKE_CURRENT_SOURCE_DIR}/assets)
set(embedded ${CMAKE_CURRENT_BINARY_DIR}/reports_assets.inc)
add_custom_command(OUTPUT ${embedded}
  COMMAND ${CMAKE_COMMAND} -DASSETS=${assets} -DOUTPUT=${embedded}
          -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  DEPENDS embed.cmake ${assets}/report.css ${assets}/data.js ${assets}/view.js ${assets}/charts.js
          ${assets}/gaps.js ${assets}/nodes.js ${assets}/timeline.js ${assets}/logs.js
          ${assets}/storm.js ${assets}/legend.js ${assets}/page.js ${assets}/frame.js
          ${assets}/commands.js
  VERBATIM)
add_custom_target(cleave_reports_assets DEPENDS ${embedded})

cleave_library(cleave_reports cleave_pch_core
  GLOB *.cc comparison/*.cc drawing/*.cc sections/*.cc timeline/*.cc
  LINK cleave_run PkgConfig::GRAPHVIZ ZLIB::ZLIB)
add_dependencies(cleave_reports cleave_reports_assets)
add_dependencies(cleave_generated cleave_reports_assets)
target_include_directories(cleave_reports PRIVATE ${CMAKE_CURRENT_BINARY_DIR})

# A report of a generated run, to look at while changing the page.
add_executable(cleave_sample_report EXCLUDE_FROM_ALL testing/sample_report_main.cc)
cleave_use_pch(cleave_sample_report cleave_pch_core)
target_link_libraries(cleave_sample_report PRIVATE cleave_reports_testing)
