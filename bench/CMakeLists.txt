# Measuring programs; the tables are printed by bench/run.
faultline_program(bench_stream OUTPUT bench_stream
  SOURCES stream/main.cpp stream/readers.cpp stream/senders.cpp
  LINKS faultline_exporter CLI11::CLI11)

faultline_program(bench_healing OUTPUT bench_healing
  SOURCES healing/main.cpp
  LINKS faultline_exporter_observe faultline_sim_cluster)
