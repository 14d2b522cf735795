"""Holds the code shared by the tools that make and publish a release."""
