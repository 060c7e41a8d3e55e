package main

import "context"

// measurement is the unit that is selected, run and saved. It may yield several rows.
type measurement struct {
	name   string
	method method
}

// method is a way to take a measurement. It adds the figures to e.
type method interface {
	measure(ctx context.Context, s *session, e *entry) error
}

// methodFunc is a method that starts what it needs by itself.
type methodFunc func(s *session, ctx context.Context, e *entry) error

func (f methodFunc) measure(ctx context.Context, s *session, e *entry) error {
	if err := s.stopShared(); err != nil {
		return err
	}
	return f(s, ctx, e)
}

// The names to which the summary and README.md refer.
const (
	franzClient      = "franz-go, 1 KB records"
	javaClient       = "Java client, 1 KB records"
	librdkafkaClient = "librdkafka, 1 KB records"
	large100         = "64 KB batches, 100 partitions"
	large1000        = "64 KB batches, 1,000 partitions"
	small6           = "1 KB batches, 6 partitions"
	oneInFlight      = "1 KB batches, one request at a time"
	busyLatency      = "end-to-end latency at 10,000 records/s"
	replicaLatency   = "three replicas: end-to-end latency at 500 records/s"
	tenConsumers     = "share group: 10 consumers"
	restartName      = "restart after kill -9 until the first acknowledgement"

	produced = "produce"
	consumed = "consume"
	memory   = "resident memory afterwards"
)

// The Kafkas that take part in a measurement, if -peer names them.
var (
	noKafka    []string
	oneKafka   = []string{kafka}
	bothKafkas = []string{kafka, kafkaFsync}
)

// plan lists the measurements in the order in which they run. Those of the summary come first, so that their brokers
// have the same history with and without -summary.
var plan = []measurement{
	{busyLatency, turns{1, oneKafka, 3, latency("--connections 8 --rate 10000")}},
	{franzClient, turns{1, oneKafka, 2, franz(1000).thenFetch(consumed, "--client franz", records)}},
	{javaClient, turns{1, oneKafka, 1, otherClient(javaCommand)}},
	{librdkafkaClient, turns{1, oneKafka, 1, otherClient(librdkafkaCommand)}},
	{large100, turns{1, oneKafka, 1, batches(100, large, megabytes)}},
	{large1000, turns{1, oneKafka, 1, batches(1000, large, megabytes).withMemory()}},
	{tenConsumers, turns{1, oneKafka, 2, queueLoad{consumers: 10}}},
	{replicaLatency, turns{3, oneKafka, 3, latency("--rate 500")}},

	// Three JVMs at full speed would starve each other on a small machine.
	{"three replicas: 100 batches of 64 KB a second", turns{3, oneKafka, 6, batches(6, large+" --rate 100", p50, p99)}},
	{"three replicas: 64 KB batches at full speed", turns{3, noKafka, 0, batches(6, large, megabytes, allocations,
		allocated)}},

	{small6, turns{1, bothKafkas, 6, batches(6, small, requests, p99, allocations)}},
	{"1 KB batches, 1,000 partitions", turns{1, oneKafka, 2, batches(1000, small, requests)}},
	{oneInFlight, turns{1, bothKafkas, 2, batches(1, "--in-flight 1 --batch-size 1024", p50, p99)}},
	{"64 KB batches, 6 partitions", turns{1, bothKafkas, 2,
		batches(6, large, megabytes, p99, allocations).thenFetch("fetch", rawFetch, megabytes)}},
	{"franz-go, 100 B records", turns{1, oneKafka, 2, franz(100)}},
	{"end-to-end latency at 1,000 records/s", turns{1, bothKafkas, 6, latency("--rate 1000")}},
	{"100 B records to an empty log", turns{1, noKafka, 0, smallRecords}},
	{"100 B records with 10 GB in the log", turns{1, noKafka, 0, smallRecords.after(10_000)}},

	{"share group: 1 consumer", turns{1, oneKafka, 6, queueLoad{consumers: 1}}},
	{"share group: 100 consumers", turns{1, oneKafka, 2, queueLoad{consumers: 100}}},
	{"share group: 10 consumers, key order", turns{1, noKafka, 0, queueLoad{consumers: 10, isOrdered: true}}},
	{"share group: 10 ms of work, 100 consumers", turns{1, oneKafka, 2, queueLoad{100, queueWork, false}}},
	{"share group: 10 ms of work, 100 consumers, key order", turns{1, noKafka, 0, queueLoad{100, queueWork, true}}},

	{"transactions of 100 records, 10 partitions, 100 producers", turns{1, oneKafka, 18,
		transactions(10, "--connections 100 --records 100")}},
	{"transactions of 1 record, 1 partition, 1 producer", turns{1, bothKafkas, 12, transactions(1, "--records 1")}},

	{"TLS: 1 KB batches, 6 partitions", turns{1, oneKafka, 6, batches(6, small, requests, p99).on(tlsListener)}},
	{"TLS: 64 KB batches, 6 partitions", turns{1, oneKafka, 4,
		batches(6, large, megabytes).on(tlsListener).thenFetch("fetch", rawFetch, megabytes)}},
	{"isolation: latency of a client that is alone", turns{1, oneKafka, 2, latency("--rate 500").on(saslListener)}},
	{"isolation: latency beside a flood under quotas", turns{1, oneKafka, 2,
		flooded{latency("--rate 500").on(saslListener)}}},
	{"isolation: the worst tenant", methodFunc((*session).measureWorstTenant)},

	{"disk alone", methodFunc((*session).measureDisk)},
	{"first start until the first acknowledgement", methodFunc((*session).measureFirstStart)},
	{"resident memory when idle", separate{1, oneKafka, nil, (*options).measureIdleMemory}},
	{restartName, separate{1, oneKafka, nil, (*options).measureRestart}},
	{"many segments", separate{1, noKafka, map[string]string{"log.roll.ms": "1"}, (*options).measureSegments}},
	{"tiered storage", methodFunc((*session).measureTiered)},

	{"compaction speed", separate{1, oneKafka, cleanerProperties(nil), (*options).measureCleaner}},
	{"compaction at 50 MB/s", separate{1, oneKafka, cleanerProperties(throttledCleaner),
		(*options).measureLatencyWhileCleaning}},
	{"compaction of offsets", separate{3, oneKafka, cleanerProperties(offsetsProperties),
		(*options).measureCoordinatorLoad}},

	{"streams: count 10,000 words", streamsCase("wordcount")},
	{"streams: count 3 million keys", streamsCase("keys")},
	{"streams: join", streamsCase("join")},
	{"streams: table of 1 GB", streamsCase("restore")},
	{"streams: windows over a backlog", streamsCase("backlog3,backlog30")},
}
