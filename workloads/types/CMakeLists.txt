# What workloads, checkers and targets agree on. It builds without Asio, as the checkers do.
cleave_library(cleave_types cleave_pch_core GLOB *.cc sql/*.cc LINK cleave_history)
