// The metrics that v25.4 documents; data, not code. A row stands for each of its prefixes joined by
// a dot with each of its names. Whether a metric is per store is as recorded, or like its neighbours.
{counter, true, "addsstable", "applications aswrites copies proposals"},
{counter, false, "admission.admitted admission.errored admission.requested",
 "elastic-cpu elastic-stores kv kv-stores sql-kv-response sql-sql-response"},
{counter, false,
 "admission.admitted.elastic-cpu admission.errored.elastic-cpu admission.requested.elastic-cpu",
 "bulk-normal-pri normal-pri"},
{counter, false,
 "admission.admitted.elastic-stores admission.errored.elastic-stores "
 "admission.requested.elastic-stores",
 "bulk-low-pri bulk-normal-pri"},
{counter, false, "admission.admitted.kv admission.errored.kv admission.requested.kv",
 "high-pri locking-normal-pri normal-pri"},
{counter, false,
 "admission.admitted.kv-stores admission.errored.kv-stores admission.requested.kv-stores",
 "high-pri locking-normal-pri normal-pri user-high-pri"},
{counter, false,
 "admission.admitted.sql-kv-response admission.admitted.sql-sql-response "
 "admission.errored.sql-kv-response admission.errored.sql-sql-response "
 "admission.requested.sql-kv-response admission.requested.sql-sql-response",
 "locking-normal-pri normal-pri"},
{counter, false, "admission.elastic_cpu",
 "acquired_nanos max_available_nanos pre_work_nanos returned_nanos"},
{gauge, false, "admission.elastic_cpu",
 "available_nanos nanos_exhausted_duration utilization utilization_limit"},
{counter, false,
 "admission.granter.cpu_load_long_period_duration "
 "admission.granter.cpu_load_short_period_duration "
 "admission.granter.elastic_io_tokens_exhausted_duration admission.granter.io_tokens_bypassed "
 "admission.granter.io_tokens_exhausted_duration admission.granter.io_tokens_returned "
 "admission.granter.io_tokens_taken admission.granter.slot_adjuster_decrements "
 "admission.granter.slot_adjuster_increments admission.granter.slots_exhausted_duration "
 "admission.l0_compacted_bytes admission.l0_tokens_produced",
 "kv"},
{gauge, false,
 "admission.granter.elastic_io_tokens_available admission.granter.io_tokens_available "
 "admission.granter.total_slots admission.granter.used_slots",
 "kv"},
{histogram, false, "admission.wait_durations",
 "elastic-cpu elastic-stores kv kv-stores snapshot_ingest sql-kv-response sql-sql-response"},
{histogram, false, "admission.wait_durations.elastic-cpu", "bulk-normal-pri normal-pri"},
{histogram, false, "admission.wait_durations.elastic-stores", "bulk-low-pri bulk-normal-pri"},
{histogram, false, "admission.wait_durations.kv", "high-pri locking-normal-pri normal-pri"},
{histogram, false, "admission.wait_durations.kv-stores",
 "high-pri locking-normal-pri normal-pri user-high-pri"},
{histogram, false,
 "admission.wait_durations.sql-kv-response admission.wait_durations.sql-sql-response",
 "locking-normal-pri normal-pri"},
{gauge, false, "admission.wait_queue_length",
 "elastic-cpu elastic-stores kv kv-stores sql-kv-response sql-sql-response"},
{gauge, false, "admission.wait_queue_length.elastic-cpu", "bulk-normal-pri normal-pri"},
{gauge, false, "admission.wait_queue_length.elastic-stores", "bulk-low-pri bulk-normal-pri"},
{gauge, false, "admission.wait_queue_length.kv", "high-pri locking-normal-pri normal-pri"},
{gauge, false, "admission.wait_queue_length.kv-stores",
 "high-pri locking-normal-pri normal-pri user-high-pri"},
{gauge, false,
 "admission.wait_queue_length.sql-kv-response admission.wait_queue_length.sql-sql-response",
 "locking-normal-pri normal-pri"},
{histogram, false,
 "auth.cert.conn auth.gss.conn auth.jwt.conn auth.ldap.conn auth.password.conn auth.scram.conn "
 "changefeed.stage.checkpoint_job_progress changefeed.stage.downstream_client_send "
 "changefeed.stage.emit_row changefeed.stage.encode changefeed.stage.frontier_persistence "
 "changefeed.stage.kv_feed_buffer changefeed.stage.kv_feed_wait_for_table_event "
 "changefeed.stage.pts.create changefeed.stage.pts.manage changefeed.stage.pts.manage_error "
 "changefeed.stage.rangefeed_buffer_checkpoint changefeed.stage.rangefeed_buffer_value exec "
 "kv.prober.read kv.prober.write sql.conn sql.distsql.exec sql.distsql.service sql.exec "
 "sql.service sql.stats.activity.update sql.stats.flush sql.txn",
 "latency"},
{histogram, false,
 "auth.ldap.conn.latency sql.distsql.exec.latency sql.distsql.service.latency "
 "sql.exec.latency.consistent sql.exec.latency.detail sql.exec.latency.historical "
 "sql.service.latency.consistent sql.service.latency.historical sql.txn.latency",
 "internal"},
{counter, true,
 "batch_requests batch_requests.cross_region batch_requests.cross_zone batch_responses "
 "batch_responses.cross_region batch_responses.cross_zone raft.rcvd.cross_region "
 "raft.rcvd.cross_zone raft.sent raft.sent.cross_region raft.sent.cross_zone",
 "bytes"},
{gauge, true, "capacity", "available reserved used"},
{histogram, false, "changefeed",
 "admit_latency checkpoint_hist_nanos commit_latency emitted_batch_sizes flush_hist_nanos "
 "kafka_throttling_hist_nanos message_size_hist nprocs_consume_event_nanos nprocs_flush_nanos "
 "parallel_io_queue_nanos parallel_io_result_queue_nanos sink_backpressure_nanos "
 "sink_batch_hist_nanos"},
{gauge, false, "changefeed",
 "aggregator_progress backfill_count backfill_pending_ranges batch_reduction_count "
 "checkpoint_progress cloudstorage_buffered_bytes internal_retry_message_count lagging_ranges "
 "max_behind_nanos nprocs_in_flight_count parallel_io_in_flight_keys parallel_io_pending_rows "
 "running sink_io_inflight total_ranges"},
{counter, false, "changefeed",
 "buffer_pushback_nanos emitted_bytes emitted_messages error_retries failures filtered_messages "
 "flushed_bytes flushes forwarded_resolved_messages frontier_updates queue_time_nanos sink_errors "
 "size_based_flushes"},
{counter, false, "changefeed.buffer_entries", "flush in kv out released resolved"},
{gauge, false, "changefeed.buffer_entries.allocated_mem", "aggregator rangefeed"},
{counter, false,
 "changefeed.buffer_entries.flush changefeed.buffer_entries.in changefeed.buffer_entries.kv "
 "changefeed.buffer_entries.out changefeed.buffer_entries.released "
 "changefeed.buffer_entries.resolved changefeed.buffer_entries_mem.acquired "
 "changefeed.buffer_entries_mem.released changefeed.buffer_pushback_nanos",
 "aggregator rangefeed"},
{counter, false, "changefeed.bytes changefeed.flush changefeed.messages",
 "messages_pushback_nanos"},
{histogram, false, "changefeed.checkpoint", "create_nanos span_count timestamp_count total_bytes"},
{gauge, false, "clock-offset", "meannanos medianabsdevnanos mediannanos stddevnanos"},
{counter, false, "cloud",
 "conns_opened conns_reused listing_results listings read_bytes readers_opened tls_handshakes "
 "write_bytes writers_opened"},
{counter, false,
 "distsender.batch_requests.cross_region distsender.batch_requests.cross_zone "
 "distsender.batch_requests.replica_addressed distsender.batch_responses.cross_region "
 "distsender.batch_responses.cross_zone distsender.batch_responses.replica_addressed",
 "bytes"},
{counter, false, "distsender.batches.async", "sent throttled throttled_cumulative_duration_nanos"},
{counter, false,
 "distsender.circuit_breaker.replicas.probes txn.server_side.1PC "
 "txn.server_side_retry.read_evaluation txn.server_side_retry.uncertainty_interval_error "
 "txn.server_side_retry.write_evaluation",
 "failure success"},
{counter, false, "distsender.circuit_breaker.replicas.requests", "cancelled rejected"},
{gauge, false, "distsender.rangefeed",
 "catchup_ranges catchup_ranges_waiting_client_side local_ranges total_ranges"},
{counter, false, "distsender.rangefeed.retry",
 "logical_ops_missing manual_range_split no_leaseholder node_not_found raft_snapshot "
 "range_key_mismatch range_merged range_not_found range_split rangefeed_closed replica_removed "
 "send slow_consumer store_not_found unknown"},
{counter, false,
 "distsender.rpc distsender.rpc.addsstable distsender.rpc.adminchangereplicas "
 "distsender.rpc.adminmerge distsender.rpc.adminrelocaterange distsender.rpc.adminscatter "
 "distsender.rpc.adminsplit distsender.rpc.admintransferlease distsender.rpc.adminunsplit "
 "distsender.rpc.barrier distsender.rpc.checkconsistency distsender.rpc.clearrange "
 "distsender.rpc.computechecksum distsender.rpc.conditionalput distsender.rpc.delete "
 "distsender.rpc.deleterange distsender.rpc.endtxn distsender.rpc.excise distsender.rpc.export "
 "distsender.rpc.flushlocktable distsender.rpc.gc distsender.rpc.get distsender.rpc.heartbeattxn "
 "distsender.rpc.increment distsender.rpc.isspanempty distsender.rpc.leaseinfo "
 "distsender.rpc.linkexternalsstable distsender.rpc.merge distsender.rpc.migrate "
 "distsender.rpc.probe distsender.rpc.pushtxn distsender.rpc.put distsender.rpc.queryintent "
 "distsender.rpc.querylocks distsender.rpc.queryresolvedtimestamp distsender.rpc.querytxn "
 "distsender.rpc.rangestats distsender.rpc.recomputestats distsender.rpc.recovertxn "
 "distsender.rpc.refresh distsender.rpc.refreshrange distsender.rpc.requestlease "
 "distsender.rpc.resolveintent distsender.rpc.resolveintentrange distsender.rpc.reversescan "
 "distsender.rpc.revertrange distsender.rpc.scan distsender.rpc.subsume "
 "distsender.rpc.transferlease distsender.rpc.truncatelog distsender.rpc.writebatch "
 "kv.streamer.batches",
 "sent"},
{counter, false, "distsender.rpc.err",
 "ambiguousresulterrtype batchtimestampbeforegcerrtype communicationerrtype "
 "conditionfailederrtype errordetailtype(0) errordetailtype(15) errordetailtype(19) "
 "errordetailtype(20) errordetailtype(21) errordetailtype(23) errordetailtype(24) "
 "errordetailtype(29) errordetailtype(30) errordetailtype(33) exclusionviolationerrtype "
 "indeterminatecommiterrtype integeroverflowerrtype intentmissingerrtype internalerrtype "
 "invalidleaseerrtype leaserejectederrtype lockconflicterrtype mergeinprogresserrtype "
 "mintimestampboundunsatisfiableerrtype mvcchistorymutationerrtype nodeunavailableerrtype "
 "notleaseholdererrtype oprequirestxnerrtype optimisticevalconflictserrtype proxyfailederrtype "
 "raftgroupdeletederrtype rangefeedretryerrtype rangekeymismatcherrtype rangenotfounderrtype "
 "readwithinuncertaintyintervalerrtype refreshfailederrtype replicacorruptionerrtype "
 "replicatooolderrtype replicaunavailableerrtype storenotfounderrtype transactionabortederrtype "
 "transactionpusherrtype transactionretryerrtype transactionretrywithprotorefresherrtype "
 "transactionstatuserrtype txnalreadyencounterederrtype unsupportedrequesterrtype "
 "writeintenterrtype writetooolderrtype"},
{counter, false, "distsender.rpc.proxy distsender.rpc.proxy.forward", "err sent"},
{counter, true, "exportrequest.delay txnrecovery.attempts", "total"},
{counter, false, "gossip.bytes gossip.infos gossip.messages", "received sent"},
{counter, true, "intentresolver.finalized_txns intentresolver.intents", "failed"},
{counter, true, "intents", "abort-attempts poison-attempts resolve-attempts"},
{counter, false, "jobs", "adopt_iterations claimed_jobs resumed_claimed_jobs"},
{gauge, false,
 "jobs.auto_config_env_runner jobs.auto_config_runner jobs.auto_config_task "
 "jobs.auto_schema_telemetry jobs.auto_span_config_reconciliation jobs.auto_sql_stats_compaction "
 "jobs.auto_update_sql_activity jobs.backup jobs.changefeed jobs.history_retention "
 "jobs.hot_ranges_logger jobs.import jobs.inspect jobs.key_visualizer jobs.logical_replication "
 "jobs.migration jobs.mvcc_statistics_update jobs.new_schema_change jobs.poll_jobs_stats "
 "jobs.replication_stream_ingestion jobs.replication_stream_producer jobs.restore "
 "jobs.schema_change jobs.schema_change_gc jobs.sql_activity_flush jobs.standby_read_ts_poller "
 "jobs.typedesc_schema_change jobs.update_table_metadata_cache",
 "currently_idle currently_paused currently_running protected_age_sec protected_record_count"},
{counter, false,
 "jobs.auto_config_env_runner jobs.auto_config_runner jobs.auto_config_task "
 "jobs.auto_schema_telemetry jobs.auto_span_config_reconciliation jobs.auto_sql_stats_compaction "
 "jobs.auto_update_sql_activity jobs.backup jobs.changefeed jobs.history_retention "
 "jobs.hot_ranges_logger jobs.import jobs.key_visualizer jobs.logical_replication jobs.migration "
 "jobs.mvcc_statistics_update jobs.new_schema_change jobs.poll_jobs_stats "
 "jobs.replication_stream_ingestion jobs.replication_stream_producer jobs.restore "
 "jobs.schema_change jobs.schema_change_gc jobs.sql_activity_flush jobs.standby_read_ts_poller "
 "jobs.typedesc_schema_change jobs.update_table_metadata_cache",
 "expired_pts_records fail_or_cancel_completed fail_or_cancel_retry_error resume_completed "
 "resume_failed resume_retry_error"},
{gauge, false,
 "jobs.auto_create_partial_stats jobs.auto_create_stats jobs.create_stats jobs.import_rollback",
 "currently_idle currently_paused currently_running"},
{counter, false,
 "jobs.auto_create_partial_stats jobs.auto_create_stats jobs.create_stats jobs.import_rollback",
 "fail_or_cancel_completed fail_or_cancel_retry_error resume_completed resume_failed "
 "resume_retry_error"},
{counter, false, "jobs.inspect",
 "expired_pts_records fail_or_cancel_completed fail_or_cancel_retry_error issues_found "
 "resume_completed resume_failed resume_retry_error runs runs_with_issues spans_processed"},
{gauge, false, "jobs.row_level_ttl",
 "currently_idle currently_paused currently_running num_active_spans protected_age_sec "
 "protected_record_count total_expired_rows total_rows"},
{histogram, false, "jobs.row_level_ttl", "delete_duration select_duration span_total_duration"},
{counter, false, "jobs.row_level_ttl",
 "expired_pts_records fail_or_cancel_completed fail_or_cancel_retry_error "
 "num_delete_batch_retries resume_completed resume_failed resume_retry_error rows_deleted "
 "rows_selected"},
{counter, true, "kv.allocator.load_based_lease_transfers",
 "cannot_find_better_candidate delta_not_significant existing_not_overfull follow_the_workload "
 "missing_stats_for_existing_stores should_transfer"},
{counter, true, "kv.allocator.load_based_replica_rebalancing",
 "cannot_find_better_candidate delta_not_significant existing_not_overfull "
 "missing_stats_for_existing_store should_transfer"},
{gauge, true, "kv.closed_timestamp.policy",
 "lag_by_cluster_setting lead_for_global_reads_latency_equal_or_greater_than_300ms "
 "lead_for_global_reads_latency_less_than_100ms lead_for_global_reads_latency_less_than_120ms "
 "lead_for_global_reads_latency_less_than_140ms lead_for_global_reads_latency_less_than_160ms "
 "lead_for_global_reads_latency_less_than_180ms lead_for_global_reads_latency_less_than_200ms "
 "lead_for_global_reads_latency_less_than_20ms lead_for_global_reads_latency_less_than_220ms "
 "lead_for_global_reads_latency_less_than_240ms lead_for_global_reads_latency_less_than_260ms "
 "lead_for_global_reads_latency_less_than_280ms lead_for_global_reads_latency_less_than_300ms "
 "lead_for_global_reads_latency_less_than_40ms lead_for_global_reads_latency_less_than_60ms "
 "lead_for_global_reads_latency_less_than_80ms lead_for_global_reads_with_no_latency_info"},
{gauge, true, "kv.concurrency",
 "avg_lock_hold_duration_nanos avg_lock_wait_duration_nanos lock_wait_queue_waiters locks "
 "locks_with_wait_queues max_lock_hold_duration_nanos max_lock_wait_duration_nanos "
 "max_lock_wait_queue_waiters_for_lock"},
{counter, true, "kv.loadsplitter", "cleardirection nosplitkey popularkey"},
{counter, false, "kv.prober.read kv.prober.write", "attempts failures"},
{counter, false, "kv.protectedts.reconciliation",
 "errors num_runs records_processed records_removed"},
{counter, true, "kv.rangefeed",
 "budget_allocation_blocked budget_allocation_failed catchup_scan_nanos "
 "output_loop_unbuffered_registration_nanos"},
{gauge, true, "kv.rangefeed",
 "buffered_registrations closed_timestamp_max_behind_nanos mem_shared mem_system "
 "processors_goroutine processors_scheduler registrations unbuffered_registrations"},
{gauge, true,
 "kv.rangefeed.buffered_sender kv.rangefeed.scheduler.normal kv.rangefeed.scheduler.system",
 "queue_size"},
{histogram, true,
 "kv.rangefeed.scheduler.normal kv.rangefeed.scheduler.system kv.replica_read_batch_evaluate "
 "kv.replica_write_batch_evaluate leases.requests raft.process.applycommitted "
 "raft.process.commandcommit raft.process.handleready raft.process.logcommit raft.replication "
 "raft.scheduler storage.wal.failover.write_and_sync storage.wal.fsync",
 "latency"},
{gauge, false,
 "kv.streamer.operators rpc.streams.mux_rangefeed sql.distsql.flows sql.distsql.queries "
 "sql.statements",
 "active"},
{counter, true, "kv.tenant_rate_limit",
 "read_batches_admitted read_bytes_admitted read_requests_admitted write_batches_admitted "
 "write_bytes_admitted write_requests_admitted"},
{histogram, false,
 "kvflowcontrol.eval_wait.elastic kvflowcontrol.eval_wait.regular obs.tablemetadata.update_job "
 "sql.stats.txn_stats_collection",
 "duration"},
{counter, false,
 "kvflowcontrol.eval_wait.elastic.requests kvflowcontrol.eval_wait.regular.requests",
 "admitted bypassed errored"},
{gauge, false,
 "kvflowcontrol.eval_wait.elastic.requests kvflowcontrol.eval_wait.regular.requests",
 "waiting"},
{gauge, false, "kvflowcontrol.range_controller sql.pgwire.pipeline", "count"},
{counter, false,
 "kvflowcontrol.send_queue.prevent log.messages sql.call_stored_proc sql.call_stored_proc.started "
 "sql.copy sql.copy.nonatomic sql.copy.nonatomic.started sql.copy.started sql.crud_query "
 "sql.crud_query.started sql.ddl sql.ddl.started sql.delete sql.delete.started "
 "sql.distsql.contended_queries sql.distsql.distributed_exec sql.distsql.select "
 "sql.distsql.select.distributed_exec sql.failure sql.full.scan sql.guardrails.full_scan_rejected "
 "sql.guardrails.max_row_size_err sql.guardrails.max_row_size_log "
 "sql.guardrails.transaction_rows_read_err sql.guardrails.transaction_rows_read_log "
 "sql.guardrails.transaction_rows_written_err sql.guardrails.transaction_rows_written_log "
 "sql.insert sql.insert.started sql.misc sql.misc.started sql.query sql.query.started "
 "sql.query.unique sql.restart_savepoint sql.restart_savepoint.release "
 "sql.restart_savepoint.release.started sql.restart_savepoint.rollback "
 "sql.restart_savepoint.rollback.started sql.restart_savepoint.started sql.routine.delete "
 "sql.routine.delete.started sql.routine.insert sql.routine.insert.started sql.routine.select "
 "sql.routine.select.started sql.routine.update sql.routine.update.started sql.savepoint "
 "sql.savepoint.release sql.savepoint.release.started sql.savepoint.rollback "
 "sql.savepoint.rollback.started sql.savepoint.started sql.select sql.select.started "
 "sql.statement_timeout sql.statements.auto_retry sql.statements.bytes_read "
 "sql.statements.index_bytes_written sql.statements.index_rows_written sql.statements.rows_read "
 "sql.stats.flush.fingerprint sql.transaction_timeout sql.txn.abort sql.txn.auto_retry "
 "sql.txn.begin sql.txn.begin.started sql.txn.commit sql.txn.commit.started "
 "sql.txn.commit_prepared sql.txn.commit_prepared.started sql.txn.contended sql.txn.prepare "
 "sql.txn.prepare.started sql.txn.rollback sql.txn.rollback.started sql.txn.rollback_prepared "
 "sql.txn.rollback_prepared.started sql.txn.upgraded_iso_level sql.update sql.update.started "
 "sys.gc",
 "count"},
{gauge, false,
 "kvflowcontrol.streams.eval.elastic kvflowcontrol.streams.eval.regular "
 "kvflowcontrol.streams.send.elastic kvflowcontrol.streams.send.regular",
 "blocked_count total_count"},
{gauge, false,
 "kvflowcontrol.tokens.eval.elastic kvflowcontrol.tokens.eval.regular "
 "kvflowcontrol.tokens.send.elastic kvflowcontrol.tokens.send.regular",
 "available"},
{counter, false,
 "kvflowcontrol.tokens.eval.elastic kvflowcontrol.tokens.eval.regular "
 "kvflowcontrol.tokens.send.elastic kvflowcontrol.tokens.send.regular",
 "deducted returned unaccounted"},
{counter, false,
 "kvflowcontrol.tokens.eval.elastic.returned kvflowcontrol.tokens.eval.regular.returned "
 "kvflowcontrol.tokens.send.elastic.returned kvflowcontrol.tokens.send.regular.returned",
 "disconnect"},
{counter, false, "kvflowcontrol.tokens.send.elastic.deducted",
 "force_flush_send_queue prevent_send_queue"},
{gauge, true, "leases", "epoch expiration leader liveness"},
{counter, true,
 "leases queue.replicate.addreplica queue.replicate.removedeadreplica "
 "queue.replicate.removedecommissioningreplica queue.replicate.removereplica "
 "queue.replicate.replacedeadreplica queue.replicate.replacedecommissioningreplica",
 "error success"},
{counter, true, "leases.transfers", "error locks_written success"},
{counter, false, "liveness", "epochincrements heartbeatfailures heartbeatsuccesses"},
{counter, false, "log.fluent.sink.conn log.fluent.sink.write log.otlp.sink.write",
 "attempts errors"},
{gauge, false, "logical_replication",
 "catchup_ranges catchup_ranges_by_label replicated_time_by_label replicated_time_seconds "
 "retry_queue_bytes retry_queue_events scanning_ranges scanning_ranges_by_label"},
{counter, false, "logical_replication",
 "checkpoint_events_ingested events_dlqed events_dlqed_age events_dlqed_by_label "
 "events_dlqed_errtype events_dlqed_space events_ingested events_ingested_by_label "
 "events_initial_failure events_initial_success events_retry_failure events_retry_success "
 "logical_bytes replan_count"},
{counter, false, "obs.tablemetadata.update_job", "errors runs table_updates"},
{histogram, false, "physical_replication", "admit_latency commit_latency flush_hist_nanos"},
{counter, false, "physical_replication",
 "distsql_replan_count events_ingested flushes logical_bytes resolved_events_ingested"},
{gauge, false, "physical_replication", "failover_progress replicated_time_seconds running"},
{counter, true,
 "queue.consistency queue.gc queue.lease queue.merge queue.raftlog queue.raftsnapshot "
 "queue.tsmaintenance",
 "processingnanos"},
{gauge, true,
 "queue.consistency queue.gc queue.raftlog queue.raftsnapshot queue.replicagc queue.tsmaintenance "
 "raft.commands raft.heartbeats txnrecovery.attempts",
 "pending"},
{counter, true,
 "queue.consistency.process queue.gc.process queue.lease.process queue.merge.process "
 "queue.raftlog.process queue.raftsnapshot.process queue.replicagc.process "
 "queue.replicate.process queue.split.process queue.tsmaintenance.process "
 "ranges.decommissioning.nudger.enqueue ranges.decommissioning.nudger.process",
 "failure success"},
{counter, true, "queue.gc.info",
 "abortspanconsidered abortspangcnum abortspanscanned clearrangefailed clearrangesuccess "
 "enqueuehighpriority intentsconsidered intenttxns numkeysaffected numrangekeysaffected pushtxn "
 "resolvefailed resolvesuccess resolvetotal transactionresolvefailed transactionspangcaborted "
 "transactionspangccommitted transactionspangcpending transactionspangcprepared "
 "transactionspangcstaging transactionspanscanned"},
{gauge, true, "queue.lease queue.merge queue.replicate queue.split", "pending purgatory"},
{counter, true, "queue.replicate",
 "addnonvoterreplica addreplica addvoterreplica nonvoterpromotions processingnanos queue_full "
 "rebalancenonvoterreplica rebalancereplica rebalancevoterreplica removedeadnonvoterreplica "
 "removedeadreplica removedeadvoterreplica removedecommissioningnonvoterreplica "
 "removedecommissioningreplica removedecommissioningvoterreplica removelearnerreplica "
 "removenonvoterreplica removereplica removevoterreplica transferlease voterdemotions"},
{counter, true, "queue.replicate.enqueue", "add failedprecondition noaction unexpectederror"},
{counter, true, "queue.split", "load_based processingnanos size_based span_config_based"},
{counter, true, "raft", "commandsapplied dropped dropped_leader ticks timeoutcampaign"},
{counter, true, "raft.entrycache", "accesses hits read_bytes"},
{gauge, true, "raft.flows", "state_probe state_replicate state_snapshot"},
{counter, true, "raft.flows.entered", "state_probe state_replicate state_snapshot"},
{gauge, true,
 "raft.loaded_entries raft.loaded_entries.reserved storage.compression.none "
 "storage.compression.unknown storage.point_deletions storage.range_deletions "
 "storage.sstable.zombie",
 "bytes"},
{counter, true, "raft.rcvd",
 "app appresp bytes defortifyleader dropped dropped_bytes fortifyleader fortifyleaderresp "
 "heartbeat heartbeatresp prevote prevoteresp prop snap stepped_bytes timeoutnow transferleader "
 "vote voteresp"},
{counter, true, "raft.transport",
 "flow-token-dispatches-dropped rcvd reverse-rcvd reverse-sent sends-dropped sent"},
{counter, true, "range",
 "adds merges raftleaderremovals raftleadertransfers recoveries removes splits"},
{counter, true, "range.snapshots",
 "applied-initial applied-non-voter applied-voter generated rcvd-bytes recv-failed recv-unusable "
 "sent-bytes"},
{gauge, true, "range.snapshots",
 "recv-in-progress recv-queue recv-queue-bytes recv-total-in-progress send-in-progress send-queue "
 "send-queue-bytes send-total-in-progress"},
{counter, true,
 "range.snapshots.cross-region range.snapshots.cross-zone range.snapshots.rebalancing "
 "range.snapshots.recovery range.snapshots.unknown range.snapshots.upreplication",
 "rcvd-bytes sent-bytes"},
{counter, true, "range.snapshots.delegate", "failures sent-bytes successes"},
{gauge, true, "ranges", "decommissioning overreplicated unavailable underreplicated"},
{gauge, true, "rebalancing",
 "cpunanospersecond queriespersecond readbytespersecond readspersecond requestspersecond "
 "writebytespersecond writespersecond"},
{gauge, true, "replicas",
 "asleep leaders leaders_invalid_lease leaders_not_fortified leaders_not_leaseholders "
 "leaseholders quiescent reserved uninitialized"},
{gauge, true, "requests.slow", "latch lease raft"},
{counter, true, "rocksdb",
 "compacted-bytes-read compacted-bytes-written compactions flushed-bytes flushes ingested-bytes"},
{gauge, true, "rocksdb",
 "estimated-pending-compaction num-sstables read-amplification table-readers-mem-estimate"},
{counter, false,
 "rpc.batches rpc.method.addsstable rpc.method.adminchangereplicas rpc.method.adminmerge "
 "rpc.method.adminrelocaterange rpc.method.adminscatter rpc.method.adminsplit "
 "rpc.method.admintransferlease rpc.method.adminunsplit rpc.method.barrier "
 "rpc.method.checkconsistency rpc.method.clearrange rpc.method.computechecksum "
 "rpc.method.conditionalput rpc.method.delete rpc.method.deleterange rpc.method.endtxn "
 "rpc.method.excise rpc.method.export rpc.method.flushlocktable rpc.method.gc rpc.method.get "
 "rpc.method.heartbeattxn rpc.method.increment rpc.method.isspanempty rpc.method.leaseinfo "
 "rpc.method.linkexternalsstable rpc.method.merge rpc.method.migrate rpc.method.probe "
 "rpc.method.pushtxn rpc.method.put rpc.method.queryintent rpc.method.querylocks "
 "rpc.method.queryresolvedtimestamp rpc.method.querytxn rpc.method.rangestats "
 "rpc.method.recomputestats rpc.method.recovertxn rpc.method.refresh rpc.method.refreshrange "
 "rpc.method.requestlease rpc.method.resolveintent rpc.method.resolveintentrange "
 "rpc.method.reversescan rpc.method.revertrange rpc.method.scan rpc.method.subsume "
 "rpc.method.transferlease rpc.method.truncatelog rpc.method.writebatch rpc.streams.mux_rangefeed",
 "recv"},
{gauge, false, "rpc.connection",
 "avg_round_trip_latency connected healthy healthy_nanos inactive tcp_rtt tcp_rtt_var unhealthy "
 "unhealthy_nanos"},
{histogram, false, "rpc.server.request.duration server.http.request.duration", "nanos"},
{gauge, false, "schedules.BACKUP",
 "last-completed-time last-completed-time-by-virtual_cluster protected_age_sec "
 "protected_record_count"},
{counter, false,
 "schedules.BACKUP schedules.CHANGEFEED schedules.scheduled-row-level-ttl-executor "
 "schedules.scheduled-schema-telemetry-executor schedules.scheduled-sql-stats-compaction-executor",
 "failed started succeeded"},
{gauge, false, "schedules.round", "jobs-started reschedule-skip reschedule-wait"},
{gauge, true, "spanconfig.kvsubscriber",
 "oldest_protected_record_nanos protected_record_count update_behind_nanos"},
{counter, false, "sql", "bytesin bytesout feature_flag_denial new_conns"},
{counter, false,
 "sql.call_stored_proc.count sql.call_stored_proc.started.count sql.copy.count "
 "sql.copy.nonatomic.count sql.copy.nonatomic.started.count sql.copy.started.count "
 "sql.crud_query.count sql.crud_query.started.count sql.ddl.count sql.ddl.started.count "
 "sql.delete.count sql.delete.started.count sql.distsql.select.count "
 "sql.distsql.select.distributed_exec.count sql.failure.count sql.full.scan.count "
 "sql.guardrails.full_scan_rejected.count sql.guardrails.max_row_size_err.count "
 "sql.guardrails.max_row_size_log.count sql.guardrails.transaction_rows_read_err.count "
 "sql.guardrails.transaction_rows_read_log.count "
 "sql.guardrails.transaction_rows_written_err.count "
 "sql.guardrails.transaction_rows_written_log.count sql.insert.count sql.insert.started.count "
 "sql.misc.count sql.misc.started.count sql.optimizer.plan_cache.hits "
 "sql.optimizer.plan_cache.misses sql.query.count sql.query.started.count sql.query.unique.count "
 "sql.restart_savepoint.count sql.restart_savepoint.release.count "
 "sql.restart_savepoint.release.started.count sql.restart_savepoint.rollback.count "
 "sql.restart_savepoint.rollback.started.count sql.restart_savepoint.started.count "
 "sql.routine.delete.count sql.routine.delete.started.count sql.routine.insert.count "
 "sql.routine.insert.started.count sql.routine.select.count sql.routine.select.started.count "
 "sql.routine.update.count sql.routine.update.started.count sql.savepoint.count "
 "sql.savepoint.release.count sql.savepoint.release.started.count sql.savepoint.rollback.count "
 "sql.savepoint.rollback.started.count sql.savepoint.started.count sql.select.count "
 "sql.select.started.count sql.statement_timeout.count sql.statements.auto_retry.count "
 "sql.statements.bytes_read.count sql.statements.index_bytes_written.count "
 "sql.statements.index_rows_written.count sql.statements.rows_read.count "
 "sql.transaction_timeout.count sql.txn.abort.count sql.txn.auto_retry.count sql.txn.begin.count "
 "sql.txn.begin.started.count sql.txn.commit.count sql.txn.commit.started.count "
 "sql.txn.commit_prepared.count sql.txn.commit_prepared.started.count sql.txn.contended.count "
 "sql.txn.prepare.count sql.txn.prepare.started.count sql.txn.rollback.count "
 "sql.txn.rollback.started.count sql.txn.rollback_prepared.count "
 "sql.txn.rollback_prepared.started.count sql.txn.upgraded_iso_level.count sql.update.count "
 "sql.update.started.count",
 "internal"},
{counter, false, "sql.conn sql.pre_serve.conn", "failures"},
{gauge, false, "sql.contention.resolver sql.stats.ingester", "queue_size"},
{histogram, false,
 "sql.disk.distsql sql.mem.bulk sql.mem.conns sql.mem.distsql sql.mem.internal "
 "sql.mem.internal.session sql.mem.internal.session.prepared sql.mem.internal.txn sql.mem.root "
 "sql.mem.sql sql.mem.sql.session sql.mem.sql.session.prepared sql.mem.sql.txn sql.pre_serve.mem "
 "sql.stats.mem sql.stats.reported.mem",
 "max"},
{gauge, false,
 "sql.disk.distsql sql.mem.bulk sql.mem.conns sql.mem.distsql sql.mem.internal "
 "sql.mem.internal.session sql.mem.internal.session.prepared sql.mem.internal.txn sql.mem.root "
 "sql.mem.sql sql.mem.sql.session sql.mem.sql.session.prepared sql.mem.sql.txn sql.stats.mem "
 "sql.stats.reported.mem",
 "current"},
{counter, false, "sql.distsql.dist_query_rerun_locally", "count failure_count"},
{histogram, false, "sql.exec.latency", "consistent detail historical internal"},
{counter, false,
 "sql.hydrated_schema_cache sql.hydrated_table_cache sql.hydrated_type_cache "
 "sql.hydrated_udf_cache sql.optimizer.plan_cache",
 "hits misses"},
{gauge, false, "sql.leases",
 "active expired long_wait_for_initial_version long_wait_for_no_version long_wait_for_one_version "
 "long_wait_for_two_version_invariant waiting_to_expire"},
{counter, false, "sql.pgwire_cancel", "ignored successful total"},
{counter, false, "sql.pre_serve", "bytesin bytesout new_conns"},
{histogram, false, "sql.service.latency", "consistent historical internal"},
{gauge, false, "sql.statements.active sql.txns.open", "internal"},
{counter, false, "sql.stats.activity.updates sql.stats.flushes", "failed successful"},
{counter, false, "sql.temp_object_cleaner",
 "schemas_deletion_error schemas_deletion_success schemas_to_delete"},
{counter, false, "sqlliveness",
 "sessions_deleted sessions_deletion_runs write_failures write_successes"},
{gauge, true, "storage",
 "checkpoints initial_stats_complete l0-level-score l0-level-size l0-num-files l0-sublevels "
 "l1-level-score l1-level-size l2-level-score l2-level-size l3-level-score l3-level-size "
 "l4-level-score l4-level-size l5-level-score l5-level-size l6-level-score l6-level-size "
 "marked-for-compaction-files write-amplification"},
{counter, true, "storage",
 "disk-slow disk-stalled l0-bytes-flushed l0-bytes-ingested l1-bytes-ingested l2-bytes-ingested "
 "l3-bytes-ingested l4-bytes-ingested l5-bytes-ingested l6-bytes-ingested write-stall-nanos "
 "write-stalls"},
{counter, true,
 "storage.batch-commit.commit-wait storage.batch-commit.l0-stall storage.batch-commit.mem-stall "
 "storage.batch-commit.sem-wait storage.batch-commit.wal-queue-wait "
 "storage.batch-commit.wal-rotation storage.compactions storage.disk-unhealthy "
 "storage.wal.failover.primary storage.wal.failover.secondary",
 "duration"},
{counter, true,
 "storage.compactions.cancelled storage.compactions.keys.pinned storage.flush.ingest.table",
 "bytes count"},
{gauge, true, "storage.compression.minlz storage.compression.snappy storage.compression.zstd",
 "bytes cr"},
{counter, true, "storage.disk.io storage.disk.weightedio", "time"},
{counter, true, "storage.disk.read storage.disk.write", "bytes count time"},
{gauge, true, "storage.disk.read-max storage.disk.write-max", "bytespersecond iops"},
{counter, true,
 "storage.flush.ingest storage.value_separation.value_retrieval storage.wal.failover.switch",
 "count"},
{gauge, true, "storage.ingest storage.keys.range-key-set storage.keys.tombstone", "count"},
{counter, true, "storage.iterator.block-load", "bytes cached-bytes read-duration"},
{counter, true,
 "storage.iterator.category-backup.block-load storage.iterator.category-batch-eval.block-load "
 "storage.iterator.category-crdb-unknown.block-load "
 "storage.iterator.category-intent-resolution.block-load "
 "storage.iterator.category-mvcc-gc.block-load "
 "storage.iterator.category-pebble-compaction.block-load "
 "storage.iterator.category-pebble-get.block-load "
 "storage.iterator.category-pebble-ingest.block-load "
 "storage.iterator.category-range-snap.block-load storage.iterator.category-rangefeed.block-load "
 "storage.iterator.category-replication.block-load "
 "storage.iterator.category-scan-background.block-load "
 "storage.iterator.category-scan-regular.block-load storage.iterator.category-unknown.block-load",
 "bytes cached-bytes latency-sum"},
{counter, true, "storage.iterator.external storage.iterator.internal", "seeks steps"},
{counter, true, "storage.secondary-cache",
 "evictions reads-full-hit reads-multi-block reads-multi-shard reads-no-hit reads-partial-hit "
 "reads-total write-back-failures"},
{gauge, true, "storage.secondary-cache storage.value_separation.blob_files", "count size"},
{gauge, true, "storage.value_separation.value_bytes", "referenced unreferenced"},
{counter, true, "storeliveness.heartbeat storeliveness.message_handle", "failures successes"},
{gauge, true, "storeliveness.support_for storeliveness.support_from", "stores"},
{counter, true, "storeliveness.support_withdraw txnrecovery", "failures"},
{gauge, true, "storeliveness.transport",
 "receive-queue-bytes receive-queue-size send-queue-bytes send-queue-size"},
{counter, true, "storeliveness.transport",
 "receive_dropped received send-queue-idle send_dropped sent"},
{gauge, false, "sys", "goroutines rss totalmem"},
{gauge, false, "sys.cpu.combined sys.cpu.host.combined", "percent-normalized"},
{counter, false, "sys.cpu.now sys.cpu.sys sys.cpu.user sys.gc.assist sys.gc.pause", "ns"},
{gauge, false, "sys.cpu.sys sys.cpu.user sys.gc.pause", "percent"},
{gauge, false, "sys.gc.stop sys.go.pause.other sys.go.stop.other", "ns"},
{gauge, false, "sys.go", "allocbytes limitbytes totalbytes"},
{gauge, false, "sys.go.heap", "heapfragmentbytes heapreleasedbytes heapreservedbytes"},
{counter, false, "sys.host.disk.io sys.host.disk.weightedio", "time"},
{counter, false, "sys.host.disk.read sys.host.disk.write", "bytes count time"},
{counter, false, "sys.host.net.recv", "bytes drop err packets"},
{counter, false, "sys.host.net.send", "bytes drop err packets tcp_timeouts"},
{counter, false, "sys.host.net.send.tcp",
 "fast_retrans_segs loss_probes retrans_segs slow_start_retrans"},
{counter, false, "tenant.consumption",
 "cross_region_network_ru external_io_egress_bytes external_io_ingress_bytes kv_request_units "
 "pgwire_egress_bytes read_batches read_bytes read_requests request_units sql_pods_cpu_seconds "
 "write_batches write_bytes write_requests"},
{counter, false, "tenant.sql_usage",
 "cross_region_network_ru estimated_cpu_seconds estimated_kv_cpu_seconds "
 "estimated_replication_bytes external_io_egress_bytes external_io_ingress_bytes kv_request_units "
 "pgwire_egress_bytes read_batches read_bytes read_requests request_units sql_pods_cpu_seconds "
 "write_batches write_bytes write_requests"},
{counter, false, "timeseries.write", "bytes errors samples"},
{counter, false, "txn",
 "aborts commit_waits commits commits1PC commits_read_only condensed_intent_spans "
 "condensed_intent_spans_rejected count_limit_on_response count_limit_rejected "
 "inflight_locks_over_tracking_budget parallelcommits prepares"},
{counter, false, "txn.refresh",
 "auto_retries fail fail_with_condensed_spans memory_limit_exceeded success success_server_side"},
{counter, false, "txn.restarts",
 "asyncwritefailure commitdeadlineexceeded exclusionviolation readwithinuncertainty serializable "
 "txnaborted txnpush unknown writetooold"},
{counter, false, "txn.rollbacks txn.rollbacks.async", "failed"},
{counter, false, "txn.write_buffering",
 "disabled_after_buffering memory_limit_exceeded num_enabled"},
{counter, true, "txnrecovery.successes", "aborted committed pending"},
{gauge, true, "txnwaitqueue.pushee txnwaitqueue.query", "waiting"},
{histogram, true, "txnwaitqueue.pusher txnwaitqueue.query", "wait_time"},
{counter, false, "",
 "admission.raft.paused_replicas_dropped_msgs changefeed.buffer_entries_mem.acquired "
 "changefeed.buffer_entries_mem.released changefeed.network.bytes_in changefeed.network.bytes_out "
 "changefeed.schema_registry.registrations changefeed.schema_registry.retry_count "
 "changefeed.schemafeed.table_history_scans changefeed.schemafeed.table_metadata_nanos "
 "changefeed.usage.error_count distsender.batches distsender.batches.partial "
 "distsender.circuit_breaker.replicas.tripped_events distsender.errors.inleasetransferbackoffs "
 "distsender.errors.notleaseholder distsender.rangefeed.error_catchup_ranges "
 "distsender.rangefeed.restart_ranges distsender.rangelookups distsender.rpc.sent.local "
 "distsender.rpc.sent.nextreplicaerror distsender.slow.replicarpcs exec.error exec.success "
 "gossip.callbacks.processed gossip.connections.refused jobs.metrics.task_failed "
 "kv.prober.planning_attempts kv.prober.planning_failures "
 "kvflowcontrol.tokens.send.regular.deducted.prevent_send_queue log.buffered.messages.dropped "
 "log.otlp.sink.grpc.transparent_retries logical_replication.kv.update_too_old "
 "logical_replication.kv.value_refreshes rpc.client.bytes.egress rpc.client.bytes.ingress "
 "rpc.connection.failures rpc.connection.heartbeats sql.contention.resolver.failed_resolutions "
 "sql.contention.resolver.retries sql.contention.txn_id_cache.miss "
 "sql.contention.txn_id_cache.read sql.disk.distsql.spilled.bytes.read "
 "sql.disk.distsql.spilled.bytes.written sql.distsql.cumulative_contention_nanos "
 "sql.distsql.flows.total sql.distsql.queries.spilled sql.distsql.queries.total "
 "sql.insights.anomaly_detection.evictions sql.stats.cleanup.rows_removed "
 "sql.stats.discarded.current sql.stats.flush.done_signals.ignored "
 "sql.stats.ingester.num_processed sql.vecindex.successful_splits sqlliveness.is_alive.cache_hits "
 "sqlliveness.is_alive.cache_misses sys.cgocalls sys.go.heap.allocbytes sys.uptime "
 "txn.parallelcommits.auto_retries txn.write_buffering.batches.fully_handled"},
{counter, true, "",
 "addsstable.delay.enginebackpressure addsstable.delay.total follower_reads.success_count "
 "intentresolver.async.throttled kv.closed_timestamp.policy_change "
 "kv.closed_timestamp.policy_latency_info_missing kv.concurrency.locks_shed_due_to_memory_limit "
 "kv.concurrency.num_lock_shed_due_to_memory_limit_events "
 "kv.rangefeed.closed_timestamp.slow_ranges.cancelled kv.rangefeed.mux_stream_send.slow_events "
 "kv.rangefeed.scheduled_processor.queue_timeout kv.replica_circuit_breaker.num_tripped_events "
 "kv.replica_read_batch_evaluate.dropped_latches_before_eval "
 "kv.replica_read_batch_evaluate.without_interleaving_iter kv.split.estimated_stats "
 "kv.split.total_bytes_estimates queue.replicagc.processingnanos queue.replicagc.removereplica "
 "queue.replicate.priority_inversion.requeue queue.replicate.priority_inversion.total "
 "raft.commands.proposed raft.commands.reproposed.new-lai raft.commands.reproposed.unchanged "
 "raft.fortification.skipped_no_support raft.fortification_resp.accepted "
 "raft.fortification_resp.rejected raft.process.tickingnanos raft.process.workingnanos "
 "raft.storage.error raft.storage.read_bytes raftlog.truncated "
 "ranges.decommissioning.nudger.enqueue "
 "ranges.decommissioning.nudger.not_leaseholder_or_invalid_lease rebalancing.lease.transfers "
 "rebalancing.range.rebalances rebalancing.state.imbalanced_overfull_options_exhausted "
 "replicas.cpunanospersecond rocksdb.block.cache.hits rocksdb.block.cache.misses "
 "rocksdb.bloom.filter.prefix.checked rocksdb.bloom.filter.prefix.useful "
 "storage.batch-commit.count storage.batch-commit.duration storage.block-load.queued "
 "storage.shared-storage.read storage.shared-storage.write storage.single-delete.ineffectual "
 "storage.single-delete.invariant-violation storage.wal.bytes_in storage.wal.bytes_written "
 "storeliveness.support.withdraw.successes subsume.locks_written tscache.skl.rotations "
 "txn.commit_waits.before_commit_trigger txnwaitqueue.deadlocks_total"},
{gauge, false, "",
 "admission.scheduler_latency_listener.p99_nanos backup.last-failed-time.kms-inaccessible "
 "build.timestamp changefeed.buffer_entries.allocated_mem changefeed.progress_skew.span "
 "changefeed.progress_skew.table changefeed.usage.table_bytes cloud.open_readers "
 "cloud.open_writers cluster.preserve-downgrade-option.last-updated "
 "distsender.batches.async.in_progress distsender.circuit_breaker.replicas.count "
 "distsender.circuit_breaker.replicas.probes.running distsender.circuit_breaker.replicas.tripped "
 "gossip.callbacks.pending gossip.connections.incoming gossip.connections.outgoing "
 "jobs.running_non_idle kv.prober.write.quarantine.oldest_duration "
 "kv.streamer.batches.in_progress kv.streamer.batches.throttled kvflowcontrol.send_queue.bytes "
 "kvflowcontrol.send_queue.count kvflowcontrol.send_queue.scheduled.deducted_bytes "
 "kvflowcontrol.send_queue.scheduled.force_flush liveness.heartbeatsinflight liveness.livenodes "
 "node-id requests.slow.distsender schedules.error schedules.malformed sql.conns "
 "sql.conns_waiting_to_hash sql.distsql.vec.openfds sql.insights.anomaly_detection.fingerprints "
 "sql.insights.anomaly_detection.memory sql.pre_serve.mem.cur sql.schema.invalid_objects "
 "sql.schema_changer.object_count sql.temp_object_cleaner.active_cleaners sql.txns.open "
 "sql.vecindex.pending_splits_merges sys.cgo.allocbytes sys.cgo.totalbytes sys.fd.open "
 "sys.fd.softlimit sys.go.stack.systembytes sys.host.disk.iopsinprogress "
 "sys.runnable.goroutines.per.cpu tenant.cost_client.blocked_requests "
 "tenant.sql_usage.provisioned_vcpus txn.condensed_intent_spans_gauge"},
{gauge, true, "",
 "admission.io.overload admission.raft.paused_replicas "
 "abortspanbytes capacity gcbytesage intentage intentbytes intentcount keybytes keycount "
 "kv.closed_timestamp.max_behind_nanos kv.rangefeed.closed_timestamp.slow_ranges "
 "kv.replica_circuit_breaker.num_tripped_replicas kv.tenant_rate_limit.current_blocked "
 "kv.tenant_rate_limit.num_tenants leases.preferences.less-preferred leases.preferences.violating "
 "livebytes livecount lockbytes lockcount raft.entrycache.bytes raft.entrycache.size "
 "raft.rcvd.queued_bytes raft.transport.send-queue-bytes raft.transport.send-queue-size "
 "raftlog.behind raftlog.size.max raftlog.size.total range.snapshots.delegate.in-progress "
 "rangekeybytes rangekeycount ranges rangevalbytes rangevalcount replicas "
 "requests.backpressure.split rocksdb.block.cache.usage rocksdb.encryption.algorithm "
 "rocksdb.memtable.total-size storage.block-load.active storage.compression.cr "
 "storage.disk.iopsinprogress storage.flush.utilization storage.sstable.remote.bytes "
 "storage.sstable.remote.count sysbytes syscount totalbytes tscache.skl.pages "
 "txnwaitqueue.pusher.slow txnwaitqueue.pusher.waiting valbytes valcount"},
{histogram, false, "",
 "admission.elastic_cpu.over_limit_durations changefeed.usage.query_duration go.scheduler_latency "
 "gossip.callbacks.pending_duration gossip.callbacks.processing_duration "
 "liveness.heartbeatlatency logical_replication.batch_hist_nanos "
 "logical_replication.commit_latency round-trip-default-class-latency round-trip-latency "
 "round-trip-raft-class-latency round-trip-rangefeed-class-latency "
 "round-trip-system-class-latency txn.durations txn.restarts"},
{histogram, true, "",
 "kv.concurrency.latch_conflict_wait_durations raft.quota_pool.percent_used "
 "rebalancing.replicas.cpunanospersecond rebalancing.replicas.queriespersecond "
 "storeliveness.callbacks.processing_duration"},
// Not in that list, and on the page of every recorded node.
{gauge, false, "", "seconds_until_enterprise_license_expiry"},
