package verify

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/kafkatest"
	"odradek/streams"
	"odradek/streams/internal/kafka"
)

// cluster is brokers with the topics of the workload.
type cluster struct {
	t      *testing.T
	addr   string
	client *kgo.Client // reads all these topics
	admin  *kadm.Client
	logs   logs
}

func startCluster(t *testing.T) *cluster {
	t.Parallel()
	return useCluster(t, kafkatest.Start(t).Addr)
}

func useCluster(t *testing.T, addr string) *cluster {
	c := &cluster{t: t, addr: addr, logs: newLogs()}
	c.admin = kadm.NewClient(c.newClient())
	created, err := c.admin.CreateTopics(t.Context(), partitions, -1, nil, topics...)
	must(t, errors.Join(err, created.Error()))
	c.client = c.newClient(kgo.ConsumeTopics(topics...), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.FetchMaxWait(200*time.Millisecond))
	return c
}

func (c *cluster) newClient(opts ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(opts, kgo.SeedBrokers(c.addr), kgo.MetadataMinAge(100*time.Millisecond))...)
	must(c.t, err)
	c.t.Cleanup(client.Close)
	return client
}

func (c *cluster) produce(topic string, values ...string) {
	for _, value := range values {
		must(c.t, c.client.ProduceSync(c.t.Context(),
			&kgo.Record{Topic: topic, Key: []byte("key"), Value: []byte(value)}).FirstErr())
	}
}

// inputRecords returns n records for each input of the workload, 50 ms apart.
func inputRecords(start int64, n int) (records []*kgo.Record) {
	random := rand.New(rand.NewPCG(uint64(start), 0))
	for i := range int64(n) {
		for _, o := range drawInput(random, start+50*i, 20) {
			records = append(records,
				&kgo.Record{Topic: o.To.Topic, Key: o.Key, Value: o.Value, Timestamp: time.UnixMilli(o.Time)})
		}
	}
	return records
}

// read returns the committed records that have arrived.
func (c *cluster) read() logs {
	ctx, cancel := context.WithTimeout(c.t.Context(), 100*time.Millisecond)
	defer cancel()
	c.client.PollFetches(ctx).EachPartition(func(p kgo.FetchTopicPartition) {
		if p.Err == nil {
			c.logs.add(kafka.ToBatch(p))
		}
	})
	return c.logs
}

// awaitCorrectOutput waits for n records in each input, and for their output.
func (c *cluster) awaitCorrectOutput(n int) {
	c.t.Helper()
	await(c.t, func() error {
		if l := c.read(); len(l.all("lines"))+len(l.all("left"))+len(l.all("right")) != 3*n {
			return errors.New("the input is incomplete")
		}
		return c.logs.check()
	})
}

// instance is a call of App.Run.
type instance struct {
	*streams.App
	t      *testing.T
	cancel func()
	wait   func() error
}

func (c *cluster) start(app *streams.App, o streams.Options) *instance {
	if o.Dir == "" {
		o.Dir = c.t.TempDir()
	}
	o.Brokers, o.Logger = c.addr, slog.New(slog.NewTextHandler(c.t.Output(), nil)).With("instance", o.Address)
	ctx, cancel := context.WithTimeout(c.t.Context(), 2*awaitTimeout)
	result := make(chan error, 1)
	go func() { result <- app.Run(ctx, o) }()
	i := &instance{app, c.t, cancel, sync.OnceValue(func() error { return <-result })}
	c.t.Cleanup(func() { c.t.Log("Run returned", i.wait()) })
	return i
}

func (i *instance) stop() {
	i.t.Helper()
	i.cancel()
	must(i.t, i.wait())
}

func (i *instance) awaitTasks(phase streams.Phase, want int) {
	i.t.Helper()
	await(i.t, func() error {
		var phases []string
		for _, task := range i.Tasks() {
			phases = append(phases, string(task.Phase))
		}
		if tally(phases)[string(phase)] != want {
			return fmt.Errorf("tasks are %v, want %d %s", phases, want, phase)
		}
		return nil
	})
}

func (i *instance) awaitCount(word string, want int) {
	i.t.Helper()
	await(i.t, func() error {
		if n, _, err := i.Get(wordCounts, word); n != want {
			return fmt.Errorf("%s has the count %d, want %d: %v", word, n, want, err)
		}
		return nil
	})
}

func newWordCount() *streams.App { return addWordCount(streams.New("app")) }
