cleave_library(cleave_base cleave_pch_core LINK nlohmann_json::nlohmann_json)
if(CLEAVE_FUZZ)
  # Where clang sees the JSON library's templates whole, it inlines them everywhere, for minutes.
  set_source_files_properties(json.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endif()
