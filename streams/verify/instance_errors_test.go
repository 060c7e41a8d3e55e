package verify

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/streams"
)

func (c *cluster) refuses(app *streams.App, text string) {
	c.t.Helper()
	failsWith(c.t, c.start(app, streams.Options{ExactlyOnce: true}).wait(), text)
}

func (c *cluster) check(_ any, err error) {
	c.t.Helper()
	must(c.t, err)
}

func TestTopicsThatDoNotFitAreNamed(t *testing.T) {
	c, ctx := startCluster(t), t.Context()
	c.check(c.admin.UpdatePartitions(ctx, 4, "right"))
	c.refuses(addWindows(streams.New("app"), 0), "left has 3 partitions, right 4: call Repartition")
	c.check(c.admin.DeleteTopic(ctx, "pairs"))
	c.refuses(addWindows(streams.New("app"), 0), "topic pairs does not exist")
	c.check(c.admin.CreateTopic(ctx, partitions, 1, nil, "app-counts-changelog"))
	c.produce("app-counts-changelog", "foreign")
	c.refuses(newWordCount(), "has records of another application")
}

func TestStateThatDoesNotFitStopsTheStartUntilAReset(t *testing.T) {
	c, ctx, options := startCluster(t), t.Context(), streams.Options{Dir: t.TempDir()}
	i := c.start(newWordCount(), options)
	c.produce("lines", "tea")
	i.awaitCount("tea", 1)
	failsWith(t, c.start(newWordCount(), options).wait(), "each instance needs its own Options.Dir")
	i.stop()

	changed := streams.New("app")
	changed.Stream(textTopic("lines")).Window(streams.Tumbling(time.Minute)).Fold(wordCounts, streams.Count)
	c.refuses(changed, "store `counts` was a table and is now a 1 min window")
	c.check(c.admin.DeleteTopic(ctx, "app-counts-changelog"))
	c.refuses(newWordCount(), "store `counts` has lost its records")
	c.check(c.admin.UpdatePartitions(ctx, 4, "lines"))
	c.refuses(newWordCount(), "store `counts` has 3 partitions, but its input now has 4")

	c.check(c.admin.DeleteGroup(ctx, "app"))
	c.check(c.admin.DeleteTopics(ctx, "app-counts-changelog", "app-words-repartition", "app-progress", "app-topology"))
	c.start(newWordCount(), options)
	await(t, func() error { return compare("counts", c.read().results("counts"), results{"tea": {"1", "1"}}) })
}

func TestKeysOfAnotherPartitionerStopAJoinUntilTheyAreRepartitioned(t *testing.T) {
	c, want := startCluster(t), results{}
	librdkafka := c.newClient(kgo.RecordPartitioner(kgo.StickyKeyPartitioner(kgo.SaramaHasher(crc32.ChecksumIEEE))))
	var left, right []*kgo.Record
	for key := range strings.FieldsSeq(manyWords(60)) {
		left = append(left, &kgo.Record{Topic: "left", Key: []byte(key), Value: []byte("l")})
		right = append(right, &kgo.Record{Topic: "right", Key: []byte(key), Value: []byte("r")})
		want[key] = []string{"lr"}
	}
	must(t, c.client.ProduceSync(t.Context(), left...).FirstErr())
	must(t, librdkafka.ProduceSync(t.Context(), right...).FirstErr())
	c.refuses(addWindows(streams.New("wrong"), 0), "The keys fit the default of librdkafka")

	app := streams.New("app")
	app.Stream(textTopic("left")).
		JoinWithin("join", app.Stream(textTopic("right")).Repartition("right"), time.Hour, func(l, r string) string {
			return l + r
		}).
		To(textTopic("pairs"))
	c.start(app, streams.Options{})
	await(t, func() error { return compare("pairs", c.read().results("pairs"), want) })
}

func TestAResultThatItsTopicWouldRefuseMakesTheRecordBad(t *testing.T) {
	eventTime := func(v string) time.Time {
		return time.Now().Add(map[string]time.Duration{"future": 3 * time.Hour, "past": -3 * time.Hour}[v])
	}
	newApp := func() *streams.App {
		app := streams.New("app")
		app.Stream(textTopic("lines").EventTime(eventTime)).
			Map(func(v string) string {
				return strings.Replace(v, "large", strings.Repeat("x", 1<<20), 1)
			}).To(textTopic("pairs"))
		return app
	}
	for value, reason := range map[string]string{
		"large": "ProducerBatchMaxBytes", "future": "after.max.ms=3600000", "past": "before.max.ms=60000",
	} {
		t.Run(value, func(t *testing.T) {
			c := startCluster(t)
			c.check(c.admin.AlterTopicConfigs(t.Context(),
				[]kadm.AlterConfig{{Name: "message.timestamp.before.max.ms", Value: new("60000")}}, "pairs"))
			c.produce("lines", value, "tea")
			c.refuses(newApp(), "topic lines, partition 1, offset 0: To at ")
			c.refuses(newApp(), reason)
			app := newApp()
			app.DeadLetters("right")
			c.start(app, streams.Options{ExactlyOnce: true})
			await(t, func() error {
				return errors.Join(compare("pairs", c.read().results("pairs"), results{"key": {"tea"}}),
					compare("dead letters", c.logs.results("right"), results{"key": {value}}))
			})
		})
	}
}

func TestRunFailsWithoutABroker(t *testing.T) {
	failsWith(t, newWordCount().Run(t.Context(), streams.Options{Brokers: "127.0.0.1:1", Dir: t.TempDir()}),
		"cannot connect to a broker at 127.0.0.1:1")
}

func TestFunctionsOfOnePartitionDoNotOverlap(t *testing.T) {
	c, app := startCluster(t), streams.New("app")
	var busy [partitions]sync.Mutex
	app.Stream(textTopic("lines")).MapRecord(func(_ context.Context, r streams.Record[string, string]) (string, error) {
		p := streams.Murmur2.Partition([]byte(r.Key), partitions)
		if !busy[p].TryLock() {
			return "", fmt.Errorf("two calls for partition %d", p)
		}
		defer busy[p].Unlock()
		return "tea", nil
	}).MapConcurrent(8, func(_ context.Context, r streams.Record[string, string]) (string, error) {
		return r.Value, nil
	}).
		KeyBy("words", strings.ToLower).Fold(wordCounts, streams.Count)
	must(t, c.client.ProduceSync(t.Context(), inputRecords(1e12, 1000)...).FirstErr())
	c.start(app, streams.Options{}).awaitCount("tea", 1000)
}
