add_subdirectory(disk)
add_subdirectory(remote)
add_subdirectory(states)

cleave_library(cleave_cluster cleave_pch_asio
  GLOB *.cc calls/*.cc clock/*.cc network/*.cc points/*.cc probe/*.cc processes/*.cc view/*.cc
  LINK cleave_disk cleave_run Boost::filesystem $<TARGET_NAME_IF_EXISTS:Boost::process>
  TEST_LINK cleave_cluster_test_main)

# The vDSO of programs whose clock can be changed: an ELF image of its own, embedded into the library.
# It is compiled without the options of everything else, because it runs in foreign programs.
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|AMD64)$")
  set(vdso ${CMAKE_CURRENT_SOURCE_DIR}/vdso)
  set(vdso_image ${CMAKE_CURRENT_BINARY_DIR}/vdso.so)
  set(vdso_embedded ${CMAKE_CURRENT_BINARY_DIR}/vdso_image.inc)
  add_custom_command(OUTPUT ${vdso_embedded}
    COMMAND ${CMAKE_CXX_COMPILER} -std=c++${CMAKE_CXX_STANDARD} -I${CMAKE_SOURCE_DIR} -O2 -Wall -Wextra
            -shared -fPIC -nostdlib -ffreestanding -fno-stack-protector -fcf-protection=none
            -fno-asynchronous-unwind-tables -Wl,-T,${vdso}/vdso.lds -Wl,--hash-style=both
            -Wl,--build-id=none -Wl,-soname=linux-vdso.so.1 -Wl,-s ${vdso}/vdso.cc -o ${vdso_image}
    COMMAND ${CMAKE_COMMAND} -DIMAGE=${vdso_image} -DOUTPUT=${vdso_embedded} -P ${vdso}/embed.cmake
    DEPENDS ${vdso}/vdso.cc ${vdso}/vdso.lds ${vdso}/embed.cmake ${vdso}/links.h
            ${vdso}/clock_page.h ${CMAKE_SOURCE_DIR}/harness/run/faults/clock_shift.h
    VERBATIM)
  add_custom_target(cleave_vdso DEPENDS ${vdso_embedded})
  add_dependencies(cleave_cluster cleave_vdso)
  add_dependencies(cleave_generated cleave_vdso)
  target_include_directories(cleave_cluster PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
endif()

# The libraries that users' programs load, embedded in the same way.
add_custom_target(cleave_preload)
function(cleave_preloaded name)
  set(preload ${CMAKE_CURRENT_BINARY_DIR}/${name})
  add_custom_command(OUTPUT ${preload}_image.inc
    COMMAND ${CMAKE_CXX_COMPILER} -std=c++${CMAKE_CXX_STANDARD} -I${CMAKE_SOURCE_DIR} -O2 -Wall -Wextra -shared -fPIC
            -nostdlib -fno-exceptions -fno-builtin -fno-stack-protector -U_FORTIFY_SOURCE -Wl,-s
            -Wl,-z,defs ${ARGN} ${CMAKE_CURRENT_SOURCE_DIR}/preload/${name}.cc -o ${preload}.so
    COMMAND ${CMAKE_COMMAND} -DIMAGE=${preload}.so -DOUTPUT=${preload}_image.inc
            -P ${CMAKE_CURRENT_SOURCE_DIR}/vdso/embed.cmake
    DEPENDS preload/${name}.cc preload/file_times.cc preload/fork_messages.h vdso/clock_page.h
            vdso/embed.cmake
    VERBATIM)
  target_sources(cleave_preload PRIVATE ${preload}_image.inc)
endfunction()
cleave_preloaded(backtrace)
cleave_preloaded(repeat_calls ${CMAKE_CURRENT_SOURCE_DIR}/preload/file_times.cc)
cleave_preloaded(fork_server -Wl,-z,initfirst)
add_dependencies(cleave_cluster cleave_preload)
add_dependencies(cleave_generated cleave_preload)
target_include_directories(cleave_cluster PRIVATE ${CMAKE_CURRENT_BINARY_DIR})

# main of the tests that need a local cluster, here and in other folders.
if(CLEAVE_TESTS)
  add_library(cleave_cluster_test_main STATIC cluster_test_main.cc)
  cleave_use_pch(cleave_cluster_test_main cleave_pch_asio)
  target_link_libraries(cleave_cluster_test_main PUBLIC cleave_cluster GTest::gtest)
endif()

# A program without a dynamic linker, for the tests of clocks. Sanitizers need the dynamic linker.
if(CLEAVE_TESTS AND NOT CLEAVE_SANITIZE)
  add_executable(cleave_static_clock clock/static_clock_main.cc)
  target_link_options(cleave_static_clock PRIVATE -static)
  add_dependencies(cleave_cluster_test cleave_static_clock)
  target_compile_definitions(cleave_cluster_test PRIVATE
    CLEAVE_STATIC_CLOCK="$<TARGET_FILE:cleave_static_clock>")
endif()
