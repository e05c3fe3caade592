# Runs .ci/run on Linux, and the two commands of the README on each system.
name: test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    strategy:
      fail-fast: false
      matrix:
        stages: ${{ fromJSON(github.event_name == 'schedule' && '["layouts", "manual", "variants", "durability", "seeds", "detection", "bugs", "imitations"]' || '[""]') }}
    runs-on: ubuntu-latest
    # The stages install packages of Debian, and make network namespaces and containers.
    container:
      image: node:20-bookworm
      options: --privileged --init --volume /tmp
    timeout-minutes: 100
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run ${{ matrix.stages }}

  readme:
    if: github.event_name != 'schedule'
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
          node-version: 24
          cache: npm
      - run: npm ci
      # Not `npm start -- --once`: PowerShell would remove the two dashes.
      - run: node dist/command.js demo --once
      - run: npm test
      # These depend most on the system, and .ci/run only imitates the other ones.
      - run: npx vitest run --project platform
        if: runner.os != 'Linux'
