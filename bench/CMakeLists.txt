# A measuring program, whose figures are printed by bench/run.
faultline_program(bench_stream OUTPUT bench_stream
  SOURCES stream/main.cpp stream/readers.cpp stream/senders.cpp
  LINKS faultline_exporter CLI11::CLI11)
