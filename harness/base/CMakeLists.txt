# Every operation passes through strings and JSON, so even the first build optimises their code.
# It stays out of the batches, where clang would inline the JSON library everywhere, for minutes.
set(always_fast format.cc json.cc string_code.cc)
add_library(cleave_always_fast OBJECT ${always_fast})
target_link_libraries(cleave_always_fast PRIVATE nlohmann_json::nlohmann_json)
if(NOT (CLEAVE_SANITIZE OR CLEAVE_FUZZ OR CMAKE_BUILD_TYPE STREQUAL Debug))
  target_compile_options(cleave_always_fast PRIVATE -O2)
endif()

cleave_library(cleave_base cleave_pch_core EXCLUDE ${always_fast}
  LINK nlohmann_json::nlohmann_json ${ICU_LINK_LIBRARIES})
target_sources(cleave_base PRIVATE $<TARGET_OBJECTS:cleave_always_fast>)
# The static programs link this library without ICU, so no batch may need it.
set_source_files_properties(user_text.cc user_json_file.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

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
