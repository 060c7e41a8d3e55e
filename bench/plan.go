package main

// measurement is a run of `odradek bench`, with the figures to report.
type measurement struct {
	name         string
	nodes        int // cluster size
	command      string
	topic        string
	partitions   string // number of partitions
	args         string
	timed        bool   // accepts --duration
	unit         string // unit of the costs: "request" or "record"
	withBaseline bool   // is also run against baselineLog, a server that only checks, writes and syncs batches
	figures      []figure
}

// figure is a value of a result that is reported.
type figure struct {
	name          string
	value         func(result) float64
	lowerIsBetter bool // lower values are better
}

// result is a line of the output of `odradek bench --json -`.
type result struct {
	Name           string             `json:"name"`
	Requests       float64            `json:"requests"`
	Records        float64            `json:"records"`
	RequestsPerSec float64            `json:"requests_per_second"`
	RecordsPerSec  float64            `json:"records_per_second"`
	MBPerSec       float64            `json:"mb_per_second"`
	LatencyMs      map[string]float64 `json:"latency_ms"`
	Errors         map[string]int64   `json:"errors"`
}

var (
	requests  = figure{"requests/s", func(r result) float64 { return r.RequestsPerSec }, false}
	records   = figure{"records/s", func(r result) float64 { return r.RecordsPerSec }, false}
	commits   = figure{"transactions/s", func(r result) float64 { return r.RequestsPerSec }, false}
	megabytes = figure{"MB/s", func(r result) float64 { return r.MBPerSec }, false}
	p50       = figure{"p50 ms", func(r result) float64 { return r.LatencyMs["p50"] }, true}
	p99       = figure{"p99 ms", func(r result) float64 { return r.LatencyMs["p99"] }, true}
)

const (
	largeBatches = "64 KB batches, 6 partitions"
	smallBatches = "1 KB batches, 6 partitions"
	oneInFlight  = "1 KB batches, one request at a time"

	large = "--connections 6 --in-flight 5 --batch-size 65536 --record-size 1000 --acks all"
	small = "--connections 6 --in-flight 5 --batch-size 1024 --record-size 1000 --acks all"
)

// plan lists the measurements. Most use the raw client, whose batches are built once, so that
// they measure the broker rather than the client.
var plan = []measurement{
	{largeBatches, 1, "produce", "large6", "6", large, true, "request", true, []figure{megabytes, p99}},
	{"64 KB batches, 100 partitions", 1, "produce", "large100", "100", large, true, "request", false,
		[]figure{megabytes}},
	{"64 KB batches, 1,000 partitions", 1, "produce", "large1000", "1000", large, true, "request", false,
		[]figure{megabytes}},
	{smallBatches, 1, "produce", "small6", "6", small, true, "request", true, []figure{requests, p99}},
	{"1 KB batches, 100 partitions", 1, "produce", "small100", "100", small, true, "request", false,
		[]figure{requests}},
	{"1 KB batches, 1,000 partitions", 1, "produce", "small1000", "1000", small, true, "request", false,
		[]figure{requests}},
	{
		oneInFlight, 1, "produce", "single", "1",
		"--connections 1 --in-flight 1 --batch-size 1024 --record-size 1000 --acks all", true, "request", true,
		[]figure{p50, p99},
	},
	{"franz-go produces 100 B", 1, "produce", "franz100", "6", "--client franz --record-size 100 --acks all", true,
		"record", false, []figure{records, p99}},
	{"franz-go produces 1 KB", 1, "produce", "franz1k", "6", "--client franz --record-size 1000 --acks all", true,
		"record", false, []figure{records, p99}},
	{"fetch, 1 MB at a time, from the page cache", 1, "fetch", "large6", "6", "--connections 6 --no-verify", false,
		"request", false, []figure{megabytes}},
	{"franz-go consumes 1 KB", 1, "fetch", "franz1k", "6", "--client franz", false, "record", false, []figure{records}},
	{"end-to-end latency at 1,000 records/s", 1, "latency", "e2e", "1", "--rate 1000 --acks all", true, "record", false,
		[]figure{p50, p99}},
	{"end-to-end latency at 10,000 records/s", 1, "latency", "e2e", "1", "--connections 8 --rate 10000 --acks all",
		true, "record", false, []figure{p50, p99}},
	{withoutFlood, 1, "latency", "e2e", "1", "--rate 500 --acks all", true, "", false, []figure{p50, p99}},
	{throttledFlood, 1, "latency", "e2e", "1", "--rate 500 --acks all", true, "", false, []figure{p50, p99}},
	{"group of 100 members becomes stable, classic", 1, "groups", "small1000", "1000", "--protocol classic", false, "",
		false, []figure{p50}},
	{"group of 100 members becomes stable, KIP-848", 1, "groups", "small1000", "1000", "--protocol consumer", false, "",
		false, []figure{p50}},

	{tlsPrefix + largeBatches, 1, "produce", "tls6", "6", large, true, "request", false, []figure{megabytes, p99}},
	{tlsPrefix + smallBatches, 1, "produce", "tlssmall6", "6", small, true, "request", false, []figure{requests, p99}},
	{tlsPrefix + "fetch, 1 MB at a time", 1, "fetch", "tls6", "6", "--connections 6 --no-verify", false, "request",
		false, []figure{megabytes}},

	{"transactions of 1 record, 1 partition, 1 producer", 1, "transactions", "txn1", "1",
		"--connections 1 --records 1 --record-size 100", true, "request", false, []figure{commits, p99}},
	{"transactions of 1 record, 1 partition, 100 producers", 1, "transactions", "txn1", "1",
		"--connections 100 --records 1 --record-size 100", true, "request", false, []figure{commits, p99}},
	{"transactions of 100 records, 1 partition, 1 producer", 1, "transactions", "txn1", "1",
		"--connections 1 --records 100 --record-size 100", true, "request", false, []figure{commits, p99}},
	{"transactions of 100 records, 1 partition, 100 producers", 1, "transactions", "txn1", "1",
		"--connections 100 --records 100 --record-size 100", true, "request", false, []figure{commits, p99}},
	{"transactions of 1 record, 10 partitions, 1 producer", 1, "transactions", "txn10", "10",
		"--connections 1 --records 1 --record-size 100", true, "request", false, []figure{commits, p99}},
	{"transactions of 1 record, 10 partitions, 100 producers", 1, "transactions", "txn10", "10",
		"--connections 100 --records 1 --record-size 100", true, "request", false, []figure{commits, p99}},
	{"transactions of 100 records, 10 partitions, 1 producer", 1, "transactions", "txn10", "10",
		"--connections 1 --records 100 --record-size 100", true, "request", false, []figure{commits, p99}},
	{"transactions of 100 records, 10 partitions, 100 producers", 1, "transactions", "txn10", "10",
		"--connections 100 --records 100 --record-size 100", true, "request", false, []figure{commits, p99}},
	{
		"franz-go: transactions of 100 records, 1 partition, 100 producers", 1, "transactions", "txn1", "1",
		"--client franz --connections 100 --records 100 --record-size 100", true, "request", false,
		[]figure{commits, p99},
	},
	{
		"transactions of 100 ms, 10 partitions", 1, "transactions", "txn10", "10",
		"--client franz --connections 1 --interval 100ms --record-size 100", true, "record", false,
		[]figure{records, p50},
	},

	{"three brokers: 64 KB batches, 6 partitions", 3, "produce", "large6", "6", large, true, "request", false,
		[]figure{megabytes, p99}},
	{"three brokers: 1 KB batches, 6 partitions", 3, "produce", "small6", "6", small, true, "request", false,
		[]figure{requests, p99}},
	{"three brokers: transactions of 1 record, 1 producer", 3, "transactions", "txn1", "1",
		"--connections 1 --records 1", true, "request", false, []figure{commits, p99}},
	{"three brokers: transactions of 100 records in 10 partitions, 100 producers", 3, "transactions", "txn10", "10",
		"--connections 100 --records 100", true, "request", false, []figure{commits, p99}},
	{"three brokers: end-to-end latency at 1,000 records/s", 3, "latency", "e2e", "1", "--rate 1000 --acks all", true,
		"record", false, []figure{p50, p99}},
}

// row holds one figure of a measurement for each broker.
type row struct {
	Measurement string
	Figure      string
	Less        bool        // lower values are better
	Values      [][]float64 // by broker and round
}

// rows returns a row without values for each figure. brokers is the number of brokers that are compared.
func (m measurement) rows(brokers int) []*row {
	var rows []*row
	for _, f := range m.figures {
		rows = append(rows, &row{m.name, f.name, f.lowerIsBetter, make([][]float64, brokers)})
	}
	return rows
}

func (m measurement) costs(brokers int) *costRow {
	return &costRow{m.name, m.unit, make([][]usage, brokers)}
}
