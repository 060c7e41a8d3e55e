package verify

import (
	"cmp"
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"odradek/streams"
)

func TestARollingUpgradeFillsANewTableAndRefusesANewFold(t *testing.T) {
	c, ctx, options := startCluster(t), t.Context(), streams.Options{ExactlyOnce: true}
	withJoin := func() *streams.App {
		app := copyLines()
		table := app.Table(textTopic("lines"), streams.NewStore[string, string]("table"))
		app.Stream(textTopic("left")).Join(table, func(l, r string) string { return l + r }).To(textTopic("pairs"))
		return app
	}
	awaitOutput := func(topic string, values ...string) {
		await(t, func() error { return compare(topic, c.read().results(topic), results{"key": values}) })
	}
	old := c.start(copyLines(), options)
	c.produce("lines", "0", "1", "2")
	awaitOutput("windows", "0", "1", "2")
	deleted := kadm.Offsets{}
	deleted.AddOffset("lines", streams.Murmur2.Partition([]byte("key"), partitions), 1, -1)
	c.check(c.admin.DeleteRecords(ctx, deleted)) // the fill begins at the start of the log

	refusal := c.start(addWordCount(withJoin()), options).wait()
	_, isRefused := errors.AsType[*streams.UpgradeError](refusal)
	equal(t, isRefused, true)
	failsWith(t, refusal, "store `counts` is new")

	next := c.start(withJoin(), options)
	c.produce("left", "sale")
	old.stop()
	awaitOutput("pairs", "sale2")
	next.stop()

	accepting := addWordCount(withJoin())
	accepting.AcceptChange("counts")
	i := c.start(accepting, options)
	c.produce("lines", "2")
	i.awaitCount("2", 1)
	awaitOutput("windows", "0", "1", "2", "2")
}

func TestAFirstVersionFillsItsTablesIfAnotherProgramHasCommittedOffsets(t *testing.T) {
	c, app := startCluster(t), copyLines()
	table := app.Table(textTopic("lines"), streams.NewStore[string, string]("table"))
	app.Stream(textTopic("left")).LeftJoin(table, func(l string, r *string) string {
		return l + *cmp.Or(r, new(" without a row"))
	}).To(textTopic("pairs"))
	c.produce("lines", "0", "1")
	offsets := kadm.Offsets{}
	offsets.AddOffset("lines", streams.Murmur2.Partition([]byte("key"), partitions), 2, -1)
	await(t, func() error { return c.admin.CommitAllOffsets(t.Context(), "app", offsets) })
	c.produce("left", "sale")

	c.start(app, streams.Options{ExactlyOnce: true})
	await(t, func() error { return compare("pairs", c.read().results("pairs"), results{"key": {"sale1"}}) })
	c.produce("lines", "2")
	await(t, func() error { return compare("windows", c.read().results("windows"), results{"key": {"2"}}) })
}
