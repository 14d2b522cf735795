"""Holds the modules of tools/lint."""
