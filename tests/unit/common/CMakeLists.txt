faultline_test(unit_common LABEL unit
  COMPUTES "Report.*:Summary.*:Headline.*:Story.*:FiveNodes.*:Run*:QuietRun.*:LoseOneNode.*"
  SOURCES
    address_book_test.cpp calls_test.cpp http_call_test.cpp http_response_test.cpp https_call_test.cpp json_read_test.cpp
    read_file_test.cpp recording_test.cpp report_formats_test.cpp report_test.cpp result_test.cpp summary_test.cpp utf8_test.cpp
    judge_live_test.cpp judge_partition_test.cpp judge_run_test.cpp url_secrets_test.cpp
    report_result_test.cpp
    judge_hidden_test.cpp judge_writes_test.cpp judge_recovery_test.cpp
    names_file_test.cpp http_service_test.cpp node_names_test.cpp renewed_test.cpp system_ca_test.cpp
    identity_test.cpp judge_untouched_test.cpp judge_held_test.cpp judge_returned_test.cpp judge_figures_test.cpp
    judge_maintenance_test.cpp
  LINKS faultline_judge faultline_http)

faultline_test(unit_input LABEL unit ONE_THREAD
  SOURCES input_text_test.cpp input_yaml_test.cpp input_property_test.cpp line_reader_test.cpp commit_watch_test.cpp
  LINKS faultline_yaml)
