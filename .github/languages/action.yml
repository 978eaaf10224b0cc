name: languages
description: Installs micromamba, and the required versions of Python, Node.js, Go, Rust and GCC.
runs:
  using: composite
  steps:
    - uses: actions/setup-python@v7
      with: {python-version-file: .python-version}
    - uses: actions/setup-node@v7
      with: {node-version: "26"}
    - uses: actions/setup-go@v7
      with: {go-version: "1.27", cache: false}
    - run: rustup toolchain install 1.100 --profile minimal --component clippy && rustup default 1.100
      shell: bash
    - uses: mamba-org/setup-micromamba@v3
    - run: |
        micromamba create -y -p "$RUNNER_TEMP/gcc" -c conda-forge gcc=16
        sudo ln -sf "$RUNNER_TEMP/gcc/bin/gcc" /usr/local/bin/gcc
      shell: bash
