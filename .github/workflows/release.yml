# SPDX-License-Identifier: Apache-2.0
# Builds and tries the packages. For a tag, it attaches them to a draft release.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  build:
    runs-on: ubuntu-24.04
    container: debian:12
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - name: Compare the tag with the version
        if: github.ref_type == 'tag'
        run: grep -Fx "version = \"${GITHUB_REF_NAME#v}\"" pyproject.toml
      - name: Install the build requirements
        run: |
          sed -i 's/^Types: deb$/Types: deb deb-src/' /etc/apt/sources.list.d/debian.sources
          apt-get update
          # The archive has the sources of current versions only.
          apt-get upgrade -y
          apt-get install -y --no-install-recommends cyclonedds-dev dpkg-dev file mkdocs-material patchelf
          tools/setup --run
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: tools/package tarball deb wheel npm sources
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: build/packages
          if-no-files-found: error

  try:
    needs: build
    runs-on: ubuntu-24.04
    container: debian:${{ matrix.debian }}
    timeout-minutes: 20
    strategy:
      matrix:
        debian: [12, 13]
        package: [all_wheels, wheel, tarball, deb, npm]
        exclude:
          - {debian: 13, package: deb}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: /packages
      - if: matrix.package == 'all_wheels'
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates
      - if: matrix.package == 'all_wheels'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: tests/install/try_packages --inside ${{ matrix.package }}

  draft:
    if: github.ref_type == 'tag'
    needs: try
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: packages
      - name: Create the draft release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum braid* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." braid* SHA256SUMS
