# What only shortens the build: precompiled headers, levels of optimisation and unity batches.

# cleave_pch(NAME OPTIMISATION …): NAME.h of this folder, precompiled once. Targets that use it are compiled
# with the same optimisation, because clang refuses the header otherwise.
function(cleave_pch name optimisation)
  cmake_parse_arguments(ARG "" "" "LINK" ${ARGN})
  if(CLEAVE_SANITIZE AND CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    set(optimisation -O0)
  elseif(CLEAVE_SANITIZE)
    set(optimisation -Og)  # instrumented code compiles in two thirds of the time that -O1 takes
  elseif(CLEAVE_FUZZ)
    set(optimisation -O1)
  endif()
  set(anchor ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  file(CONFIGURE OUTPUT ${anchor} CONTENT "// Compiles ${name}.h.\n")
  add_library(cleave_${name} OBJECT ${anchor})
  target_precompile_headers(cleave_${name} PRIVATE harness/cmake/${name}.h)
  target_compile_options(cleave_${name} PUBLIC $<$<NOT:$<CONFIG:Debug>>:${optimisation}>)
  target_link_libraries(cleave_${name} PRIVATE ${ARG_LINK})
endfunction()
# Compiling is most of the time that everything takes. Readers, checkers and reports must be fast.
# Coroutines wait for others anyway, and -O1 saves a third of their compile time. Without
# optimisation clang saves two thirds, so the launcher optimises only the libraries of CLEAVE_HOT.
# These handle each event, packet or system call. The tidy test matches patterns in every line.
set(seldom -O0)
set(in_tests -O0)
if(CLEAVE_OPTIMISE STREQUAL all)
  set(seldom -O1)
  set(in_tests -Og)  # -O0 would slow the libraries down too: see cleave_link_first
elseif(CLEAVE_OPTIMISE STREQUAL hot)
  set(CLEAVE_HOT base history types checkers reports record run phases node_tasks cluster disk
    states directory embedded tidy_test suite suite_results suite_reports)
elseif(NOT CLEAVE_OPTIMISE STREQUAL nothing)
  message(FATAL_ERROR "CLEAVE_OPTIMISE is all, hot or nothing, not '${CLEAVE_OPTIMISE}'")
endif()
cleave_pch(pch_core -O2)
if(NOT CLEAVE_FUZZ)
  cleave_pch(pch_asio -O1)
  cleave_pch(pch_cli ${seldom})
endif()
if(NOT CLEAVE_OPTIMISE STREQUAL all)
  cleave_pch(pch_cold -O0)
  add_library(cleave_pch_code STATIC $<TARGET_OBJECTS:cleave_pch_cold>)
  if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    # Nothing is inlined here, so the header's functions are compiled once, and not in each batch.
    target_compile_options(cleave_pch_cold PRIVATE -fpch-codegen)
    set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/pch_cold.cc
      PROPERTIES COMPILE_OPTIONS "-Xclang;-building-pch-with-obj;-ffunction-sections")
    # Unused ones among them call functions that libstdc++ does not export, or that a program lacks.
    target_link_options(cleave_pch_code INTERFACE LINKER:--gc-sections)
  endif()
endif()
if(CLEAVE_TESTS)
  cleave_pch(pch_core_test ${in_tests} LINK GTest::gmock)
  cleave_pch(pch_asio_test ${in_tests} LINK GTest::gmock)
endif()

function(cleave_use_pch target pch)
  string(REGEX REPLACE "^cleave_|_(testing|bench)$" "" library ${target})
  string(REPLACE cleave-node embedded library ${library})  # its main file comes first in the link
  if(TARGET cleave_pch_cold AND pch MATCHES "(core|asio)$" AND NOT library IN_LIST CLEAVE_HOT)
    set(pch cleave_pch_cold)
    target_link_libraries(${target} PRIVATE cleave_pch_code)
  endif()
  target_precompile_headers(${target} REUSE_FROM ${pch})
  target_compile_options(${target} PRIVATE $<TARGET_PROPERTY:${pch},INTERFACE_COMPILE_OPTIONS>)
endfunction()

# cleave_link_first(TARGET LIBRARY…): the linker keeps the first copy of each inline function. An
# unoptimised copy would slow the checkers down, so these libraries come before all other code.
function(cleave_link_first target)
  if(CLEAVE_HOT)
    list(TRANSFORM ARGN REPLACE ".+" "$<TARGET_FILE:cleave_\\0>" OUTPUT_VARIABLE archives)
    target_link_options(${target} PRIVATE LINKER:--whole-archive ${archives} LINKER:--no-whole-archive)
  endif()
endfunction()

# cleave_batch(NAME FILE…): the files of CLEAVE_EDITED stay outside, so that their next edit compiles
# nothing else. If they are many, compiling each alone would take longer than the batch.
function(cleave_batch name)
  set(most_alone 8)
  set(alone "")
  foreach(file ${ARGN})
    cmake_path(ABSOLUTE_PATH file NORMALIZE OUTPUT_VARIABLE path)
    cmake_path(RELATIVE_PATH path BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    if(path IN_LIST CLEAVE_EDITED)
      list(APPEND alone ${file})
    endif()
  endforeach()
  set_source_files_properties(${ARGN} PROPERTIES UNITY_GROUP ${name})
  list(LENGTH alone count)
  if(alone AND count LESS_EQUAL most_alone)
    set_source_files_properties(${alone} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  endif()
endfunction()

# cleave_cut(VARIABLE PLACE SLACK FILE…): the start of a folder that is nearest to this place, if there
# is one within the slack. A new file then changes its own batch, and not all that follow it.
function(cleave_cut variable place slack)
  list(TRANSFORM ARGN REPLACE "[^/]+$" "." OUTPUT_VARIABLE folders)
  foreach(distance RANGE ${slack})
    foreach(sign - +)
      math(EXPR cut "${place} ${sign} ${distance}")
      math(EXPR before "${cut} - 1")
      list(GET folders ${before} ${cut} pair)
      list(REMOVE_DUPLICATES pair)
      if(pair MATCHES ";")
        set(${variable} ${cut} PARENT_SCOPE)
        return()
      endif()
    endforeach()
  endforeach()
  set(${variable} ${place} PARENT_SCOPE)
endfunction()

# Compiles the target's files in similar batches. Each pays some seconds for the templates of JSON
# and Asio, however small it is. Clang without optimisation is fast enough for larger batches.
# Sanitized libraries also have larger batches, which need more memory but shorten CI.
function(cleave_unity target)
  if(CLEAVE_UNITY)
    get_target_property(files ${target} SOURCES)
    list(LENGTH files count)
    get_target_property(pch ${target} PRECOMPILE_HEADERS_REUSE_FROM)
    set(most 40)
    if((CMAKE_CXX_COMPILER_ID STREQUAL Clang AND pch STREQUAL cleave_pch_cold)
       OR (CLEAVE_SANITIZE AND NOT target MATCHES "_test$"))
      set(most 80)
    endif()
    math(EXPR batches "(${count} + ${most} - 1) / ${most}")
    math(EXPR slack "${most} / 4")
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
    set(first 0)
    foreach(number RANGE 1 ${batches})
      math(EXPR end "${number} * ${count} / ${batches}")
      if(number LESS batches)
        cleave_cut(end ${end} ${slack} ${files})
      endif()
      math(EXPR size "${end} - ${first}")
      list(SUBLIST files ${first} ${size} batch)
      cleave_batch(${number} ${batch})
      set(first ${end})
    endforeach()
    # It warns of anonymous namespaces in included files, and all files are included here.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
  endif()
endfunction()
