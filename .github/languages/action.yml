name: languages
description: Installs the versions of Python, Node.js, Go and Rust that the clients require.
runs:
  using: composite
  steps:
    - uses: actions/setup-python@v5
      with: {python-version-file: .python-version}
    - uses: actions/setup-node@v4
      with: {node-version: "26"}
    - uses: actions/setup-go@v5
      with: {go-version: "1.27", cache: false}
    - run: rustup toolchain install 1.100 --profile minimal --component clippy && rustup default 1.100
      shell: bash
