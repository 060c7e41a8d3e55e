package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// Warm-up runs are not counted: Kafka's brokers need time until they lead a new topic and until
// hot code is compiled.
const (
	warmUpDuration = "1s"
	warmUpTimeout  = 2 * time.Minute // until a run has no errors
)

// measure adds one round of a broker to rows, and the resources used per unit of work to costs.
func (o *options) measure(ctx context.Context, m measurement, b *broker, rows []*row, costs *costRow, at int) error {
	if err := o.makeTopic(ctx, b, m.topic, m.partitions); err != nil {
		return err
	}
	if m.timed && rows[0].Values[at] == nil {
		if err := o.warmUpTLS(ctx, m, b); err != nil {
			return err
		}
		if err := o.warmUp(ctx, m, b); err != nil {
			return err
		}
	}
	stopFlood, err := o.startFlood(ctx, m, b)
	if err != nil {
		return err
	}
	unix.Sync() // write back the page cache, so that this broker does not pay for another one's data
	before, done := b.readUsage(), o.startProfile(ctx, m, b)
	out, err := o.runLoad(ctx, m, b, o.duration.String())
	after := b.readUsage()
	if err := errors.Join(done(), stopFlood()); err != nil {
		return err
	}
	if err != nil {
		return err
	}
	r, err := parseResult(out)
	if err != nil {
		return err
	}
	for i, f := range m.figures {
		rows[i].Values[at] = append(rows[i].Values[at], f.value(r))
	}
	units := r.Requests
	if m.unit == "record" {
		units = r.Records
	}
	if m.unit != "" && units > 0 {
		costs.add(at, before, after, units)
	}
	return nil
}

// warmUpTransactions lets a JVM compile the code of transactions, before the first measurement of them. That
// takes many thousands of transactions, and so many producers.
func (o *options) warmUpTransactions(ctx context.Context, m measurement, b *broker) error {
	if m.command != "transactions" || !b.isCold {
		return nil
	}
	if err := o.makeTopic(ctx, b, m.topic, m.partitions); err != nil {
		return err
	}
	b.isCold, m.args = false, "--connections 30 --record-size 100"
	if err := o.warmUp(ctx, m, b); err != nil {
		return err
	}
	_, err := o.runLoad(ctx, m, b, o.jvmWarmUp.String())
	return err
}

// warmUp repeats a measurement until it has no errors, and discards the results.
func (o *options) warmUp(ctx context.Context, m measurement, b *broker) (err error) {
	for start := time.Now(); time.Since(start) < warmUpTimeout; {
		var out []byte
		out, err = o.runLoad(ctx, m, b, warmUpDuration)
		if err == nil {
			_, err = parseResult(out)
		}
		if err == nil || ctx.Err() != nil {
			return err
		}
	}
	return fmt.Errorf("still failing after %v: %w", warmUpTimeout, err)
}

// parseResult parses the last line of the load generator's output. A latency measurement has two
// lines; the last one is the latency to the consumer.
func parseResult(out []byte) (r result, err error) {
	lines := bytes.Split(bytes.TrimSpace(out), []byte("\n"))
	if err := json.Unmarshal(lines[len(lines)-1], &r); err != nil {
		return r, fmt.Errorf("%s: %w", lines[len(lines)-1], err)
	}
	if len(r.Errors) > 0 {
		return r, fmt.Errorf("%v", r.Errors)
	}
	return r, nil
}

// runLoad runs the load generator and returns its output.
func (o *options) runLoad(ctx context.Context, m measurement, b *broker, length string) ([]byte, error) {
	args := append([]string{"bench", m.command, "-t", m.topic}, strings.Fields(m.args)...)
	args = append(append(args, b.connectionFlags(m)...), "--json", "-")
	if m.timed {
		args = append(args, "--duration", length, "--warmup", "0s")
	}
	cmd := exec.CommandContext(ctx, o.odradek, args...)
	var output bytes.Buffer
	cmd.Stderr = &output
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, output.Bytes())
	}
	return out, nil
}
