# The checks that are too slow for every change, or whose result changes from day to day.
# A job that fails keeps its log as an artifact. That of explore ends with the commands that
# repeat the failing seeds.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      time:
        description: How long to search with new seeds, such as 30m; at most 5h
        default: 3h

permissions:
  contents: read

defaults:
  run:
    shell: bash # sets pipefail

jobs:
  make:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        target: [verify-seeds, coverage, tla, prove, explore, mutants, race, vuln]
    env:
      TARGET: ${{ matrix.target }}
      TLA_REQUIRED: 1
      TIME: ${{ inputs.time || '3h' }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
          cache-dependency-path: "**/*.sum"
      - uses: actions/setup-python@v6 # for Ivy
        if: matrix.target == 'prove'
        with:
          python-version: "3.10"
      - name: make ${{ matrix.target }}
        timeout-minutes: 345 # leaves time for the upload
        run: |
          echo "commit $GITHUB_SHA" > "$RUNNER_TEMP/$TARGET.log" # a seed repeats only at its commit
          make "$TARGET" 2>&1 | tee -a "$RUNNER_TEMP/$TARGET.log"
      - uses: actions/upload-artifact@v5
        if: failure()
        with:
          name: failures-${{ matrix.target }}
          path: ${{ runner.temp }}/${{ matrix.target }}.log
      - uses: actions/upload-artifact@v5
        if: always() && matrix.target == 'explore'
        with:
          name: search-record
          path: docs/evaluate/search.txt
