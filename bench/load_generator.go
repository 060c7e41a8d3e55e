package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// result is a line of the output of `odradek bench --json -`, and what the broker has used for it.
type result struct {
	Requests       float64            `json:"requests"`
	Records        float64            `json:"records"`
	RequestsPerSec float64            `json:"requests_per_second"`
	RecordsPerSec  float64            `json:"records_per_second"`
	MBPerSec       float64            `json:"mb_per_second"`
	LatencyMs      map[string]float64 `json:"latency_ms"`
	Errors         map[string]int64   `json:"errors"`
	usage          usage
}

// figure is a value of a result that is reported.
type figure struct {
	name          string
	value         func(result) float64
	lowerIsBetter bool
}

var (
	requests    = figure{"requests/s", func(r result) float64 { return r.RequestsPerSec }, false}
	records     = figure{"records/s", func(r result) float64 { return r.RecordsPerSec }, false}
	commits     = figure{"transactions/s", func(r result) float64 { return r.RequestsPerSec }, false}
	megabytes   = figure{"MB/s", func(r result) float64 { return r.MBPerSec }, false}
	p50         = figure{"p50 ms", func(r result) float64 { return r.LatencyMs["p50"] }, true}
	p99         = figure{"p99 ms", func(r result) float64 { return r.LatencyMs["p99"] }, true}
	allocations = figure{
		"allocations/request",
		func(r result) float64 { return r.usage.allocations / r.Requests },
		true,
	}
	allocated = figure{
		"allocated bytes/request",
		func(r result) float64 { return r.usage.allocated / r.Requests },
		true,
	}
)

// cpuPerRecord is the name of the figure that tables show beside the other figures of a measurement.
const cpuPerRecord = "CPU µs/record"

// generate runs the load generator. A fetch ends when it has read all records.
func (l load) generate(ctx context.Context, o *options, b *broker, topic string, length time.Duration) (result, error) {
	args, err := l.commandLine(ctx, o, b, topic, length)
	if err != nil {
		return result{}, err
	}
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	var messages bytes.Buffer
	cmd.Stderr = &messages
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return result{}, err
	}
	r, err := readResult(out, b.readUsage)
	if failure := cmd.Wait(); failure != nil {
		return r, fmt.Errorf("%w: %s", failure, messages.Bytes())
	}
	return r, err
}

func (l load) commandLine(
	ctx context.Context, o *options, b *broker, topic string, length time.Duration,
) ([]string, error) {
	if l.client != nil {
		if l.command == "fetch" {
			length /= 2 // reads defer no work
		}
		args, err := l.client(ctx)
		return append(args, l.command, b.addr, topic, fmt.Sprint(length.Milliseconds())), err
	}
	args := slices.Concat([]string{o.odradek, "bench", l.command, "-t", topic, "--json", "-"},
		strings.Fields(l.args), b.connectionFlags(l.listener))
	if l.command != "fetch" {
		args = append(args, "--duration", length.String(), "--warmup", "0s")
	}
	return args, nil
}

// readResult returns the last line of a load generator's output; for a latency measurement that is the latency to
// the consumer. The usage counts from now, or from a line "start".
func readResult(out io.Reader, readUsage func() usage) (r result, err error) {
	var last string
	before, after := readUsage(), usage{}
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		last, after = lines.Text(), readUsage()
		if last == "start" {
			before = after
		}
	}
	if err := errors.Join(lines.Err(), json.Unmarshal([]byte(last), &r)); err != nil {
		return r, fmt.Errorf("result %q: %w", last, err)
	}
	r.usage = after.since(before)
	if len(r.Errors) > 0 || r.Records == 0 {
		return r, fmt.Errorf("%.0f records, and these errors: %v", r.Records, r.Errors)
	}
	return r, nil
}
