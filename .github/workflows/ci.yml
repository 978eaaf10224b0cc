# Runs CI, and attaches the archives of `./apex dist` to the release of each version tag.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: "25", cache: maven}
      # .ci/run installs only as root. The runner has Python, Node.js, Go, Rust and Chromium; promtool is only unpacked.
      - run: |
          sudo apt-get update -qq
          sudo apt-get install -y -qq --no-install-recommends redis-tools python3-redis golang-gopkg-redis.v5-dev
      - run: .ci/run

  # Each archive is made and tried on its own processor.
  pack:
    if: github.ref_type == 'tag'
    needs: test
    strategy:
      matrix:
        include:
          - {platform: linux-x86_64, runner: ubuntu-24.04}
          - {platform: linux-arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: .ci/release
      - run: ./apex dist --platform ${{ matrix.platform }}
      # Fails if the tag is not the version in pom.xml.
      - run: ls "target/apexkv-${GITHUB_REF_NAME#v}-${{ matrix.platform }}.tar.gz"
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.platform }}
          path: target/apexkv-*.tar.gz

  release:
    needs: pack
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v4
        with: {merge-multiple: true}
      - run: |
          sha256sum apexkv-*.tar.gz > SHA256SUMS
          gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes
          gh release upload "$GITHUB_REF_NAME" apexkv-*.tar.gz SHA256SUMS --clobber
