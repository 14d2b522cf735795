"""The library of the tools that make and publish a release."""
