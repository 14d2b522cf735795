add_compile_options($<$<CONFIG:Release>:-O2>)  # As exporter/.

configure_file(config/version.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/version.cpp @ONLY)

faultline_library(faultline_common
  SOURCES
    api/codecs.cpp api/plan.cpp api/reservations.cpp
    base/clock.cpp base/descriptor.cpp base/duration_text.cpp base/files.cpp base/gzip.cpp base/io_queue.cpp base/log.cpp base/printable.cpp base/process_id.cpp base/renewed.cpp
    base/lock_file.cpp base/state_home.cpp
    base/result.cpp base/scram.cpp base/standard_output.cpp base/startup_pages.cpp base/text.cpp base/url.cpp base/url_secrets.cpp base/utf8.cpp
    cluster/alerts.cpp cluster/fault_kinds.cpp cluster/hit_counter.cpp cluster/identity.cpp cluster/measured.cpp cluster/node_history.cpp cluster/node_names.cpp
    cluster/membership.cpp cluster/steady_state.cpp cluster/explanations.cpp cluster/links.cpp cluster/node_status.cpp
    cluster/advice.cpp cluster/localities.cpp cluster/problem_kinds.cpp cluster/system_ranges.cpp cluster/upgrade.cpp
    config/man_page.cpp config/options.cpp
    input/secret.cpp input/text.cpp input/token_book.cpp
    net/address_book.cpp net/allowed_host.cpp net/event_loop.cpp net/names_file.cpp net/source_refusal.cpp net/tcp_socket.cpp
    pgwire/broken_connection.cpp pgwire/client_fault.cpp pgwire/fault_policy.cpp pgwire/generated_names.cpp pgwire/interceptor.cpp
    pgwire/lost_reply.cpp pgwire/open_transaction.cpp pgwire/refused_commit.cpp pgwire/refused_statement.cpp
    pgwire/row_counter.cpp pgwire/session_tracker.cpp pgwire/statements.cpp pgwire/transaction.cpp pgwire/write_account.cpp
    pgwire/session_ledger.cpp pgwire/split_query.cpp
    poll/wakeup.cpp
    recording/line_reader.cpp recording/recording.cpp recording/summary.cpp
    report/answer.cpp report/answer_html.cpp report/chart.cpp report/checks.cpp report/formats.cpp report/html.cpp report/remedy.cpp report/sentences.cpp report/tables.cpp
    report/bounds.cpp report/first_screen.cpp report/impact_sentence.cpp report/subjects.cpp
    wire/activity_json.cpp wire/frame_json.cpp wire/json_lenient.cpp wire/json_read.cpp wire/schema_check.cpp wire/snapshot_diff.cpp
    wire/snapshot_read.cpp base/spawn.cpp
    ${CMAKE_CURRENT_BINARY_DIR}/version.cpp
  LINKS
    OpenSSL::SSL ZLIB::ZLIB spdlog::spdlog nlohmann_json::nlohmann_json CLI11::CLI11 Boost::url
    Threads::Threads)

# Apart, so that the helper and the simulator do not load libcurl and its many libraries.
faultline_library(faultline_http
  SOURCES
    client/chaos_client.cpp client/connection.cpp client/exporter_client.cpp client/prometheus_client.cpp
    config/service_flags.cpp
    net/calls.cpp net/exchange.cpp net/http_call.cpp net/http_service.cpp net/tls_trust.cpp net/certificate_dates.cpp
  LINKS faultline_common CURL::libcurl)

# Apart, so that Beast's and Asio's templates for HTTP, TLS and WebSockets are compiled once.
faultline_library(faultline_server
  SOURCES net/http_server.cpp net/server_request.cpp net/server_stream.cpp net/server_tls.cpp net/websocket.cpp
  LINKS faultline_common)

# Apart, so that the helper and the simulator do not load prometheus-cpp.
faultline_library(faultline_metrics SOURCES metrics/families.cpp metrics/registry.cpp LINKS faultline_common prometheus-cpp::core)

# Apart, so that only the helper and the command line carry it.
faultline_library(faultline_relay SOURCES pgwire/relay.cpp LINKS faultline_common)

# Apart, so that only the programs that read YAML need libyaml.
faultline_library(faultline_yaml
  SOURCES input/yaml.cpp
  LINKS faultline_common PkgConfig::LIBYAML)

faultline_library(faultline_kubernetes SOURCES kubernetes/api_server.cpp kubernetes/login.cpp LINKS faultline_http faultline_yaml)
