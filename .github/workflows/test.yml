# Runs .ci/run on Linux, and the two commands of the README on each system.
# Started by hand, it continues the release check, except for the stages that need a copy of outside tests.
name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-latest
    # The stages install packages of Debian, and make network namespaces and containers.
    container:
      image: node:26-bookworm
      options: --privileged --init --volume /tmp
    timeout-minutes: ${{ github.event_name == 'workflow_dispatch' && 350 || 40 }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run ${{ github.event_name == 'workflow_dispatch' && 'all --minutes 330' || '' }}
      - uses: actions/upload-artifact@v4
        if: always() && github.event_name == 'workflow_dispatch'
        with:
          name: results
          path: .ci/results.tsv
          include-hidden-files: true

  readme:
    if: github.event_name != 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # Not `npm start -- --once`: PowerShell would remove the two dashes.
      - run: node dist/command.js demo --once
      - run: npm test
      # These depend most on the system, and .ci/run only imitates the other ones.
      - run: npx vitest run --project platform
        if: runner.os != 'Linux'
