# The checks that every change must pass. `.ci/run` does the same on any machine.
name: ci

on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # by release.yml

permissions:
  contents: read

concurrency:
  group: ci-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  checks:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
          cache-dependency-path: "**/*.sum"
      - uses: actions/setup-python@v6 # for Ivy
        with:
          python-version: "3.10"
      - name: Install Java and strace
        run: |
          sudo apt-get update -q
          sudo apt-get install -qy --no-install-recommends default-jre-headless strace
      - run: .ci/run

  workflows:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
          cache: false # the job above saves the cache
      - run: make lint-workflows
