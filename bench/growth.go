package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// growthMeasurement is the load on a log of growing size.
var growthMeasurement = measurement{"", 1, "produce", "grown", "6",
	"--connections 6 --batch-size 16384 --record-size 100 --acks all", true, "record", false, []figure{records}}

// minFreeBytes is the disk space that must remain free.
const minFreeBytes = 20e9

// measureGrowth measures the cost per record when the log has reached each of the configured
// sizes.
func (o *options) measureGrowth(ctx context.Context, brokers []*broker) (rows []*row, costs []*costRow, err error) {
	var logBytes float64 // size of the log so far
	for _, text := range strings.Fields(strings.ReplaceAll(o.logSizes, ",", " ")) {
		want, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return nil, nil, fmt.Errorf("log size in gigabytes: %w", err)
		}
		m := growthMeasurement
		m.name = "100 B records with " + text + " GB in the log"
		if !o.selects(m.name) {
			continue
		}
		if free := freeBytes(o.dir); free < want*1e9-logBytes+minFreeBytes {
			o.logProgress("%s: skipped, only %.0f GB of disk space are free", m.name, free/1e9)
			continue
		}
		o.logProgress("%s: %s", m.name, brokers[0].name)
		if err := o.growLog(ctx, m, brokers[0], want, &logBytes); err != nil {
			return rows, costs, fmt.Errorf("%s: %w", m.name, err)
		}
		these, cost, err := o.compareWithEmptyLog(ctx, m, text, brokers)
		if err != nil {
			return rows, costs, fmt.Errorf("%s: %w", m.name, err)
		}
		rows, costs = append(rows, these...), append(costs, cost...)
	}
	return rows, costs, nil
}

// compareWithEmptyLog alternates between the large log and new, empty ones. The ratio removes
// effects that are unrelated to the log's size, such as a machine that became slower or a larger
// page cache.
func (o *options) compareWithEmptyLog(
	ctx context.Context, old measurement, size string, brokers []*broker,
) ([]*row, []*costRow, error) {
	young := old
	young.name = "100 B records to an empty log, with " + size + " GB in another"
	rows, youngRows := old.rows(len(brokers)), young.rows(len(brokers))
	costs, youngCosts := old.costs(len(brokers)), young.costs(len(brokers))
	for round := range o.rounds {
		young.topic = fmt.Sprintf("young-%s-%d", size, round)
		if err := o.measure(ctx, young, brokers[0], youngRows, youngCosts, 0); err != nil {
			return nil, nil, err
		}
		if err := o.measure(ctx, old, brokers[0], rows, costs, 0); err != nil {
			return nil, nil, err
		}
	}
	ratio := rows[0].relativeTo(youngRows[0], "relative to an empty log")
	return append(append(rows, youngRows...), ratio), []*costRow{costs, youngCosts}, nil
}

// growLog produces records until the log has want gigabytes.
func (o *options) growLog(ctx context.Context, m measurement, b *broker, want float64, logBytes *float64) error {
	if err := o.makeTopic(ctx, b, m.topic, m.partitions); err != nil {
		return err
	}
	for *logBytes < want*1e9 {
		sent, err := o.produceOnce(ctx, m, b)
		if err != nil {
			return err
		}
		*logBytes += sent
	}
	return nil
}

// freeBytes returns the free space of the file system that contains dir, or 0 if it is unknown.
func freeBytes(dir string) float64 {
	var fs unix.Statfs_t
	if unix.Statfs(dir, &fs) != nil {
		return 0
	}
	return float64(fs.Bavail) * float64(fs.Bsize)
}

// produceOnce produces for some seconds and returns the number of bytes.
func (o *options) produceOnce(ctx context.Context, m measurement, b *broker) (float64, error) {
	out, err := o.runLoad(ctx, m, b, "5s")
	if err != nil {
		return 0, err
	}
	var r struct{ Bytes float64 }
	err = json.Unmarshal(bytes.TrimSpace(out), &r)
	if err == nil && r.Bytes == 0 {
		err = fmt.Errorf("no records were produced: %s", out)
	}
	return r.Bytes, err
}
