cleave_library(cleave_suite cleave_pch_core LINK cleave_suite_reports ZLIB::ZLIB Threads::Threads)
target_compile_definitions(cleave_suite PRIVATE CLEAVE_VERSION="${PROJECT_VERSION}")
