package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sys/unix"

	"odradek/internal/ports"
)

// tieredRun measures one broker with an object store.
type tieredRun struct {
	*options
	store   *tieredStore
	metrics string // URL
	broker  *broker
	client  *kgo.Client
	add     addFigure
}

// measureTiered measures only our own broker: Kafka has no plugin for a store.
func (s *session) measureTiered(ctx context.Context, e *entry) (err error) {
	addrs, err := ports.ReserveAddrs(1)
	if err != nil {
		return err
	}
	store, err := startStore(ctx, filepath.Join(s.tempDir, "store"))
	if err != nil {
		return err
	}
	defer func() {
		store.stop()
		err = errors.Join(err, os.RemoveAll(store.dir))
	}()
	m := separate{nodes: 1, properties: map[string]string{
		"odradek.remote.url": store.url, "odradek.http.address": addrs[0],
		"remote.log.manager.task.interval.ms": "100", "odradek.remote.upload.interval.ms": "100",
		"log.retention.check.interval.ms": "200",
	}}
	m.run = func(o *options, ctx context.Context, b *broker, add addFigure) error {
		client, err := awaitBroker(ctx, b.addr, kgo.ProducerLinger(0), kgo.MetadataMinAge(metadataMinAge))
		if err != nil {
			return err
		}
		defer client.Close()
		t := tieredRun{o, store, "http://" + addrs[0] + "/metrics", b, client, add}
		err = b.makeTopic(ctx, steadyTopic, steadyLoad.partitions)
		for i := 1; i <= o.rounds && err == nil; i++ {
			o.logProgress("%s: round %d", e.Name, i)
			err = t.measureRound(ctx, fmt.Sprintf("tiered%d", i))
		}
		return err
	}
	return m.measureBroker(ctx, s, own, e)
}

// measureRound fills a new topic, lets the broker upload all of it at once, and reads it from the store.
func (t *tieredRun) measureRound(ctx context.Context, topic string) error {
	if err := t.fill(
		ctx,
		t.broker,
		topic,
		t.tieredMB,
		"--partitions 6 --record-size 1000 --batch-size 65536",
	); err != nil {
		return err
	}
	normal, err := t.measureP99(ctx, func() error {
		time.Sleep(t.duration)
		return nil
	})
	if err != nil {
		return err
	}
	admin := kadm.NewClient(t.client)
	var uploadTime time.Duration
	var uploadUsage usage
	uploading, err := t.measureP99(ctx, func() error {
		before, start := t.broker.readUsage(), time.Now()
		defer func() { uploadUsage, uploadTime = t.broker.readUsage().since(before), time.Since(start) }()
		return t.configureAndWait(ctx, topic, "remote.storage.enable", "true", admin.ListLatestRemoteOffsets)
	})
	if err != nil {
		return err
	}
	if err := t.configureAndWait(ctx, topic, "local.retention.ms", "1", admin.ListLocalLogStartOffsets); err != nil {
		return err
	}
	var read result
	reading, err := t.measureP99(ctx, func() (err error) {
		read, err = load{command: "fetch", args: "--no-verify"}.generate(ctx, t.options, t.broker, topic, 0)
		return err
	})
	if err != nil {
		return err
	}
	var plainRate float64
	downloading, err := t.measureP99(ctx, func() (err error) {
		plainRate, err = t.store.downloadNewSegments(ctx)
		return err
	})
	if err != nil {
		return err
	}
	upload, coldRead := "uploads to "+t.store.name, "cold read from "+t.store.name
	t.add(upload, megabytes.name, false, float64(t.tieredMB)/uploadTime.Seconds())
	t.add(upload, cpuPerRecord, true, uploadUsage.cpu/read.Records)
	t.add("plain downloads from "+t.store.name, megabytes.name, false, plainRate)
	t.add(coldRead, megabytes.name, false, read.MBPerSec)
	t.add(coldRead, "times plain downloads", false, read.MBPerSec/plainRate)
	t.add(coldRead, cpuPerRecord, true, read.usage.cpu/read.Records)
	t.add("a producer, normally", p99.name, true, normal)
	t.add("a producer during uploads", "times its normal p99", true, uploading/normal)
	t.add("a producer during the cold read", "times its normal p99", true, reading/normal)
	t.add("a producer during plain downloads", "times its normal p99", true, downloading/normal)
	return t.addRequests(ctx, topic)
}

// configureAndWait sets a topic config, and waits until list has reached the last record of each partition.
func (t *tieredRun) configureAndWait(
	ctx context.Context, topic, name, value string, list func(context.Context, ...string) (kadm.ListedOffsets, error),
) error {
	ends, err := kadm.NewClient(t.client).ListEndOffsets(ctx, topic)
	if err := errors.Join(err, ends.Error(), setTopicConfig(ctx, t.client, topic, name, value)); err != nil {
		return err
	}
	return retry(ctx, 50*time.Millisecond, func() error {
		listed, err := list(ctx, topic)
		for p, end := range ends[topic] {
			if at := listed[topic][p].Offset; err == nil && at < end.Offset-1 {
				return fmt.Errorf("after %s=%s, partition %d is at offset %d of %d", name, value, p, at, end.Offset)
			}
		}
		return err
	})
}

// measureP99 produces 1,000 records/s to another topic while work runs. It returns the p99 in ms, from the times at
// which the records were due.
func (t *tieredRun) measureP99(ctx context.Context, work func() error) (float64, error) {
	value := make([]byte, 1000)
	failure := t.client.ProduceSync(ctx, &kgo.Record{Topic: steadyTopic, Value: value}).FirstErr() // connects
	unix.Sync()
	done := make(chan error, 1)
	go func() { done <- work() }()
	var times []time.Duration
	var pending sync.WaitGroup
	for due, isLast := time.Now(), false; !isLast; due = due.Add(time.Millisecond) {
		time.Sleep(time.Until(due))
		pending.Add(1)
		t.client.Produce(ctx, &kgo.Record{Topic: steadyTopic, Value: value}, func(_ *kgo.Record, err error) {
			times = append(times, time.Since(due)) // franz-go calls one promise at a time
			failure = cmp.Or(failure, err)
			pending.Done()
		})
		isLast = len(done) > 0
	}
	pending.Wait()
	slices.Sort(times)
	return times[len(times)*99/100].Seconds() * 1000, errors.Join(<-done, failure)
}

// addRequests adds the requests to the store for a topic that was uploaded and consumed once.
func (t *tieredRun) addRequests(ctx context.Context, topic string) error {
	file := filepath.Join(t.store.dir, "..", "metrics")
	if err := download(ctx, t.metrics, file); err != nil {
		return err
	}
	all := readFields(file)
	total := func(name string) float64 {
		return all[fmt.Sprintf("kafka_server_brokertopicmetrics_remote%s_total{topic=%q}", name, topic)]
	}
	size, fetched := total("copybytes"), total("fetchbytes")
	if fetched <= 0.99*size {
		return fmt.Errorf("the cache was not cold: %.0f of %.0f bytes came from the store", fetched, size)
	}
	t.add("uploading", "requests per GB", true, 2*total("copyrequests")/(size/1e9)) // each is a write and a read
	t.add("consuming", "requests per GB", true, total("fetchrequests")/(size/1e9))
	return nil
}
