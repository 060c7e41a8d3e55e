package streams_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"odradek/streams"
)

var prices, sales, copies = topic("prices"), topic("sales"), topic("copies")

// shop returns a version of an application that copies prices.
func shop(add func(app *streams.App)) *streams.App {
	app := streams.New("shop")
	app.Stream(prices).To(copies)
	if add != nil {
		add(app)
	}
	return app
}

func joinSales(app *streams.App) {
	app.Stream(sales).Join(app.Table(prices, store("prices")), pair).To(out)
}

func sorted(values []string) []string { return slices.Sorted(slices.Values(values)) }

func TestANewTableIsFilledFromItsTopicBeforeItIsJoined(t *testing.T) {
	sameKey := func(key, _ string) string { return key }
	for name, join := range map[string]func(*streams.App){
		"Table": joinSales,
		"GlobalTable": func(app *streams.App) {
			app.Stream(sales).JoinGlobal(app.GlobalTable(prices, store("prices")), sameKey, pair).To(out)
		},
		"Filter and Repartition": func(app *streams.App) {
			table := app.Stream(prices).Filter(func(string) bool { return true }).Repartition("r").ToTable(store("p"))
			app.Stream(sales).Join(table, pair).To(out)
		},
		"with Changes": func(app *streams.App) {
			table := app.Table(prices, store("prices"))
			table.Changes().To(copies)
			app.Stream(sales).Join(table, pair).To(out)
		},
	} {
		for seed := range uint64(3) {
			t.Run(fmt.Sprint(name, seed), func(t *testing.T) {
				d := streams.Test(t, shop(nil), streams.TestOptions{Seed: seed})
				for i := range 10 {
					d.Send(prices, fmt.Sprint("k", i%5), fmt.Sprint("price", i), at(10*i))
				}
				equal(t, len(d.Read(copies)), 10)
				var want []string
				d.Backlog(func() {
					d.Upgrade(shop(join))
					for i := range 10 { // each gets the price of its time
						d.Send(sales, fmt.Sprint("k", i%5), "sale", at(10*i+5))
						want = append(want, fmt.Sprint("sale&price", i))
					}
				})
				d.Restart()
				equal(t, sorted(d.Values(out)), want)
				equal(t, d.Values(copies), nil)
			})
		}
	}
}

func TestATableIsFilledAgainAfterARollback(t *testing.T) {
	d := streams.Test(t, shop(joinSales))
	d.Send(prices, "tea", "1", at(1))
	d.Send(prices, "gin", "2", at(2))
	d.Upgrade(shop(nil))
	d.Send(prices, "tea", "3", at(3))
	d.SendRecords(prices, record{Key: "gin", Deleted: true, Time: at(4)})
	d.Upgrade(shop(joinSales))
	d.Send(sales, "tea", "sale", at(5))
	d.Send(sales, "gin", "sale", at(6))
	equal(t, d.Values(out), []string{"sale&3"})
	equal(t, d.Values(copies), []string{"1", "2", "3"})
}

func TestAJoinOfTablesFindsTheLatestRowsOfAFilledTable(t *testing.T) {
	d := streams.Test(t, shop(nil))
	d.Send(prices, "tea", "1", at(10))
	d.Send(prices, "tea", "2", at(20))
	d.Backlog(func() {
		d.Upgrade(shop(func(app *streams.App) {
			app.Table(other, store("names")).Join(app.Table(prices, store("prices")), pair).Changes().To(out)
		}))
		d.Send(other, "tea", "Assam", at(5))
	})
	equal(t, d.Values(out), []string{"Assam&2"})
}

func TestANewJoinMakesNoRecordOfAnExistingWindowLate(t *testing.T) {
	windows := func(app *streams.App) table {
		for _, topic := range []streams.Topic[string, string]{prices, sales} {
			app.Stream(topic).Window(streams.Tumbling(time.Second)).Fold(store(topic.Name()+"-sums"), plus).
				FinalValues(func(_ string, _ streams.Span, sum string) string { return sum }).To(out)
		}
		return app.Table(prices, store("prices"))
	}
	d := streams.Test(t, shop(func(app *streams.App) { windows(app) }))
	d.Send(sales, "tea", "1", at(1))
	d.Send(prices, "tea", "9", at(5000))
	d.Backlog(func() {
		d.Upgrade(shop(func(app *streams.App) { app.Stream(sales).Join(windows(app), pair) }))
		d.Send(sales, "tea", "2", at(2))
	})
	equal(t, d.Values(out), []string{"+1+2"})
}

func TestAChangeThatWouldGiveWrongResultsStopsTheStartUntilItIsAccepted(t *testing.T) {
	type version = func(*streams.App)
	same := func(v string) string { return v }
	fold := func(app *streams.App) { app.Stream(prices).Fold(store("sums"), plus) }
	keyed := func(app *streams.App) { app.Stream(prices).KeyBy("keys", same).To(out) }
	for want, c := range map[string]struct {
		accept   string
		versions []version
	}{
		"store `sums` is new: it would start empty, and lack the past records of topic `prices`": {
			"sums", []version{nil, fold},
		},
		"store `sums` lacks the records of topic `prices` that another": {
			"sums", []version{fold, nil, fold},
		},
		"store `sums` was a Fold of .topic `prices`. and is now a Fold of .repartitioning `keys`, topic `prices`.": {
			"sums", []version{fold, func(app *streams.App) {
				app.Stream(prices).KeyBy("keys", same).Fold(store("sums"), plus)
			}},
		},
		"store `sums` was a Fold of .* and is now a ToTable": {"sums", []version{fold, func(app *streams.App) {
			app.Table(prices, store("sums"))
		}}},
		"store `sums` was .* and is now a Fold of .topic `sales`.": {"sums", []version{fold, func(app *streams.App) {
			app.Stream(sales).Fold(store("sums"), plus)
		}}},
		"store `rows` is new": {"rows", []version{nil, func(app *streams.App) {
			app.Stream(prices).KeyBy("keys", same).ToTable(store("rows"))
		}}},
		"topic `sales` was not read while store `prices` advanced": {"sales", []version{func(app *streams.App) {
			app.Table(prices, store("prices"))
		}, joinSales}},
		"repartitioning `keys` no longer leads to topic `out`": {"keys", []version{keyed, func(app *streams.App) {
			app.Stream(prices).To(out)
		}}},
		"repartitioning `keys` was not ordered by time": {"keys", []version{keyed, func(app *streams.App) {
			app.Stream(prices).KeyBy("keys", same).Join(app.Table(other, store("other")), pair).To(out)
		}}},
	} {
		d, last := streams.Test(t, shop(c.versions[0])), len(c.versions)-1
		for i, v := range c.versions[:last] {
			d.Upgrade(shop(v))
			d.Send(prices, "tea", "1", at(i))
		}
		failsWith(t, d.Try(func() { d.Upgrade(shop(c.versions[last])) }),
			"(?s)- "+want+".*odradek streams reset shop.*-accept-change "+c.accept+",")
		d.Upgrade(shop(c.versions[last-1])) // the attempt has left no trace
		accepting := shop(c.versions[last])
		accepting.AcceptChange(c.accept)
		d.Upgrade(accepting)
		d.Upgrade(shop(c.versions[last]))
	}
}

func TestANewFoldStartsIfItsInputIsNew(t *testing.T) {
	d := streams.Test(t, shop(nil))
	d.Send(prices, "tea", "1", at(1))
	d.Upgrade(shop(func(app *streams.App) {
		app.Stream(sales).Join(app.Table(prices, store("prices")), pair).Fold(store("sums"), plus).Changes().To(out)
	}))
	d.Send(sales, "tea", "sale", at(2))
	equal(t, d.Values(out), []string{"+sale&1"})
}

func TestAJoinUsesTheHistoryOfATableThatIsAheadAfterAnUpgrade(t *testing.T) {
	version := func(isJoined bool) *streams.App {
		return shop(func(app *streams.App) {
			table, sold := app.Table(prices, store("prices")), app.Stream(sales)
			app.Stream(other).Join(table, pair, streams.Grace(time.Second))
			if isJoined {
				sold.Join(table, pair).To(out)
			}
		})
	}
	d := streams.Test(t, version(false))
	d.Send(prices, "tea", "1", at(100))
	d.Send(prices, "tea", "2", at(200))
	d.Backlog(func() {
		d.Upgrade(version(true))
		d.Send(sales, "tea", "sale", at(150))
	})
	equal(t, d.Values(out), []string{"sale&1"})
}

func TestAFillWritesNoDeadLetters(t *testing.T) {
	numbers := streams.NewTopic[string, int]("prices").JSON()
	d := streams.Test(t, shop(nil))
	d.Send(prices, "tea", "not a number", at(1))
	version := func() *streams.App {
		return shop(func(app *streams.App) { app.Table(numbers, streams.NewStore[string, int]("prices")) })
	}
	failsWith(t, d.Try(func() { d.Upgrade(version()) }), "topic prices, partition 0, offset 0")
	skipping := version()
	skipping.DeadLetters("out")
	d.Upgrade(skipping)
	equal(t, d.Counts().Bad, 1)
	equal(t, d.Values(out), nil)
}

func TestASecondFillOfAGlobalTableShowsNoOldRows(t *testing.T) {
	join := func(app *streams.App) {
		table := app.GlobalTable(prices, store("prices"))
		app.Stream(sales).JoinGlobal(table, func(key, _ string) string { return key }, pair).To(out)
	}
	for seed := range uint64(40) {
		d := streams.Test(t, shop(join), streams.TestOptions{Seed: seed + 1, Partitions: 1})
		d.Backlog(func() {
			for i := range 100 {
				d.Send(prices, "tea", fmt.Sprint(i), at(i))
			}
			d.Send(prices, "gin", "0", at(200))
		})
		d.Upgrade(shop(nil))
		d.Backlog(func() {
			d.Upgrade(shop(join))
			d.Send(sales, "tea", "sale", at(150))
		})
		equal(t, d.Values(out), []string{"sale&99"})
	}
}

func TestATableIsNotQueriedDuringItsFill(t *testing.T) {
	d := streams.Test(t, shop(nil))
	d.Send(prices, "tea", "1", at(1))
	next := shop(joinSales)
	next.NeverIdle() // the fill waits for a sale
	d.Upgrade(next)
	_, _, err := d.Get(store("prices"), "tea")
	equal(t, err, streams.ErrRestoring)
	d.Send(sales, "tea", "sale", at(2))
	price, _, err := d.Get(store("prices"), "tea")
	must(t, err)
	equal(t, price, "1")
}
