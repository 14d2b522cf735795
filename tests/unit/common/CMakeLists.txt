faultline_test(unit_common LABEL unit
  SOURCES
    base/log_test.cpp base/read_file_test.cpp base/renewed_test.cpp base/result_test.cpp base/url_secrets_test.cpp base/utf8_test.cpp
    client/prometheus_client_test.cpp
    cluster/identity_test.cpp cluster/node_names_test.cpp net/address_book_test.cpp net/calls_test.cpp net/http_call_test.cpp
    net/http_response_test.cpp net/http_server_test.cpp net/http_service_test.cpp net/https_call_test.cpp net/names_file_test.cpp net/source_refusal_test.cpp net/system_ca_test.cpp
    poll/poller_test.cpp recording/recording_test.cpp recording/summary_test.cpp report/report_formats_test.cpp
    report/answer_test.cpp report/bounds_test.cpp report/report_result_test.cpp report/report_test.cpp wire/json_read_test.cpp pgwire/relay_test.cpp
    base/spawn_test.cpp base/url_test.cpp base/io_queue_test.cpp
  LINKS faultline_judge faultline_http faultline_relay faultline_server)

faultline_test(unit_input LABEL unit ONE_THREAD
  SOURCES
    input/input_property_test.cpp input/input_text_test.cpp input/input_yaml_test.cpp pgwire/client_fault_test.cpp pgwire/interceptor_test.cpp
    pgwire/statements_test.cpp
    recording/line_reader_test.cpp
  LINKS faultline_yaml)
