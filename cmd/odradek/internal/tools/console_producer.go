package tools

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

const (
	propertyOption = `
	--command-property <key=value> repeatable  A property of the client, which replaces that of the file.`
	producerConfigOption = `
	--producer.config <file>  Deprecated: use --command-config.`
	consumerConfigOption = `
	--consumer.config <file>  Deprecated: use --command-config.`
)

var consoleProducerTool = Tool{
	Command: options.Command{
		Name:    "kafka-console-producer",
		Summary: "Produce the lines of standard input as records.",
		Table: connectionOptions + propertyOption + `
	--topic <name>                              The topic.
	--sync                                      Wait for each record, and fail if it is refused.
	--reader-property <key=value> repeatable    Format of the lines: parse.key, key.separator, parse.headers, null.marker, ...
	--reader-config <file>                      File with such properties.
	--line-reader <class> =LineMessageReader    No other class is available.
	--compression-codec [<name>] =gzip          Compress with gzip, snappy, lz4 or zstd.
	--request-required-acks <acks> =-1          Sets acks.
	--timeout <long> =1000                      Sets linger.ms.
	--batch-size <int>                          Sets batch.size.
	--max-memory-bytes <long>                   Sets buffer.memory.
	--max-block-ms <long>                       Sets max.block.ms.
	--message-send-max-retries <int>            Sets retries.
	--retry-backoff-ms <long>                   Sets retry.backoff.ms.
	--request-timeout-ms <int>                  Sets request.timeout.ms.
	--metadata-expiry-ms <long>                 Sets metadata.max.age.ms.
	--socket-buffer-size <int>                  No effect: the system chooses the size.
	--max-partition-memory-bytes <int>          Deprecated: use --batch-size.
	--property <key=value> repeatable           Deprecated: use --reader-property.
	--producer-property <key=value> repeatable  Deprecated: use --command-property.` + producerConfigOption,
	},
	check:           checkConsoleProducerOptions,
	run:             withConfig("console-producer", produceLines),
	stopsGracefully: true,
}

func checkConsoleProducerOptions(c *call) error {
	if err := cmp.Or(c.Require("topic"), c.notTogether("command-config", "producer.config"),
		c.notTogether("command-property", "producer-property"),
		c.notTogether("reader-property", "property")); err != nil {
		return err
	}
	c.replaceDeprecated(warningDeprecated, "producer-property", "command-property")
	c.replaceDeprecated(warningDeprecated, "producer.config", "command-config")
	c.replaceDeprecated(warningDeprecated, "property", "reader-property")
	c.replaceDeprecated("Warning: --%s is deprecated and will be removed in Apache Kafka 5.0. Use --%s instead.\n",
		"max-partition-memory-bytes", "batch-size")
	_, err := builtInClass(c.Text("line-reader"), map[string]bool{"LineMessageReader": true})
	return cmp.Or(c.checkBootstrapPorts(), err)
}

func produceLines(c *call, cfg *client.Config) error {
	lines, err := newLineReader(c)
	if err != nil {
		return err
	}
	cfg.Properties["compression.type"] = choose(c.Has("compression-codec"),
		cmp.Or(c.Text("compression-codec"), "gzip"), "none")
	c.mergeOptions(cfg,
		map[string]string{
			"request-required-acks":    "acks",
			"timeout":                  "linger.ms",
			"batch-size":               "batch.size",
			"max-memory-bytes":         "buffer.memory",
			"max-block-ms":             "max.block.ms",
			"message-send-max-retries": "retries",
			"retry-backoff-ms":         "retry.backoff.ms",
			"request-timeout-ms":       "request.timeout.ms",
			"metadata-expiry-ms":       "metadata.max.age.ms",
		})
	p := lineProducer{call: c}
	p.small, err = cfg.NewProducer(c.Text("topic"), 0)
	if err != nil {
		return err
	}
	defer p.small.Close()
	p.large, err = cfg.NewProducer(c.Text("topic"), 1<<30)
	if err != nil {
		return err
	}
	defer p.large.Close()
	defer context.AfterFunc(c.ctx, p.explainSlowExit)()
	return p.sendAll(lines)
}

// lineProducer keeps to batch.size, and sends larger records one at a time with a second producer.
type lineProducer struct {
	*call
	small, large *client.Producer
}

func (p *lineProducer) sendAll(lines *console.LineReader) (err error) {
	hasPrompt := isTerminal(p.Stdin) && isTerminal(p.Stdout)
	for err == nil {
		if hasPrompt {
			p.printf(">")
		}
		var r *kgo.Record
		r, err = lines.Next()
		if err == nil {
			err = cmp.Or(p.send(r), p.ctx.Err())
		}
	}
	p.small.Drain()
	return lineError(ignore(err, io.EOF))
}

// send returns the error of a record only with --sync. Otherwise it is logged, as by Kafka's tool.
func (p *lineProducer) send(r *kgo.Record) (result error) {
	producer, done := p.small, p.logFailure
	if p.Has("sync") {
		done = func(_ *kgo.Record, err error) { result = err }
	}
	if !p.small.Fits(r) {
		p.small.Drain() // keeps the records in order
		producer = p.large
	}
	producer.Send(p.ctx, r, done)
	if p.Has("sync") || producer == p.large {
		producer.Drain()
	}
	return result
}

// explainSlowExit logs why the tool still runs a second after a signal. Like Kafka's tool, it first delivers
// the lines that it has read.
func (p *lineProducer) explainSlowExit() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if cmp.Or(p.small.Flush(ctx), p.large.Flush(ctx)) != nil {
		p.logf("WARN", "Some records are not acknowledged yet. Waiting for up to delivery.timeout.ms; "+
			"a second signal ends the tool at once.")
	}
}

func (p *lineProducer) logFailure(r *kgo.Record, err error) {
	if err != nil {
		size := func(b []byte) string { return choose(b == nil, "null", fmt.Sprint(len(b), " bytes")) }
		p.logf("ERROR", "Error when sending message to topic %s with key: %s, value: %s with error: %v",
			p.Text("topic"), size(r.Key), size(r.Value), java.Convert(err))
	}
}
