add_subdirectory(results)
add_subdirectory(pages)
cleave_library(cleave_suite cleave_pch_core
  GLOB *.cc model/*.cc
  LINK cleave_suite_reports cleave_version ZLIB::ZLIB Threads::Threads)
