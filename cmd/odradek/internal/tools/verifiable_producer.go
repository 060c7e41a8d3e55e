package tools

import (
	"fmt"
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

const verifiableOptions = connectionOptions + `
	--topic <name> required   The topic.
	--max-messages <int> =-1  Stop after this many records.`

var verifiableProducerTool = Tool{
	Command: options.Command{
		Name:    "kafka-verifiable-producer",
		Summary: "Produce the numbers from 0, and print each result as JSON.",
		Table: verifiableOptions + `
	--throughput <int> =-1            Records per second; -1 for no limit.
	--acks <0|1|-1> =-1               Sets acks.
	--value-prefix <int>              Put this number and a dot before each value.
	--repeating-keys <int>            Use keys from 0 to below this number, in turn.
	--message-create-time <long> =-1  Timestamp of the first record, in ms since 1970.` + producerConfigOption,
		ExactlyOne: []string{"bootstrap-server"},
	},
	Syntax:          options.Argparse,
	check:           replacesConfigOption("producer.config"),
	run:             withConfig("producer-1", produceVerifiably),
	stopsGracefully: true, helpWithoutArgs: true, helpExitCode: 1,
}

// replacesConfigOption returns the check for the deprecated name of --command-config.
func replacesConfigOption(old string) func(*call) error {
	return func(c *call) error {
		if c.Count(old, "command-config") == 2 {
			return options.Usagef("Options --%s and --command-config are mutually exclusive.", old)
		}
		c.replaceDeprecated(hasBeenDeprecated, old, "command-config")
		return nil
	}
}

// printEvent prints a line of JSON. fields are names and values in turn.
func printEvent(c *call, name string, fields ...any) {
	c.println(append(java.Object{"timestamp", time.Now().UnixMilli(), "name", name}, fields...).String())
}

func textOrNull(b []byte) any { return choose[any](b == nil, nil, string(b)) }

// verifiableProducer counts the records of kafka-verifiable-producer.
type verifiableProducer struct {
	*call
	limiter     rateLimiter
	sent, acked int64
}

func produceVerifiably(c *call, cfg *client.Config) error {
	cfg.SetDefault("acks", c.Text("acks"))
	cfg.SetDefault("retries", "0")
	producer, err := cfg.NewProducer(c.Text("topic"), 0)
	if err != nil {
		return err
	}
	defer producer.Close()
	(&verifiableProducer{call: c, limiter: newRateLimiter(c)}).sendAll(producer)
	return nil
}

func (v *verifiableProducer) sendAll(producer *client.Producer) {
	printEvent(v.call, "startup_complete")
	for ; v.sent != v.Long("max-messages") && v.limiter.wait(v.ctx, v.sent); v.sent++ {
		producer.Send(v.ctx, v.nextRecord(), v.printResult)
	}
	producer.Drain()
	printEvent(v.call, "shutdown_complete")
	printEvent(v.call, "tool_data", "sent", v.sent, "acked", v.acked, "target_throughput", v.Int("throughput"),
		"avg_throughput", float64(v.acked)/time.Since(v.limiter.start).Seconds())
}

func (v *verifiableProducer) nextRecord() *kgo.Record {
	r := &kgo.Record{
		Topic: v.Text("topic"),
		Value: fmt.Append(nil, choose(v.Has("value-prefix"), fmt.Sprint(v.Int("value-prefix"), "."), ""), v.sent),
	}
	if keys := v.Long("repeating-keys"); v.Has("repeating-keys") {
		r.Key = fmt.Append(nil, v.sent%choose(keys > 0, keys, math.MaxInt64))
	}
	if first := v.Long("message-create-time"); first >= 0 {
		r.Timestamp = time.UnixMilli(first).Add(choose(v.sent == 0, 0, time.Since(v.limiter.start)))
	}
	return r
}

func (v *verifiableProducer) printResult(r *kgo.Record, err error) {
	fields := []any{"key", textOrNull(r.Key), "value", string(r.Value), "topic", r.Topic}
	if err != nil {
		printEvent(v.call, "producer_send_error",
			append(fields, "exception", "class "+java.Class(err), "message", java.Message(err))...)
		return
	}
	v.acked++
	printEvent(v.call, "producer_send_success",
		append(fields, "partition", r.Partition, "offset", choose(v.Text("acks") == "0", -1, r.Offset))...)
}
