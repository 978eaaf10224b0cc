# Runs CI, and attaches the archives and the clients' packages to the release of each version tag.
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
    strategy:
      fail-fast: false
      matrix:
        script: [run, long]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      # CI builds the released commits, so it needs the whole history.
      - uses: actions/checkout@v7
        with: {fetch-depth: 0}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25", cache: maven}
      # The runner has Chromium.
      - uses: ./.github/languages
      # As root, the scripts install their tools, and tests can mount small file systems.
      - run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" .ci/${{ matrix.script }}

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
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: .ci/release
      - run: ./apex dist --platform ${{ matrix.platform }}
      # Fails if the tag is not the version in pom.xml.
      - run: ls "target/apexkv-${GITHUB_REF_NAME#v}-${{ matrix.platform }}.tar.gz"
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.platform }}
          path: target/apexkv-*.tar.gz

  packages:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: .ci/library
      - run: mkdir packages && ./apex dist --packages packages
      # Fails if the tag is not the version of each client.
      - run: |
          version=${GITHUB_REF_NAME#v}
          cp "clients/java/target/library/apexkv-client-$version"{,-sources,-javadoc}.jar packages
          ls "packages/apexkv-$version"{-py3-none-any.whl,.tgz,.crate}
      - uses: actions/upload-artifact@v7
        with: {name: packages, path: packages}

  release:
    needs: [pack, packages]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with: {merge-multiple: true}
      - run: |
          sha256sum apexkv-* THIRD-PARTY-NOTICES.txt > SHA256SUMS
          gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes
          gh release upload "$GITHUB_REF_NAME" apexkv-* THIRD-PARTY-NOTICES.txt SHA256SUMS --clobber
      # Go finds the versions of a module in a folder by tags that begin with that folder. A tag is never moved.
      - run: |
          tag=tags/clients/go/$GITHUB_REF_NAME
          if tagged=$(gh api "repos/$GH_REPO/git/ref/$tag" --jq .object.sha); then
            test "$tagged" = "$GITHUB_SHA"
          else
            gh api "repos/$GH_REPO/git/refs" -f "ref=refs/$tag" -f "sha=$GITHUB_SHA"
          fi
