# The site that `make site` builds with MkDocs. The script build, beside this file, fills docs_dir.
site_name: Odradek
docs_dir: ../../bin/site-source
site_dir: ../../bin/site
strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
theme:
  name: material
  font: false # the site loads nothing from other servers
  features: [navigation.tabs, content.code.copy, search.highlight]
hooks: [indent_lists.py]
markdown_extensions:
  - toc: {permalink: true}
  - sane_lists
  - pymdownx.highlight
  - pymdownx.superfences
nav:
  - Home: README.md
  - All pages: docs/README.md
  - Evaluate:
      - Odradek or Kafka?: docs/evaluate/comparison.md
      - Getting started: docs/evaluate/getting_started.md
      - Guarantees: docs/evaluate/guarantees.md
      - What is missing: docs/evaluate/missing.md
      - Performance: docs/evaluate/performance.md
      - Size: docs/evaluate/size.md
      - Testing a real cluster: docs/evaluate/torture.md
  - Develop:
      - Clients: docs/develop/clients.md
      - Work queues: docs/develop/queues.md
      - Compacted topics: docs/develop/compaction.md
      - Stream processing: docs/develop/streams.md
      - Testing your application: docs/develop/kafkatest.md
  - Operate:
      - Installing: docs/operate/deploy.md
      - Kubernetes: docs/operate/kubernetes.md
      - Running: docs/operate/running.md
      - Moving from Kafka: docs/operate/adopt.md
      - Monitoring: docs/operate/monitoring.md
      - Troubleshooting: docs/operate/troubleshooting.md
      - Recovery: docs/operate/recovery.md
      - Backup and restore: docs/operate/backup.md
      - Tiered storage: docs/operate/tiered_storage.md
      - Scaling: docs/operate/scaling.md
      - The metadata quorum: docs/operate/quorum.md
      - Racks: docs/operate/racks.md
      - Upgrades: docs/operate/upgrades.md
      - Encryption and logins: docs/operate/security.md
      - ACLs: docs/operate/acls.md
      - Quotas: docs/operate/quotas.md
      - Limits for clients: docs/operate/limits.md
  - Reference:
      - Settings: docs/reference/configuration.md
      - Metrics: docs/reference/metrics.md
      - Command line tools: docs/reference/tools.md
      - Protocol: docs/reference/protocol.md
  - Internals:
      - A tour of the code: docs/internals/tour.md
      - Design: docs/internals/design.md
      - Transactions: docs/internals/transactions.md
      - Testing: docs/internals/testing.md
      - Soak: docs/internals/soak.md
      - Crash states: docs/internals/crash_states.md
      - Performance goals: docs/internals/goals.md
      - Checkers of histories: checker/README.md
      - Proofs: proof/README.md
      - TLA+ specifications: tla/README.md
      - Traces and TLA+: tla/TRACES.md
      - Maelstrom: maelstrom/README.md
      - Helpers of the tests: internal/README.md
      - Contributing: CONTRIBUTING.md
      - Reporting a vulnerability: SECURITY.md
      - Changelog: CHANGELOG.md
