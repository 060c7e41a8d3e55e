# Runs a million seeds of the simulator in 250 jobs. docs/internals/testing.md says what that costs.
name: sweep

on:
  workflow_dispatch:
    inputs:
      seeds:
        description: The seeds A to B-1
        default: 0..1000000
      campaign:
        description: A campaign of "odradek sim --help"
        default: default

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    outputs:
      shards: ${{ steps.shards.outputs.list }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - run: make build
      - uses: actions/upload-artifact@v5
        with:
          name: odradek
          path: bin/odradek
      - id: shards # a matrix may have 256 jobs
        run: echo "list=[$(seq -s, 0 249)]" >> "$GITHUB_OUTPUT"

  sweep:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.build.outputs.shards) }}
    env:
      SEEDS: ${{ inputs.seeds }}
      CAMPAIGN: ${{ inputs.campaign }}
      SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
    steps:
      - uses: actions/download-artifact@v6
        with:
          name: odradek
          path: bin
      - run: chmod +x bin/odradek
      - run: >-
          bin/odradek sim --seeds "$SEEDS" --campaign "$CAMPAIGN" --shard "$SHARD" --keep-going
          --junit results.xml --json results.json --report results.html
      - uses: actions/upload-artifact@v5
        if: always()
        with:
          name: results-${{ matrix.shard }}
          path: results.*
