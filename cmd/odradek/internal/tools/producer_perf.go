package tools

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/options"
)

var producerPerfTool = Tool{
	Command: options.Command{
		Name:    "kafka-producer-perf-test",
		Summary: "Measure throughput and latency of a producer.",
		Table: connectionOptions + `
	--command-property <key=value>...  Properties of the client, which replace those of the file.
	--topic <name> required            The topic.
	--num-records <long> required      Number of records.
	--throughput <double> required     Records per second; -1 for no limit.
	--record-size <int>                Values are this many random letters.
	--payload-file <file>              Values are random lines of this file.
	--payload-monotonic                Values are the numbers from 0.
	--payload-delimiter <regex> =\n    What separates the values in the file.
	--key-distribution <none|range|random> =none  How keys are chosen.
	--record-key-range <int>           Number of different keys.
	--random-seed <long> =0            Seed for keys and values.
	--transactional-id <id>            Produce in transactions.
	--transaction-duration-ms <long> =3000  Produce in transactions of this length.
	--warmup-records <long> =0         Also print results without this many first records.
	--reporting-interval <long> =5000  Time between lines of progress, in ms.
	--print-metrics                    Print totals at the end.
	--producer-props <key=value>...    Deprecated: use --command-property.` + producerConfigOption,
		ExactlyOne: []string{"record-size", "payload-file", "payload-monotonic"},
	},
	Syntax:          options.Argparse,
	check:           checkProducerPerfOptions,
	run:             measureProducer,
	helpWithoutArgs: true, helpExitCode: 1,
}

func checkProducerPerfOptions(c *call) error {
	hasKeys := c.Text("key-distribution") != "none"
	return cmp.Or(
		untilError(c.Among("num-records", "record-size", "transaction-duration-ms", "reporting-interval",
			"record-key-range"), func(name string) error {
			return usageIf(c.Long(name) <= 0, "--%s should be greater than zero.", name)
		}),
		usageIf(c.Long("warmup-records") >= c.Long("num-records"), "The value for --warmup-records must be strictly "+
			"fewer than the number of records in the test, --num-records."),
		usageIf(!c.Has("bootstrap-server", "command-property", "producer-props", "producer.config", "command-config"),
			"At least one of --bootstrap-server, --command-property, --producer-props, "+
				"--producer.config or --command-config must be specified."),
		usageIf(c.Count("command-property", "producer-props") == 2,
			"--command-property and --producer-props cannot be specified together."),
		usageIf(c.Count("command-config", "producer.config") == 2,
			"--command-config and --producer.config cannot be specified together."),
		usageIf(hasKeys && !c.Has("record-key-range"),
			"--record-key-range is required when --key-distribution is 'range' or 'random'."),
		usageIf(!hasKeys && c.Has("record-key-range"),
			"--key-distribution must be 'range' or 'random' when --record-key-range is specified."),
		untilError(slices.Concat(c.All("command-property"), c.All("producer-props")), func(pair string) error {
			return failIf(!strings.Contains(pair, "="), "Invalid property: %s", pair)
		}))
}

// producerLoad is a run of kafka-producer-perf-test.
type producerLoad struct {
	*call
	source   *recordSource
	producer *client.Producer
	meter    *producerMeter
	limiter  rateLimiter
	next     int64 // index of the next record
}

func measureProducer(c *call) error {
	source, err := newRecordSource(c)
	if err != nil {
		return err
	}
	c.replaceDeprecated(hasBeenDeprecated, "producer-props", "command-property")
	c.replaceDeprecated(hasBeenDeprecated, "producer.config", "command-config")
	return withConfig("perf-producer-client", (&producerLoad{call: c, source: source}).run)(c)
}

func (l *producerLoad) run(c *call, cfg *client.Config) (err error) {
	c.mergeOptions(cfg, map[string]string{"transactional-id": "transactional.id"})
	if c.Has("transaction-duration-ms") {
		cfg.SetDefault("transactional.id", "performance-producer-"+randomUUID())
	}
	l.producer, err = cfg.NewProducer(c.Text("topic"), l.source.valueBytes)
	if err != nil {
		return err
	}
	defer l.producer.Close()
	l.meter, l.limiter = newProducerMeter(c), newRateLimiter(c)
	if cfg.Properties["transactional.id"] == "" {
		l.sendFor(math.MaxInt64)
	}
	for err == nil && l.next < c.Long("num-records") {
		err = cmp.Or(l.sendTransaction(), c.ctx.Err())
	}
	if err == nil {
		l.meter.printTotals(cfg)
	}
	return err
}

func (l *producerLoad) sendTransaction() error {
	if err := l.producer.BeginTransaction(); err != nil {
		return err
	}
	l.sendFor(l.millis("transaction-duration-ms"))
	failed := l.meter.lastError
	return cmp.Or(failed, l.producer.EndTransaction(l.ctx, kgo.TransactionEndTry(failed == nil)))
}

// sendFor sends the next records for at most a duration, and waits for their results.
func (l *producerLoad) sendFor(d time.Duration) {
	start, total := time.Now(), l.Long("num-records")
	for ; l.next < total && time.Since(start) < d && l.limiter.wait(l.ctx, l.next); l.next++ {
		index, r, sent := l.next, l.source.record(l.next), time.Now()
		l.producer.Send(l.ctx, r, func(r *kgo.Record, err error) {
			l.meter.add(index, len(r.Value), time.Since(sent), err)
		})
	}
	l.producer.Drain()
}

// rateLimiter is the option --throughput.
type rateLimiter struct {
	start     time.Time
	perSecond float64 // negative: no limit
}

func newRateLimiter(c *call) rateLimiter { return rateLimiter{time.Now(), c.Double("throughput")} }

// wait returns when the record with an index is due. It returns false if ctx is done.
func (l rateLimiter) wait(ctx context.Context, index int64) bool {
	if l.perSecond >= 0 && index > 0 {
		d := time.Duration(min(float64(index)/l.perSecond, math.MaxInt32)*float64(time.Second)) - time.Since(l.start)
		if d > 0 {
			return admin.Sleep(ctx, d) == nil
		}
	}
	return ctx.Err() == nil
}
