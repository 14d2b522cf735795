faultline_library(chaosd_nethold
  SOURCES
    clients_held.cpp disk_held.cpp disks.cpp holder.cpp io_cgroup.cpp io_trial.cpp net_held.cpp netlink.cpp nft_table.cpp relay_held.cpp
    ruleset.cpp shaper.cpp sockets.cpp standby.cpp throttle_held.cpp witness.cpp
  LINKS chaosd_runtime faultline_relay PkgConfig::NL_ROUTE)
faultline_program(nethold OUTPUT faultline-nethold SOURCES main.cpp LINKS chaosd_nethold)
