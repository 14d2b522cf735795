name: Toolchain
description: Installs micromamba, which tools/testing/conda_tools and a release also need, and with it GCC, CMake, Python and Node.js.
runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        init-shell: none
        generate-run-shell: false
    - run: tools/toolchain install
      shell: bash
