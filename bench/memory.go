package main

import (
	"context"
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"time"
)

const startTimeout = time.Minute

// residentBytes returns the resident memory of a broker's processes, or 0 if it is unknown.
func (b *broker) residentBytes() (sum float64) {
	for _, pid := range b.pids {
		sum += readFields(fmt.Sprintf("/proc/%d/status", pid))["VmRSS:"] * 1024
	}
	return sum
}

// residentRows returns a row with the current resident memory of each broker.
func residentRows(when string, brokers []*broker) []*row {
	if len(brokers[0].pids) == 0 {
		return nil
	}
	r := &row{"resident memory " + when, "MB", true, make([][]float64, len(brokers))}
	for i, b := range brokers {
		r.Values[i] = []float64{b.residentBytes() / 1e6}
	}
	return []*row{r}
}

// measureIdlePartitions creates a topic and measures by how much the processes grow per
// partition. The result is coarse, since the heap grows in steps.
func (o *options) measureIdlePartitions(ctx context.Context, brokers []*broker) ([]*row, error) {
	if o.idleCount == 0 || len(brokers[0].pids) == 0 {
		return nil, nil
	}
	r := &row{
		fmt.Sprintf("memory for each of %d idle partitions", o.idleCount), "bytes", true,
		make([][]float64, len(brokers)),
	}
	for i, b := range brokers {
		before := b.residentBytes()
		if err := o.makeTopic(ctx, b, "idle", strconv.Itoa(o.idleCount)); err != nil {
			return nil, fmt.Errorf("%s: idle partitions: %w", b.name, err)
		}
		r.Values[i] = []float64{(b.residentBytes() - before) / float64(o.idleCount)}
	}
	return []*row{r}, nil
}

// makeTopic creates a topic and waits until it is visible. Kafka responds before.
func (o *options) makeTopic(ctx context.Context, b *broker, name, partitions string) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	create := exec.CommandContext(ctx, o.odradek, "topic", "create", name, "-b", b.addr, "--partitions", partitions,
		"--if-not-exists")
	if out, err := create.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	for {
		describe := exec.CommandContext(ctx, o.odradek, "topic", "describe", name, "-b", b.addr)
		out, err := describe.CombinedOutput()
		if err == nil || ctx.Err() != nil {
			return err
		}
		if !strings.Contains(string(out), "UNKNOWN_TOPIC") {
			return fmt.Errorf("%w: %s", err, out)
		}
	}
}
