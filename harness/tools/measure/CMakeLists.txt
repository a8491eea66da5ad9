# The night starts each script briefly, so that none of them rots.
function(cleave_measurement name)
  add_test(NAME cleave_measure:${name}
    COMMAND ${TEST_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}.py $<TARGET_FILE:cleave> ${ARGN})
  set_tests_properties(cleave_measure:${name} PROPERTIES TIMEOUT 1800)
endfunction()

cleave_measurement(check_speed $<TARGET_FILE:cleave> --operations 10000 --runs 1)
cleave_measurement(cost_of_evidence 1 5)
cleave_measurement(cost_of_nights 12)
cleave_measurement(cost_of_points 1 3)
cleave_measurement(cost_of_requests 1 2000)
find_program(PERF perf)
if(PERF)
  cleave_measurement(cost_of_search etcd --budget 20s)
endif()
cleave_measurement(engine_bugs --only BuntDB)
cleave_measurement(false_alarms --only raft --runs 2)
cleave_measurement(mutants --count 1 --libraries hashicorp-raft --budget 30s)
cleave_measurement(own_workload)
cleave_measurement(queue_bugs --only "BullMQ 4585")
cleave_measurement(real_bugs --only "etcd 3.4.16" --budget 10m)
cleave_measurement(seeded_bugs explore --only raft/stale-read)
cleave_measurement(sql_silence postgres --transactions 2000)
add_test(NAME cleave_measure:shrinking
  COMMAND sh -c "rm -rf shrunk && exec \"$@\" shrunk --only demo" -
          ${TEST_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/shrinking.py $<TARGET_FILE:cleave>)

# Each entry of the gallery is a hunt.
file(GLOB_RECURSE galleries ${PROJECT_SOURCE_DIR}/targets/gallery.json)
foreach(gallery ${galleries})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${gallery})
  file(STRINGS ${gallery} entries REGEX "^ *{\"name\": \"[a-z0-9-]+\",$")
  list(TRANSFORM entries REPLACE ".*: \"(.*)\"," "\\1")
  foreach(entry ${entries})
    add_test(NAME cleave_gallery_entry:${entry}
      COMMAND cleave gallery run ${entry} --hunt --install --quiet)
    set_tests_properties(cleave_gallery_entry:${entry} PROPERTIES TIMEOUT 7200)
  endforeach()
endforeach()
