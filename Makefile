# `make run` and `make test` need nothing but Go.

GO ?= go

.PHONY: run build demo docs test verify verify-tests verify-seeds explore determinism hashes lint race oracle transcripts sim speed mutants fuzz bench interop failover maelstrom tla tla-full tla-traces tla-mutants bench-full

run: build
	bin/odradek serve --data data

build:
	$(GO) build -o bin/odradek ./cmd/odradek

# Plants a historical bug, and lets the simulator find, shrink and explain it.
demo:
	$(GO) run ./mutants go partition/high_watermark_below_min_isr build -o bin/odradek-mutant ./cmd/odradek
	@.ci/demo bin/odradek-mutant

# Updates the output of seeds that the README and the guides show. `make test` runs their commands,
# but ignores the numbers in this output; `make hashes` compares them.
docs:
	$(GO) test -vet=off -count=1 ./cmd/odradek -run 'TestGuides/(readme|testing)' -seed-output $(or $(SEED_OUTPUT),update)

# Builds the documentation into a site with a search, in bin/site. Needs Python 3, and installs MkDocs
# from PyPI. It fails if a link is broken, or a page is missing in docs/site/mkdocs.yml.
.PHONY: site
site:
	docs/site/build

# Required for every change: all tests in short form, including the golden scripts recorded
# from Apache Kafka, and some simulated seeds. The run is deterministic and takes less than 5
# minutes on two slow cores, including the build. `make verify` runs all cases of long tests.
# The codebase rules (internal/house) run first: their test compiles every package, which would
# happen twice if it ran in parallel with the others. `make lint` runs vet and checks imports.
test: build
	$(GO) test -short -vet=off ./internal/house
	$(GO) test -short -vet=off ./...
	bin/odradek sim --seeds 0..120
	bin/odradek sim --seeds 0..200 --campaign crashes --small
	bin/odradek sim --seeds 0..200 --campaign lose-disks --small
	@$(MAKE) --no-print-directory determinism HASHED=0..20

# Simulator campaigns in which no acknowledged record may be lost: see sim/campaign/campaign.go.
CAMPAIGNS := crashes lose-disks lose-all-but-one truncate-tail lose-voter bit-rot damage-files lose-quorum restore-quorum

# All tests with all their cases, and more simulated seeds. Also deterministic.
verify: verify-tests verify-seeds

verify-tests: build
	$(GO) test -vet=off -timeout 20m $(if $(SKIPPED_TESTS),-skip $(SKIPPED_TESTS)) ./...
	$(GO) test -vet=off -tags synctests ./kafkatest/examples

# CI runs fewer seeds.
.PHONY: seeds-sample
seeds-sample:
	@$(MAKE) --no-print-directory verify-seeds DEFAULT_SEEDS=120..300 GROUP_SEEDS=0..20 CAMPAIGN_SEEDS=0..8 HASHED=20..30

DEFAULT_SEEDS ?= 120..1200
GROUP_SEEDS ?= 0..200
CAMPAIGN_SEEDS ?= 0..50
verify-seeds: build
	@set -e; seeds() { \
		echo "bin/odradek sim --seeds $$*"; \
		bin/odradek sim --seeds "$$@"; \
	}; \
	seeds $(DEFAULT_SEEDS); \
	seeds $(GROUP_SEEDS) --groups --journal; \
	for campaign in $(CAMPAIGNS); do seeds $(CAMPAIGN_SEEDS) --campaign $$campaign; done
	@$(MAKE) --no-print-directory determinism

# Runs the simulator and property tests with new seeds for TIME, and adds the sweeps to
# docs/evaluate/search.txt. A failure is printed with the command that repeats it.
TIME ?= 1h
explore: build
	$(GO) run ./sim/explore run $(TIME)

# Checks that seeds have the same trace hashes in another process with other runtime settings.
HASHED ?= 0..100
determinism: build
	bin/odradek sim --seeds $(HASHED) --hashes > bin/hashes.1
	GOMAXPROCS=1 GOGC=20 bin/odradek sim --seeds $(HASHED) --hashes > bin/hashes.2
	cmp bin/hashes.1 bin/hashes.2

# Compares the trace hashes of many seeds with those in sim/testdata/hashes.txt, which a
# refactoring must not change. It prints the command that shows the first difference. RECORD=1
# writes the file: seeds 0..1000, and 0..200 with --groups --journal. See sim/world/trace.go.
hashes: build
	.ci/hashes $(if $(RECORD),record 1000 200)
	@$(MAKE) --no-print-directory docs SEED_OUTPUT=$(if $(RECORD),update,compare)

# Runs a fixed set of drawn seeds, and lists the functions of node that never ran.
.PHONY: coverage
coverage:
	@GO=$(GO) .ci/coverage 1000 50 $(CAMPAIGNS)

# This gofmt cannot parse the generic methods in streams. `make streams-test` checks them.
UNFORMATTED := gofmt -l $(filter-out streams/,$(wildcard */))
# Nor can golines. internal/house limits the length of their lines.
LINT_TOOL := $(GO) tool -modfile=.ci/tools.mod
GOLINES := $(LINT_TOOL) golines --max-len=120 --tab-len=4 --base-formatter=gofmt --no-reformat-tags
lint:
	@test -z "$$($(UNFORMATTED))" || { $(UNFORMATTED); echo "gofmt: the files above"; exit 1; }
	@files=$$($(GOLINES) -l $(filter-out streams/,$(wildcard */))) && test -z "$$files" || \
		{ echo "golines: wrap the long lines in $$files"; exit 1; }
	$(GO) vet ./...
	$(GO) tool staticcheck ./...
	$(LINT_TOOL) depguard ./...

# Checks the files in .github/workflows, and their scripts if shellcheck is installed.
.PHONY: lint-workflows
lint-workflows:
	$(GO) run github.com/rhysd/actionlint/cmd/actionlint@v1.7.12

# Looks for known vulnerabilities in what the image and releases contain.
.PHONY: vuln
vuln:
	GO=$(GO) .ci/vuln

race:
	$(GO) test -race -timeout 2h ./...

# Short samples of race, mutants and interop. Only node/host and what is built on it has goroutines.
.PHONY: race-sample mutants-sample interop-sample
race-sample:
	$(GO) test -race -short -vet=off ./node/host/... ./kafkatest/...

mutants-sample:
	$(GO) run ./mutants partition/high_watermark_below_min_isr storage/acknowledged_before_sync \
		producers/retry_looks_like_gap transactions/last_stable_offset_off_by_one \
		coordinator/continues_after_failed_load

interop-sample:
	$(GO) test -tags interop -vet=off -count=1 -timeout 15m -v ./interop \
		-run 'TwentyKills|LossBehind|SyncedBetween|LastOfNReplicas|RollingRestartLoses|OpenTransactionSurvives'

# Records the golden scripts with Apache Kafka 4.4.0 (needs Java and Maven Central).
oracle:
	$(GO) run ./conformance/record

# Records what Kafka's command line tools print, with both brokers (needs Java and Maven Central).
transcripts:
	$(GO) test -tags interop ./cmd/odradek -run TranscriptsHave -record

sim: build
	bin/odradek sim --seeds $(or $(SEEDS),0..10000)

# Measures the speed of the simulator on one core.
speed: build
	bin/odradek sim --speed all

# Gives each bug in the directory mutants two CPU minutes of default seeds, and then checks that the
# seeds or the test in its header find it. Writes mutants/results.tsv. All of them take about five CPU
# hours. ARGS: flags, names or directories, such as "-cpu 20s storage".
mutants:
	$(GO) run ./mutants survey -write-table $(ARGS)
	$(GO) run ./mutants -write-table $(ARGS)

# Tests the real binary with unmodified Kafka clients and tools, kill -9 and strace. Tests are
# skipped if a program is missing. CHAOS is the duration of the tests with random faults.
interop:
	ODRADEK_CHAOS=$(or $(CHAOS),60s) $(GO) test -tags interop -timeout 90m -v ./interop ./interop/browser ./cmd/odradek ./torture/...

# Cuts the power of the real binary at each sync, and checks the tool itself: docs/internals/crash_states.md.
# Needs Linux, root and FUSE; the sample succeeds without them. ARGS: more flags, such as "-seed 2".
.PHONY: crash crash-sample
crash: build
	$(GO) run ./interop/crash $(ARGS) run
	$(GO) run ./interop/crash $(ARGS) places
	$(GO) run ./interop/crash $(ARGS) prove

crash-sample: build
	$(GO) run ./interop/crash -skip-without-fuse -mixtures 1 -again 0 run first-start journal roll offsets format

# Runs torture for SOAK on one cluster, plots what its nodes use in bin/soak/soak.svg, and fails if that does not level
# off: docs/internals/soak.md. Needs Linux. ARGS: more flags, such as "-rate 10".
SOAK ?= 2h
.PHONY: soak
soak: build
	rm -rf bin/soak
	$(GO) run ./torture/soak -for $(SOAK) $(ARGS) run

# Attacks clusters with generated requests for ATTACK: simulated ones, then real processes, of which it
# prints the most expensive requests. Then the same for the second act: a tenant that stores its worst
# data and leaves. ACTS=2 runs only that. ARGS: more flags, such as "-seed 100 -role tenant".
ATTACK ?= 1m
.PHONY: attack
attack: build
	@set -e; for act in $(or $(ACTS),1 2); do \
		(set -x; $(GO) run ./interop/attack -act $$act -simulated -for $(ATTACK) $(ARGS)); \
		(set -x; $(GO) run ./interop/attack -act $$act -for $(ATTACK) $(ARGS)); \
	done

# Tests the files in deploy, which is a module of its own: its tests have large dependencies.
# Tests that lack root or a program are skipped, or fail if DEPLOY_REQUIRED=1. One package runs at
# a time, so that the static binary is compiled once.
.PHONY: deploy-test image release
deploy-test:
	cd deploy && $(GO) test -count=1 -p 1 ./...

# Tests kafkatest with sarama and kafka-go in real time, in a module of its own, and measures how many
# seeds expose each mistake of kafkatest/examples. KAFKATEST_SEEDS=0..100 selects other seeds.
.PHONY: kafkatest-clients
kafkatest-clients:
	cd kafkatest/clients && $(GO) test -count=1 -tags synctests -timeout 30m $(ARGS) .
	cd kafkatest/examples && $(GO) test -count=1 -tags synctests -run Rates -rates

# The version of the image and of a release: from a tag such as v1.2.0, or else from the commit.
VERSION ?= $(patsubst v%,%,$(shell git describe --tags --match 'v[0-9]*' --dirty 2>/dev/null | sed -E 's/-([0-9]+)-g/+\1.g/' | grep . || \
	git log -1 --date=format:%Y%m%d%H%M --format=0.0.0-%cd.g%h 2>/dev/null))

# Builds the container image "odradek". ENGINE=podman uses Podman.
image:
	$(or $(ENGINE),docker) build -f Containerfile --build-arg VERSION=$(VERSION) -t $(or $(IMAGE),odradek) .

# The gate of a release: all checks, and then 20,000 new seeds without an alarm. It takes many hours.
# After an interruption the same command continues. See docs/internals/testing.md.
.PHONY: qualify mutants-found
qualify:
	GO=$(GO) .ci/qualify lint test verify streams-test streams-verify streams-interop race prove tla crash \
		mutants-found maelstrom interop kafkatest-clients deploy-test

mutants-found:
	$(GO) run ./mutants

# Builds binaries for Linux and macOS, and Debian packages, into dist. See deploy/release.sh.
release:
	GO=$(GO) VERSION=$(VERSION) deploy/release.sh

# Runs Maelstrom's workloads with maelstrom/harness: SEEDS seeds with 1, 3 and 5 nodes each.
# MAELSTROM=path also runs Maelstrom itself (needs Java).
maelstrom: build
	$(GO) run ./maelstrom/campaign -seeds $(or $(SEEDS),50) $(ARGS)
	maelstrom/run_maelstrom.sh "$(MAELSTROM)" bin/odradek

# The stream processing library is a module of its own, for Go 1.27. Without cgo, pebble needs no
# C compiler. docs/develop/streams.md describes these targets.
STREAMS_GO := GOTOOLCHAIN=go1.27.3 CGO_ENABLED=0 $(GO)
.PHONY: streams-test streams-verify streams-interop streams-oracle streams-bench streams-rename
streams-test:
	@files=$$("$$($(STREAMS_GO) env GOROOT)/bin/gofmt" -l streams) && test -z "$$files" || { echo "gofmt: $$files"; exit 1; }
	cd streams && $(STREAMS_GO) test -vet=off ./... && $(STREAMS_GO) vet ./...

# Compiles the broker with Go 1.27. ARGS="-seeds 1000" simulates more seeds.
streams-verify:
	cd streams/verify && $(STREAMS_GO) test -vet=off -timeout 60m -parallel 8 . $(ARGS)

streams-interop: build
	cd streams/verify && $(STREAMS_GO) test -vet=off -tags interop -timeout 90m -v -run 'Kill9|Guide|Outside|Example' . -chaos $(or $(CHAOS),60s)

streams-oracle:
	cd streams/verify && $(STREAMS_GO) run ./record $(ARGS)

streams-bench: build
	cd streams/verify && $(STREAMS_GO) run ./bench $(ARGS)

# streams/go.mod defines the import path of the library. TO=example.org/streams changes it everywhere.
streams-rename:
	@test -n "$(TO)" || { echo "set TO to the new import path"; exit 1; }
	old=$$(sed -n 's/^module //p' streams/go.mod); \
		grep -rlF "$$old" streams README.md docs | xargs perl -pi -e "s#(?<!/)\Q$$old\E#$(TO)#g"

# Runs every fuzz target for FUZZTIME.
FUZZTIME ?= 20s
fuzz:
	@grep -rl --include='*_test.go' '^func Fuzz' cmd node faults checker maelstrom | while read -r file; do \
		sed -n 's/^func \(Fuzz[A-Za-z0-9]*\).*/\1/p' "$$file" | while read -r target; do \
			echo "$$(dirname "$$file") $$target"; \
			$(GO) test "./$$(dirname "$$file")" -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) </dev/null || exit 1; \
		done || exit 1; \
	done

# Measures the broker in one short round, without the measurements that need other programs. Profiles
# are written to bin/profiles. PEER=kafka,kafka-fsync also measures Apache Kafka, with default settings
# and with an fsync before each acknowledgement (needs Java and Maven Central). ARGS: more flags.
bench: build
	$(GO) test ./node/access -run '^$$' -bench Decide
	$(GO) run ./bench -peer "$(PEER)" -skip '^(Java|librdkafka|streams)' -profiles bin/profiles $(ARGS)

# Updates docs/evaluate/performance.json, its page and the table in README.md after each measurement, and
# skips those of the last day. Needs 25 GB of disk space and two and a half hours. ARGS=-summary measures
# only the first table of the page, in half an hour.
bench-full: build
	$(GO) run ./bench -peer kafka,kafka-fsync -rounds 3 -length 20s -publish -keep 24h \
		-compact 10000000 -queue 10000000 -tiered 2000 $(ARGS)

# Writes docs/evaluate/size.json, its page and its plot: the costs of three nodes with many partitions,
# connections and groups, and of 100 simulated brokers. Needs Linux, 8 GB of memory, 300,000 inodes and
# a "ulimit -n" of 20,000. ARGS: more flags, such as "-systems kafka -empty 1000 -written 1000".
.PHONY: bench-size
bench-size: build
	$(GO) run ./bench/size -empty 1000,10000,30000,100000 -written 1000,3000,10000 -connections 1000,10000 \
		-groups 500,5000 -brokers 10,30,100 -metadata-limit -json docs/evaluate/size.json -page docs/evaluate/size.md $(ARGS)

# Measures how long a producer is blocked when the partition's leader is killed, shut down or
# suspended, in a cluster of three nodes. ARGS: more flags, such as "-rounds 5 -set
# broker.session.timeout.ms=1000", or "-how hole" for dropped packets (needs root on Linux).
failover: build
	$(GO) run ./bench/failover $(ARGS)

# Checks the proofs in the directory proof, that each action of their models can happen, and that each
# rule is needed. Installs Ivy into bin/ivy, which needs Python 3.10 or micromamba. ONLY selects checks
# by their titles. For CI, prove-sample checks all proofs, but only some of the rules.
.PHONY: prove prove-sample
prove:
	@proof/install
	bin/ivy/venv/bin/python proof/check.py '$(ONLY)'

prove-sample:
	@proof/install
	bin/ivy/venv/bin/python proof/check.py --sample

# Checks the TLA+ specifications: models that hold, and models with a historical bug that violate
# a property. Needs Java and Maven Central, or TLA2TOOLS_JAR. Otherwise it is skipped, or fails if
# TLA_REQUIRED=1.
tla: tla-sample
	$(GO) run ./tla

# For CI: a few of the models, and traces of the simulator, which change with the code.
.PHONY: tla-sample
tla-sample:
	$(GO) run ./tla -only IsrReplication_law
	$(GO) run ./tla -only IsrReplication_A8
	$(GO) run ./tla -only MetaQuorum_good
	$(GO) run ./tla -only Transactions
	$(GO) run ./tla/traces -campaign lose-disks -seeds 1..8
	$(GO) run ./tla/traces -campaign truncate-tail -seeds 14..15
	$(GO) run ./tla/traces -campaign truncate-tail -seeds 1..3
	$(GO) run ./tla/traces -campaign crashes -seeds 23..24
	$(GO) run ./tla/traces -campaign lose-disks -seeds 111..112
	$(GO) run ./tla/txntraces -seeds 0..4

# Checks the large models as well, and prints the progress every minute.
tla-full:
	$(GO) run ./tla -full -memory 4g

# Checks that runs of the simulator are behaviours of the specification. SEEDS=A..B; CAMPAIGN is
# crashes, lose-disks, lose-all-but-one or truncate-tail; VARIANTS is the number of traces with an error in one line, of each kind.
tla-traces:
	$(GO) run ./tla/traces -campaign $(or $(CAMPAIGN),lose-disks) -seeds $(or $(SEEDS),0..100) -variants $(or $(VARIANTS),0)

# Shows which replication mutants are detected by checking traces alone. MUTANTS selects others.
tla-mutants:
	@for mutant in $$($(GO) run ./mutants list $(or $(MUTANTS),partition)); do \
		echo "$$mutant"; \
		$(GO) run ./mutants go $$mutant run ./tla/traces -most 1 -lines 400 \
			-campaign $(or $(CAMPAIGN),lose-disks) -seeds $(or $(SEEDS),2..14) 2>&1 | \
			awk '/^rejected:/ && n++ || /^ / { next } { print "    " $$0 }'; \
	done
