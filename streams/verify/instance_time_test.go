package verify

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/kafkatest"
	"odradek/streams"
)

type decoded = streams.Record[string, string]

var midnight = time.Now().Add(-72 * time.Hour).Truncate(24 * time.Hour)

func textRecord(topic, key, value string, at time.Time) *kgo.Record {
	return &kgo.Record{Topic: topic, Key: []byte(key), Value: []byte(value), Timestamp: at}
}

func (c *cluster) write(records ...*kgo.Record) {
	c.t.Helper()
	must(c.t, c.client.ProduceSync(c.t.Context(), records...).FirstErr())
}

// keyIn returns a key of a partition.
func keyIn(partition int32) string {
	for i := 0; ; i++ {
		if key := fmt.Sprint("k", i); streams.Murmur2.Partition([]byte(key), partitions) == partition {
			return key
		}
	}
}

func (c *cluster) awaitResults(topic string, want results) {
	c.t.Helper()
	await(c.t, func() error { return compare(topic, c.read().results(topic).sorted(), want.sorted()) })
}

func itself(v string) string    { return v }
func joined(l, r string) string { return l + "&" + r }

func alertWithout(order string, shipment *string) string {
	if shipment == nil {
		return order + " not shipped"
	}
	return order + " shipped"
}

func countWindows(s textStream, w streams.TimeWindows) textStream {
	return s.Window(w).Fold(streams.NewStore[string, int]("windows"), streams.Count).
		Final(func(key string, w streams.Span, n int) (string, string) {
			return key, fmt.Sprint(w.Start.Sub(midnight), " ", n)
		})
}

func TestARekeyedBacklogIsJoinedWithThePriceOfItsTime(t *testing.T) {
	c, app := startCluster(t), streams.New("app")
	c.write(textRecord("right", "tea", "100", midnight), textRecord("left", "sale", "tea", midnight.Add(time.Hour)),
		textRecord("right", "tea", "200", midnight.Add(2*time.Hour)))
	prices := app.Table(textTopic("right"), streams.NewStore[string, string]("prices"))
	app.Stream(textTopic("left")).KeyBy("products", itself).Join(prices, joined).To(textTopic("pairs"))
	c.start(app, streams.Options{ExactlyOnce: true})
	c.awaitResults("pairs", results{"tea": {"tea&100"}})
}

func TestWindowsCountAllRecordsOfASkewedBacklog(t *testing.T) {
	const sales, products = 24_000, 40
	c, app, want := startCluster(t), streams.New("app"), results{}
	var input []*kgo.Record
	for i := range sales {
		partition := []int32{0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1, 0, 2}[i%17]
		input = append(input,
			textRecord("left", keyIn(partition), fmt.Sprint("p", i%products),
				midnight.Add(time.Duration(i)*24*time.Hour/sales)))
	}
	for i := range 24 * products {
		want.add(fmt.Append(nil, "p", i%products), time.Duration(i/products)*time.Hour, " ", sales/24/products)
	}
	c.write(append(input, textRecord("left", "last", "last", midnight.Add(24*time.Hour+30*time.Minute)))...)
	countWindows(app.Stream(textTopic("left")).KeyBy("products", itself),
		streams.Tumbling(time.Hour).Grace(30*time.Minute)).To(textTopic("windows"))
	c.start(app, streams.Options{ExactlyOnce: true, CacheBytes: 64 << 10})
	c.awaitResults("windows", want)
}

func TestARekeyedShipmentInABacklogCausesNoAlert(t *testing.T) {
	c, app := startCluster(t), streams.New("app")
	c.write(textRecord("left", "o1", "first", midnight), textRecord("right", "parcel", "o1", midnight.Add(time.Hour)),
		textRecord("left", "o1", "second", midnight.Add(24*time.Hour)),
		textRecord("left", "o1", "third", midnight.Add(48*time.Hour)))
	app.Stream(textTopic("left")).
		LeftJoinWithin("join", app.Stream(textTopic("right")).KeyBy("orders", itself), 4*time.Hour, alertWithout).
		To(textTopic("pairs"))
	c.start(app, streams.Options{ExactlyOnce: true})
	c.awaitResults("pairs", results{"o1": {"first shipped", "second not shipped"}})
}

func TestOneRecordWithAnAbsurdTimeClosesNothing(t *testing.T) {
	t.Parallel()
	event := func(topic string, at time.Time, kind string) *kgo.Record {
		return textRecord(topic, "k", fmt.Sprintf(`{"At": %q, "Kind": %q}`, at.Format(time.RFC3339), kind), time.Now())
	}
	for name, absurd := range map[string]*kgo.Record{
		"filtered": event("right", midnight.AddDate(10, 0, 0), "test"),
		"kept":     event("right", midnight.AddDate(10, 0, 0), "sale"),
		"garbage":  textRecord("right", "k", "garbage", time.Now()),
	} {
		t.Run(name, func(t *testing.T) {
			c, want := startCluster(t), results{}
			var input []*kgo.Record
			for i := range 1002 {
				input = append(input,
					event([]string{"left", "right"}[i%2], midnight.Add(time.Duration(i/2)*6*time.Second), "sale"))
				if i == 500 {
					input = append(input, absurd)
				}
				if i%20 == 19 {
					want.add([]byte("k"), time.Duration(i/20)*time.Minute, " ", 20)
				}
			}
			c.write(input...)
			c.start(newMergedSales(), streams.Options{ExactlyOnce: true})
			c.awaitResults("windows", want)
		})
	}
}

func newMergedSales() *streams.App {
	type sale struct {
		At   time.Time
		Kind string
	}
	app := streams.New("app")
	app.DeadLetters("pairs")
	read := func(topic string) textStream {
		return app.Stream(streams.NewTopic[string, sale](topic).EventTime(func(s sale) time.Time { return s.At })).
			Filter(func(s sale) bool { return s.Kind == "sale" }).Map(func(s sale) string { return s.Kind })
	}
	countWindows(read("left").Merge(read("right")), streams.Tumbling(time.Minute)).To(textTopic("windows"))
	return app
}

func TestADeadlinePassesInAnIdlePartitionWhileAnotherIsBusy(t *testing.T) {
	c := startCluster(t)
	var instances []*instance
	for _, address := range []string{"a", "b", "c"} {
		app := streams.New("app")
		app.Stream(textTopic("left")).
			LeftJoinWithin("join", app.Stream(textTopic("right")), 2*time.Second, alertWithout).
			Filter(func(v string) bool { return !strings.HasPrefix(v, "busy") }).To(textTopic("pairs"))
		instances = append(instances, c.start(app, streams.Options{Address: address, ExactlyOnce: true}))
	}
	for _, i := range instances {
		i.awaitTasks(streams.Running, 1)
	}
	c.write(textRecord("left", keyIn(0), "order", time.Now()))
	await(t, func() error {
		c.write(textRecord("left", keyIn(1), "busy", time.Now()))
		return compare("pairs", c.read().results("pairs"), results{keyIn(0): {"order not shipped"}})
	})
}

func TestAJoinRunsIfCompactionHasRemovedTheLastRecordOfItsTable(t *testing.T) {
	t.Parallel()
	c, ctx := useCluster(t, kafkatest.Start(t, "log.cleaner.backoff.ms=100").Addr), t.Context()
	var configs []kadm.AlterConfig
	for name, value := range map[string]string{
		"cleanup.policy": "compact", "delete.retention.ms": "0", "segment.ms": "100", "max.compaction.lag.ms": "100",
		"min.cleanable.dirty.ratio": "0",
	} {
		configs = append(configs, kadm.AlterConfig{Name: name, Value: &value})
	}
	c.check(c.admin.AlterTopicConfigs(ctx, configs, "right"))
	c.write(textRecord("right", "key", "100", time.Now()))
	sameKey := &kgo.Record{Topic: "right", Key: []byte(keyIn(streams.Murmur2.Partition([]byte("key"), partitions)))}
	c.write(sameKey)
	await(t, func() error { return c.checkRemoved(sameKey) })

	app := streams.New("app")
	prices := app.Table(textTopic("right"), streams.NewStore[string, string]("prices"))
	app.Stream(textTopic("left")).Join(prices, joined).To(textTopic("pairs"))
	c.produce("left", "sale")
	c.start(app, streams.Options{ExactlyOnce: true})
	c.awaitResults("pairs", results{"key": {"sale&100"}})
}

// checkRemoved returns an error unless a fetch returns only records before the given one.
func (c *cluster) checkRemoved(r *kgo.Record) error {
	reader := c.newClient(kgo.ConsumeTopics(r.Topic))
	defer reader.Close()
	found := reader.PollFetches(c.t.Context()).Records()
	if len(found) == 0 || found[len(found)-1].Offset >= r.Offset {
		return errors.New("the record was not removed")
	}
	return nil
}

func TestADeadLetterIsCutToFitItsTopic(t *testing.T) {
	t.Parallel()
	for _, limit := range []string{"1048588", "20000"} {
		t.Run(limit, func(t *testing.T) {
			c, app := startCluster(t), streams.New("app")
			c.check(c.admin.AlterTopicConfigs(t.Context(),
				[]kadm.AlterConfig{{Name: "max.message.bytes", Value: &limit}}, "right"))
			large := textRecord("lines", "key", manyWords(200_000)[:1_010_000], time.Now())
			must(t, c.newClient(kgo.ProducerBatchMaxBytes(1<<20)).ProduceSync(t.Context(), large).FirstErr())
			c.produce("lines", "tea")
			app.DeadLetters("right")
			app.Stream(textTopic("lines")).MapRecord(func(_ context.Context, r decoded) (string, error) {
				if r.Value != "tea" {
					return "", errors.New("unknown product " + r.Value)
				}
				return r.Value, nil
			}).To(textTopic("pairs"))
			c.start(app, streams.Options{ExactlyOnce: true})
			c.awaitResults("pairs", results{"key": {"tea"}})
			await(t, func() error {
				if len(c.read().all("right")) != 1 {
					return errors.New("there is no dead letter")
				}
				return nil
			})
			letter := c.logs.all("right")[0]
			equal(t, letter.Headers[len(letter.Headers)-1],
				streams.Header{Key: "__streams.errors.truncated", Value: []byte("1010000")})
			equal(t, letter.Value[:5], large.Value[:5])
		})
	}
}

func TestTheDeadLetterOfAFailedFinalResultIsThatResult(t *testing.T) {
	c, app := startCluster(t), streams.New("app")
	c.write(textRecord("left", "key", "first", midnight),
		textRecord("left", "key", "second", midnight.Add(time.Minute)))
	app.DeadLetters("right")
	countWindows(app.Stream(textTopic("left")), streams.Tumbling(time.Minute)).
		MapRecord(func(context.Context, decoded) (string, error) {
			return "", errors.New("refused")
		})
	c.start(app, streams.Options{ExactlyOnce: true})
	c.awaitResults("right", results{"key": {"0s 1"}})
}
