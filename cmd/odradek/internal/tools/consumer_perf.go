package tools

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

const consumerPerfOptions = `
	--num-records <long>               Stop after at least this many records.
	--timeout [<long>] =10000          Stop if no record arrives for this many ms.
	--socket-buffer-size <int>         No effect: the system chooses the size.
	--reporting-interval <long> =5000  Length of an interval, in ms.
	--date-format <pattern> =yyyy-MM-dd HH:mm:ss:SSS  A pattern of Java's SimpleDateFormat.
	--hide-header                      Leave out the titles of the columns.
	--print-metrics                    Print totals at the end.
	--messages <long>                  Deprecated: use --num-records.` + consumerConfigOption

var consumerPerfTool = Tool{
	Command: options.Command{
		Name:    "kafka-consumer-perf-test",
		Summary: "Measure the throughput of a consumer.",
		Table: connectionOptions + propertyOption + subscriptionOptions + `
	--group <name>                     The group. Default: a new one.
	--from-latest                      Start at the end, unless the group has an offset.
	--fetch-size <int> =1048576        Sets max.partition.fetch.bytes.
	--show-detailed-stats              Print each interval instead of the total.` + consumerPerfOptions,
	},
	check: checkConsumerPerfOptions,
	run:   withConfig("perf-consumer-client", measureConsumer),
}

func checkConsumerPerfOptions(c *call) error {
	if err := cmp.Or(
		c.Require("bootstrap-server"),
		c.RequireOne("topic", "include"),
		c.RequireOne("messages", "num-records"),
		c.Exclude("consumer.config", "command-config"),
	); err != nil {
		return err
	}
	c.replaceDeprecated(shortDeprecated, "messages", "num-records")
	c.replaceDeprecated(shortDeprecated, "consumer.config", "command-config")
	return failIf(c.Long("reporting-interval") <= 0, "Reporting interval must be greater than 0.")
}

// consumed has the totals of a consumer at some time.
type consumed struct {
	at            time.Time
	records, size int64
	joining       time.Duration // time without partitions
}

func (x *consumed) add(records []*kgo.Record) {
	for _, r := range records {
		x.size += int64(len(r.Key) + len(r.Value))
	}
	x.at, x.records = time.Now(), x.records+int64(len(records))
}

// consumerMeter prints the results of kafka-consumer-perf-test.
type consumerMeter struct {
	*call
	mu                     sync.Mutex // for the callbacks of the group
	start, reported, total consumed
	assigned               int
	joinStart              time.Time
}

func measureConsumer(c *call, cfg *client.Config) error {
	cfg.Properties["group.id"] = cmp.Or(c.Text("group"), fmt.Sprint("perf-consumer-", rand.IntN(100_000)))
	cfg.Properties["auto.offset.reset"] = choose(c.Has("from-latest"), "latest", "earliest")
	cfg.Properties["max.partition.fetch.bytes"] = c.Text("fetch-size")
	if !c.Has("hide-header") {
		c.println(choose(c.Has("show-detailed-stats"), "time, threadId", "start.time, end.time") +
			", data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, " +
			"fetch.MB.sec, fetch.nMsg.sec")
	}
	start := consumed{at: time.Now()}
	m := &consumerMeter{call: c, start: start, reported: start, joinStart: start.at}
	consumer, err := cfg.NewConsumer(client.Subscription{
		Topic: c.Text("topic"), Pattern: c.Text("include"), OnAssigned: m.onAssigned, OnRevoked: m.onRevoked,
	})
	if err != nil {
		return err
	}
	defer consumer.Close()
	if err = m.consume(consumer); err == nil {
		m.printTotal(cfg)
	}
	return err
}

func (m *consumerMeter) consume(consumer *client.Consumer) (err error) {
	for err == nil && m.total.records < m.Long("num-records") {
		err = pollWithin(m.ctx, consumer, m.millis("timeout"), -1, m.add)
	}
	if errors.Is(err, context.DeadlineExceeded) {
		warnOfPerfTimeout(m.call)
	}
	return ignore(err, context.DeadlineExceeded)
}

func warnOfPerfTimeout(c *call) {
	c.printf("WARNING: Exiting before consuming the expected number of records: timeout (%d ms) exceeded. "+
		"You can use the --timeout option to increase the timeout.\n", c.Long("timeout"))
}

func (m *consumerMeter) onAssigned(partitions []admin.Partition) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.assigned == 0 {
		m.total.joining += time.Since(m.joinStart)
	}
	m.assigned, m.joinStart = m.assigned+len(partitions), time.Now()
}

func (m *consumerMeter) onRevoked(partitions []admin.Partition) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.assigned, m.joinStart = m.assigned-len(partitions), time.Now()
}

func (m *consumerMeter) add(records []*kgo.Record) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.total.add(records)
	if m.Has("show-detailed-stats") && time.Since(m.reported.at) >= m.millis("reporting-interval") {
		m.printf("%s, 0, %s\n", m.date(m.total), m.total.since(m.reported))
		m.reported = m.total
	}
	return nil
}

func (m *consumerMeter) date(x consumed) string { return java.FormatDate(x.at, m.Text("date-format")) }

func (m *consumerMeter) printTotal(cfg *client.Config) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.total.at = time.Now()
	if !m.Has("show-detailed-stats") {
		m.printf("%s, %s, %s\n", m.date(m.start), m.date(m.total), m.total.since(m.start))
	}
	printMetrics(m.call, cfg,
		"consumer-fetch-manager-metrics", map[string]float64{"records-consumed-total": float64(m.total.records)})
}

// since returns the columns with the totals, and with the rates since an earlier time.
func (x consumed) since(earlier consumed) string {
	megabytes, records := float64(x.size-earlier.size)/megabyte, float64(x.records-earlier.records)
	elapsed, joining := x.at.Sub(earlier.at), x.joining-earlier.joining
	fetching := max(elapsed-joining, time.Microsecond)
	return fmt.Sprintf("%.4f, %.4f, %d, %.4f, %d, %d, %.4f, %.4f",
		float64(x.size)/megabyte, megabytes/elapsed.Seconds(), x.records, records/elapsed.Seconds(),
		joining.Milliseconds(), fetching.Milliseconds(), megabytes/fetching.Seconds(), records/fetching.Seconds())
}
