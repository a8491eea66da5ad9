# cleave_uploaded_program(TARGET OWN LIBRARY… SYSTEM NAME…): a program that Cleave copies to other
# machines, whose libraries are unknown. So it is static, unless sanitizers or missing archives
# forbid that. It lies beside cleave, which looks for it there; when installed, in libexec/cleave.
function(cleave_uploaded_program target)
  cmake_parse_arguments(ARG "" "" "OWN;SYSTEM" ${ARGN})
  set_target_properties(${target} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
  install(TARGETS ${target} RUNTIME DESTINATION libexec/cleave)
  set(archives)
  foreach(name ${ARG_SYSTEM} stdc++ c)
    find_library(CLEAVE_ARCHIVE_${name} lib${name}.a HINTS ${CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES})
    list(APPEND archives ${CLEAVE_ARCHIVE_${name}})
  endforeach()
  if(archives MATCHES "CLEAVE_ARCHIVE_([^;]*)-NOTFOUND")
    message(WARNING "Without lib${CMAKE_MATCH_1}.a, ${target} runs only on systems like this one")
  endif()
  if(CLEAVE_SANITIZE OR archives MATCHES NOTFOUND)
    target_link_libraries(${target} PRIVATE ${ARG_OWN})
    return()
  endif()
  set_property(GLOBAL APPEND PROPERTY CLEAVE_ARCHIVES ${archives})  # for their licences
  list(REMOVE_AT archives -1 -2)  # the compiler adds these
  add_dependencies(${target} ${ARG_OWN})
  # As files, because a target would bring the shared libraries of its unused parts.
  list(TRANSFORM ARG_OWN REPLACE ".+" "$<TARGET_FILE:\\0>")
  target_link_libraries(${target} PRIVATE ${ARG_OWN} ${archives} nlohmann_json::nlohmann_json)
  target_link_options(${target} PRIVATE -static -s -Wl,--gc-sections)
endfunction()
