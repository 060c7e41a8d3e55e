package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"golang.org/x/sys/unix"

	"odradek/node/record"
)

var throttledCleaner = map[string]string{"log.cleaner.io.max.bytes.per.second": "50000000"}

// cleanerProperties returns properties with which a cleaning starts soon, and more.
func cleanerProperties(more map[string]string) map[string]string {
	all := map[string]string{"log.cleaner.backoff.ms": "100"}
	maps.Copy(all, more)
	return all
}

// measureCleaner measures the first cleaning of logs in the page cache. Two small ones come first, so
// that Kafka's code is compiled.
func (o *options) measureCleaner(ctx context.Context, b *broker, add addFigure) error {
	n := o.dirtyRecords
	for _, d := range []dirtyLog{
		{"warm-up", n / 10, false, record.None}, {"warm-up-lz4", n / 10, false, record.LZ4},
		{"uniform", n, false, record.None}, {"uniform-lz4", n, false, record.LZ4},
		{"skewed", n, true, record.None}, {"skewed-lz4", n, true, record.LZ4},
	} {
		err := d.withLog(ctx, b, func(l *writtenLog) error {
			unix.Sync()
			before, start := b.readUsage(), time.Now()
			if err := setTopicConfig(ctx, l.client, l.topic, "cleanup.policy", "compact"); err != nil {
				return err
			}
			err := retry(ctx, 50*time.Millisecond, func() error { return l.checkCleaned(ctx) })
			if megabytes := float64(n) * 100 / 1e6; err == nil && d.records == n { // of keys and values
				add(d.topic, "MB/s", false, megabytes/time.Since(start).Seconds())
				add(d.topic, cpuPerRecord, true, b.readUsage().since(before).cpu/float64(n))
			}
			return err
		})
		if err != nil {
			return fmt.Errorf("%s: %w", d.topic, err)
		}
	}
	return nil
}

// steadyLoad is the load on steadyTopic whose latency is measured during a cleaning.
var steadyLoad = batches(6, small+" --rate 1000")

const (
	steadyTopic    = "steady"
	maxSteadyRound = 4 * time.Second // a longer round would outlast the cleaning
)

// measureLatencyWhileCleaning measures rounds of steadyLoad before, during and after a cleaning.
func (o *options) measureLatencyWhileCleaning(ctx context.Context, b *broker, add addFigure) error {
	round := func(name string) error {
		r, err := steadyLoad.generate(ctx, o, b, steadyTopic, min(o.duration, maxSteadyRound))
		add(name, p99.name, true, p99.value(r))
		return err
	}
	const normal = "1,000 requests/s without a cleaning"
	return dirtyLog{"dirty", o.dirtyRecords / 5, false, record.None}.withLog(ctx, b, func(l *writtenLog) error {
		err := errors.Join(b.makeTopic(ctx, steadyTopic, steadyLoad.partitions),
			steadyLoad.awaitReady(ctx, o, b, steadyTopic))
		if err == nil && b.isKafka() { // warms up its JVM
			_, err = steadyLoad.generate(ctx, o, b, steadyTopic, 2*o.duration)
		}
		unix.Sync()
		err = errors.Join(
			err,
			round(normal),
			round(normal),
			setTopicConfig(ctx, l.client, l.topic, "cleanup.policy", "compact"),
		)
		for start := time.Now(); err == nil && l.checkCleaned(ctx) != nil && time.Since(start) < workTimeout; {
			err = round("1,000 requests/s during a cleaning")
		}
		return errors.Join(err, l.checkCleaned(ctx), round(normal), round(normal))
	})
}
