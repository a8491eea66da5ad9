cleave_library(cleave_base cleave_pch_core LINK nlohmann_json::nlohmann_json ${ICU_LINK_LIBRARIES})
# The static programs link this library without ICU, so no batch may need it.
set_source_files_properties(user_text.cc user_json_file.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# Where clang sees the JSON library's templates whole, it inlines them everywhere, for minutes.
set_source_files_properties(json.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS "${CLEAVE_ALWAYS_FAST}")

# A library of one line, so that a new commit compiles nothing else.
set(version ${CMAKE_CURRENT_BINARY_DIR}/version.cc)
set(optimised ${CLEAVE_OPTIMISE})
if(CLEAVE_SANITIZE OR CMAKE_BUILD_TYPE STREQUAL Debug)
  set(optimised nothing)
endif()
add_custom_target(cleave_version_source BYPRODUCTS ${version} VERBATIM
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR} -DRELEASE=${PROJECT_VERSION}
          -DOPTIMISE=${optimised} -DOUTPUT=${version}
          -P ${CMAKE_CURRENT_SOURCE_DIR}/version.cmake)
add_library(cleave_version STATIC ${version})
add_dependencies(cleave_version cleave_version_source)
