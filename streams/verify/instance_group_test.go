package verify

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"go.uber.org/goleak"

	"odradek/streams"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestInstancesJoinAndLeaveWithoutChangingTheOutput(t *testing.T) {
	t.Parallel()
	for _, exactlyOnce := range []bool{true, false} {
		t.Run(fmt.Sprint("ExactlyOnce=", exactlyOnce), func(t *testing.T) {
			joinAndLeave(startCluster(t), exactlyOnce)
		})
	}
}

func joinAndLeave(c *cluster, exactlyOnce bool) {
	written := 0
	write := func() {
		must(c.t, c.client.ProduceSync(c.t.Context(), inputRecords(1e12+50*int64(written), 200)...).FirstErr())
		written += 200
	}
	start := func(address string) *instance {
		write()
		return c.start(addWindows(newWordCount(), time.Hour),
			streams.Options{Address: address, ExactlyOnce: exactlyOnce, CacheBytes: 4096})
	}
	first := start("first")
	c.awaitCorrectOutput(written)
	for _, i := range []*instance{start("second"), start("third"), first} {
		i.awaitTasks(streams.Running, 3)
		write()
	}
	first.stop()
	write()
	c.awaitCorrectOutput(written)
}

func manyWords(n int) (line string) {
	words := make([]string, n)
	for i := range words {
		words[i] = fmt.Sprint("w", i)
	}
	return strings.Join(words, " ")
}

func TestQueriesNameTheOwnerAndAStandbyTakesOver(t *testing.T) {
	c, instances := startCluster(t), map[string]*instance{}
	for _, address := range []string{"a:80", "b:80"} {
		instances[address] = c.start(newWordCount(), streams.Options{Address: address, Standbys: 1, ExactlyOnce: true})
	}
	a, b := instances["a:80"], instances["b:80"]
	a.awaitTasks(streams.Running, 3)
	b.awaitTasks(streams.Running, 3)
	c.produce("lines", manyWords(1000))
	for word := range strings.FieldsSeq(manyWords(1000)) {
		await(t, func() error {
			n, _, err := a.Get(wordCounts, word)
			if elsewhere, ok := errors.AsType[*streams.ElsewhereError](err); ok {
				n, _, err = instances[elsewhere.Owner].Get(wordCounts, word)
			}
			if n != 1 {
				return fmt.Errorf("%s has the count %d: %v", word, n, err)
			}
			return nil
		})
	}
	keysA, errorsA := scan(t, a)
	keysB, errorsB := scan(t, b)
	equal(t, []int{keysA + keysB, errorsA + errorsB}, []int{1000, partitions})
	b.awaitTasks(streams.Standby, errorsB)
	a.stop()
	b.awaitTasks(streams.Running, 6)
	keysB, _ = scan(t, b)
	equal(t, keysB, 1000)
	_, _, err := a.Get(wordCounts, "w1")
	equal(t, err, streams.ErrNotRunning)
}

func scan(t *testing.T, i *instance) (rows, unread int) {
	var keys []string
	for r, err := range i.All(wordCounts) {
		if err != nil {
			unread++
		} else {
			keys = append(keys, r.Key)
		}
	}
	equal(t, slices.IsSorted(keys), true)
	return len(keys), unread
}

func TestLargeStateMovesAfterAWarmUpAndProcessedRecordsArePurged(t *testing.T) {
	c := startCluster(t)
	first := c.start(newWordCount(), streams.Options{})
	c.produce("lines", manyWords(36_000))
	await(t, func() error {
		starts, err := c.admin.ListStartOffsets(t.Context(), "app-words-repartition")
		var purged int64
		starts.Each(func(o kadm.ListedOffset) { purged += o.Offset })
		if purged < 36_000 {
			return fmt.Errorf("%d records are purged: %v", purged, err)
		}
		return nil
	})
	second := c.start(newWordCount(), streams.Options{})
	second.awaitTasks(streams.Running, 3)
	first.awaitTasks(streams.Running, 3)
}

// changelogReads counts the fetched records of changelogs.
type changelogReads struct{ atomic.Int64 }

func (n *changelogReads) OnFetchRecordBuffered(r *kgo.Record) {
	if strings.HasSuffix(r.Topic, "-changelog") && !r.Attrs.IsControl() {
		n.Add(1)
	}
}

func TestARestartRestoresOnlyMissingChanges(t *testing.T) {
	c, dir := startCluster(t), t.TempDir()
	for round, dir := range []string{dir, dir, t.TempDir(), dir} {
		var reads changelogReads
		i := c.start(newWordCount(),
			streams.Options{Dir: dir, ExactlyOnce: true, Client: []kgo.Opt{kgo.WithHooks(&reads)}})
		c.produce("lines", "tea")
		i.awaitCount("tea", round+1)
		i.stop()
		equal(t, reads.Load() > 0, round >= 2)
	}
}

func TestAnInstanceThatWasRemovedFromTheGroupCommitsNothingAndReturns(t *testing.T) {
	c, app := startCluster(t), newWordCount()
	var calls atomic.Int64
	app.Stream(textTopic("lines")).Filter(func(string) bool {
		if calls.Add(1) == 1 {
			c.removeMembers()
		}
		return true
	})
	i := c.start(app, streams.Options{ExactlyOnce: true})
	c.produce("lines", "tea")
	i.awaitCount("tea", 1)
	equal(t, calls.Load() >= 2, true)
}

func (c *cluster) removeMembers() {
	groups, err := c.admin.DescribeGroups(c.t.Context(), "app")
	for _, m := range groups["app"].Members {
		_, err = c.client.Request(c.t.Context(),
			&kmsg.LeaveGroupRequest{Group: "app", Members: []kmsg.LeaveGroupRequestMember{{MemberID: m.MemberID}}})
	}
	if err != nil {
		c.t.Error(err)
	}
}

func TestAVersionWithOtherTasksStartsWhenTheOldOneHasStopped(t *testing.T) {
	c := startCluster(t)
	old := c.start(newWordCount(), streams.Options{})
	c.produce("lines", "tea")
	old.awaitCount("tea", 1)
	next := c.start(addWindows(newWordCount(), 0), streams.Options{})
	c.produce("lines", "tea")
	old.awaitCount("tea", 2)
	equal(t, len(next.Tasks()), 0)
	old.stop()
	next.awaitCount("tea", 2)
}
