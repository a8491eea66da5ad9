cleave_library(cleave_states cleave_pch_asio LINK cleave_disk TEST_LINK cleave_cluster_test_main)
if(CLEAVE_TESTS)
  # A user namespace may mount no loop device, so this test lacks the main function of the others.
  cleave_test(cleave_real_disks_test cleave_pch_asio_test real/file_systems_test.cc)
  target_link_libraries(cleave_real_disks_test PRIVATE cleave_states_testing GTest::gtest_main)
endif()
