# Released code includes these headers by their earlier paths. The build writes a header at each
# such path that includes the present one.
function(cleave_moved_headers from to)
  foreach(name ${ARGN})
    file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/moved/${from}/${name}.h
      CONTENT "#include \"${to}/${name}.h\"\n")
  endforeach()
endfunction()

# The same for headers whose declarations are now a part of `header`.
function(cleave_joined_headers header)
  foreach(path ${ARGN})
    file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/moved/${path}.h CONTENT "#include \"${header}\"\n")
  endforeach()
endfunction()

cleave_moved_headers(harness/history harness/base
  base64 check file_error json percentile readme_text_test temporary_directory_test words write_file)
cleave_moved_headers(harness/run harness/base environment random scoped_fd unprivileged)
cleave_moved_headers(targets/user harness/base child_process)
cleave_moved_headers(targets/user harness/run command)
cleave_moved_headers(nemesis harness/run file_damage)
cleave_moved_headers(harness/cli harness/base duration suggest)
cleave_moved_headers(harness/cli harness/controller
  fault_trials guess_model judge judge_recovery mechanisms plan run_plan trial_cluster)
cleave_moved_headers(harness/history harness/history/edn edn_blocks edn_event edn_fast_path
  edn_lexer edn_reader edn_scanner edn_text edn_tokens edn_value_lexer recent_triples)
cleave_moved_headers(harness/history harness/history/json canonical_line json_array json_event
  line_blocks)
cleave_moved_headers(harness/history harness/history/formats jepsen_text porcupine_log
  session_binary session_text session_transactions)
cleave_moved_headers(harness/history harness/history/reading changed_updates decoded_text
  event_collector event_fields history_editor readings text_source versioned_values)
cleave_moved_headers(harness/history harness/history/columns column spill)
cleave_moved_headers(harness/history harness/history/faults fault_spans requested_fault)
cleave_moved_headers(harness/history/sql workloads/types/sql statements features sql_text)
cleave_moved_headers(harness/run harness/run/clients answers blocking_client client_link
  spare_clients)
cleave_moved_headers(harness/run harness/run/generators generator_parts)
cleave_moved_headers(harness/run harness/run/logins secrets store_url)
cleave_moved_headers(harness/run harness/run/faults clock_shift file_damage nemesis_driver)
cleave_moved_headers(harness/run harness/run/final final_answers recovery)
cleave_moved_headers(harness/run harness/run/nodes command crash_watch durable_file file_tasks
  free_port nodes on_node roles server_exit start_notice two_configurations)
cleave_moved_headers(harness/run harness/run/record history_file log_times run_directory test_record
  write_record)
cleave_moved_headers(harness/run harness/run/live progress service_watch)
cleave_moved_headers(harness/run workloads/types bank rows)
cleave_moved_headers(targets/user workloads/types data_types)
cleave_moved_headers(harness/controller harness/controller/plan plan plan_actions plan_points
  play_sequences controller_faults repeat_command)
cleave_moved_headers(harness/controller harness/controller/running connect_plan heal_store
  remote_look remote_plan)
cleave_moved_headers(harness/controller harness/controller/judge judge judge_crashes judge_points
  judge_recovery judge_run judge_unmodelled)
cleave_moved_headers(harness/controller harness/controller/guess doubt_guess guess_model
  read_independent)
cleave_moved_headers(harness/controller harness/controller/doctor controller_trials fault_trials
  mechanisms remote_doctor trial_cluster)
cleave_moved_headers(harness/cluster harness/cluster/network corrupt_packet host_network ip_address
  local_network net_namespace netlink nftables packet_capture packet_queue packet_relay
  packet_socket port_guard wire)
cleave_moved_headers(harness/cluster harness/cluster/clock clock_timers clock_waits elf_image
  node_clock replace_vdso watch_programs)
cleave_moved_headers(harness/cluster harness/cluster/probe probe probe_trials)
cleave_moved_headers(harness/cluster harness/cluster/calls blocked_call held_call node_calls
  repeat_call traced_process unmodelled)
cleave_moved_headers(harness/cluster harness/cluster/processes namespace_processes node_init
  node_run private_namespaces private_tmp processor_limit relay_signals)
cleave_moved_headers(harness/controller/own_workload workloads/own operations own_check own_client
  own_plan program workload_file)
cleave_moved_headers(reports reports/timeline timed_lines)
cleave_moved_headers(reports/suite harness/suite/results digest findings night sample_night_test)
include_directories(${PROJECT_BINARY_DIR}/moved)
cleave_moved_headers(nemesis nemesis/network link_fault links)
cleave_moved_headers(nemesis nemesis/process kill_first)
cleave_moved_headers(nemesis nemesis/clock clock_change)
cleave_moved_headers(nemesis nemesis/schedules cue cues named_nodes new_lines schedule start_time)
cleave_moved_headers(nemesis nemesis/sequences sequence_order sequence_player sequences store_pace)
cleave_moved_headers(checkers/transactions checkers/transactions/lists append append_graph
  append_history append_levels append_order append_replay append_versions append_window append_words
  online_append)
cleave_moved_headers(checkers/transactions checkers/transactions/registers assumed_orders
  causal_edges certain_edges commit_order core_words isolation_core isolation_history
  isolation_order isolation_words order_graph order_witness register_history rw_register
  version_chains version_choices weak_levels)
cleave_moved_headers(reports reports/sections destroyed evidence failovers migration_chart
  migration_facts partial_orders)
cleave_moved_headers(reports reports/comparison comparison)
cleave_moved_headers(reports reports/drawing diagram graph histogram)
cleave_moved_headers(harness/cli harness/cli/check check_notes check_paths check_printer
  foreign_options history_reports proofs reading_options)
cleave_moved_headers(harness/cli harness/cli/suites explore_rows suite_console suite_rows suite_run)
cleave_moved_headers(harness harness/cmake pch_asio pch_asio_test pch_cli pch_cold pch_core
  pch_core_test pch_templates)
cleave_moved_headers(targets targets/common access_by_url cache client_parts data_directory
  described_targets dialects http_client install node_programs programs running_store served_by
  socket_wait store_socket tls transactions upload)
cleave_moved_headers(targets/audit targets/common/audit audit_command audit_file audit_scratch)
cleave_moved_headers(targets targets/testing bad_server loopback_cluster run_awaitable
  target_test_fixture)
cleave_moved_headers(targets/running targets/common/running findings leftover store_harm
  time_limits)
cleave_moved_headers(targets/sql targets/common/sql abandoned_sessions client connection maintenance
  questions rows running scope stamps)
cleave_moved_headers(targets/sql/predicates targets/common/sql/predicates offer predicate_client
  tables turns)
cleave_moved_headers(targets/system targets/common/system bundled_libraries)
cleave_moved_headers(targets/tuning targets/common/tuning described_tuning timers tuning)
cleave_moved_headers(targets/user/actions targets/common/user/actions described_actions)
cleave_moved_headers(targets/user targets/common/user after_start answer client described_commands
  described_environment description description_reader description_secrets errors leader_probe
  node_files own_workloads placeholders prefixed_client readiness running server_start start_fields
  tally tcp_probe templates user_target)
cleave_moved_headers(targets/user/borrowed targets/common/user/borrowed borrowed_clients client_url
  protocol)
cleave_moved_headers(harness/cli harness/tests program_test secured_store_test)
cleave_moved_headers(harness/cli/connect harness/tests/connect neighbours_test)
cleave_moved_headers(harness/cli/requests harness/shrink/requests list_trials request_case
  shrink_requests)
cleave_moved_headers(harness/cli/sql harness/shrink/sql shrink_script)
cleave_moved_headers(reports/suite harness/suite/pages coverage folding night_pages trend trend_chart
  warnings)
cleave_moved_headers(reports harness/run/record run_pace)

cleave_joined_headers(checkers/counter/counter.h checkers/counter/eventual_counter
  checkers/counter/unique_ids)
cleave_joined_headers(checkers/mvcc/mvcc.h checkers/etcd/etcd checkers/etcd/etcd_facts
  checkers/etcd/etcd_ops checkers/etcd/etcd_store checkers/etcd/etcd_watches)
cleave_joined_headers(checkers/object/fast_paths.h checkers/counter/counter_path
  checkers/counter/ids_path checkers/lock/semaphore_path checkers/queue/bag_path
  checkers/queue/fifo_path checkers/queue/priority_path checkers/queue/stack_path
  checkers/set/chain_path)
cleave_joined_headers(checkers/register/register_words.h checkers/register/register_blame)
cleave_joined_headers(checkers/run/run_checkers.h checkers/run/availability checkers/run/lost_keys
  checkers/run/stats checkers/run/torn_values checkers/run/vacuous)
cleave_joined_headers(checkers/streaming/log_history.h checkers/streaming/log_seeks
  checkers/streaming/log_time)
cleave_joined_headers(checkers/streaming/small_checkers.h checkers/streaming/bank
  checkers/streaming/causal checkers/streaming/comments checkers/streaming/g2 checkers/streaming/log
  checkers/streaming/long_fork checkers/streaming/monotonic checkers/streaming/sequential
  checkers/streaming/transfers)
cleave_joined_headers(harness/controller/judge/run_checks.h harness/controller/judge/judge_audit
  harness/controller/judge/judge_crashes harness/controller/judge/judge_points
  harness/controller/judge/judge_recovery harness/controller/judge/judge_servers
  harness/controller/judge/judge_unmodelled)
cleave_joined_headers(harness/controller/parts/parts.h harness/controller/plan/plan_overtime
  harness/controller/plan/plan_refusals)
cleave_joined_headers(harness/history/formats/formats.h harness/history/formats/porcupine_log
  harness/history/formats/session_binary harness/history/formats/session_text)
cleave_joined_headers(harness/history/records/record_meaning.h
  harness/history/records/left_out_columns harness/history/records/record_values)
cleave_joined_headers(harness/remote/agent/serve_node.h harness/remote/agent/serve_network)
cleave_joined_headers(targets/etcd/clients.h targets/etcd/lock_client targets/etcd/mvcc_client
  targets/etcd/watch_client)
cleave_joined_headers(targets/etcd/etcd_target.h targets/etcd/running)
cleave_joined_headers(targets/mariadb/mariadb_target.h targets/mariadb/galera_target
  targets/mariadb/running)
cleave_joined_headers(targets/postgres/postgres_target.h targets/postgres/running)
cleave_joined_headers(targets/redis/redis_target.h targets/redis/maintenance targets/redis/running)
cleave_joined_headers(workloads/built_in.h workloads/append workloads/bank workloads/counter
  workloads/g2 workloads/lock workloads/log workloads/long_fork workloads/mvcc workloads/order
  workloads/queue workloads/read_only_anomaly workloads/register workloads/rows workloads/set
  workloads/sql/sql workloads/wr)

cleave_moved_headers(harness/remote/agent harness/run/nodes socket_table)
cleave_moved_headers(targets/common/user/http targets/common/user/requests request_form
  request_sender response_value table_client)
cleave_joined_headers(targets/common/user/requests/send_probe.h
  targets/common/user/http/request_command)

# These paths have nothing left to declare, because their code was deleted. No README offered them.
foreach(path
  targets/common/user/tcp_probe
  harness/run/interim_verdict reports/story)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/moved/${path}.h CONTENT "")
endforeach()
cleave_moved_headers(harness/controller/judge harness/verdict crash_name doubt excused_exits
  failover_record judge_failovers judge_groups judge_repair judge_responses judge_run judge_steps
  judge_storm keys_on_disks last_write needs other_keys position_check rule_check run_checks
  story_sources story_steps term_check unacknowledged_writes untried write_fate write_story)
cleave_moved_headers(harness/controller/guess harness/verdict/guess doubt_guess guess_model
  read_independent)
cleave_joined_headers(harness/controller/results/run_results.h harness/controller/judge/judge)
cleave_moved_headers(harness/suite/results harness/run/record omissions)
cleave_moved_headers(reports/timeline harness/run/record recorded_moves)
