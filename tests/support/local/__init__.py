"""Starts Faultline's programs as local processes, for the tests."""
