package streams_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"odradek/streams"
)

func rowsOf(t *testing.T, d *streams.Driver, name string) map[string]string {
	rows := map[string]string{}
	for r, err := range d.All(store(name)) {
		must(t, err)
		rows[r.Key] = r.Value
	}
	return rows
}

// With old times, each update has the position of the one before it, and only versions order the results.
func TestAForeignKeyJoinEndsWithTheJoinOfTheLastRows(t *testing.T) {
	for seed := range uint64(24) {
		isSelfJoin, random := seed%3 == 0, rand.New(rand.NewPCG(seed, 0))
		d := streams.Test(t, build(func(app *streams.App, s stream) {
			left, right := s.ToTable(store("left")), app.Table(other, store("right"))
			if isSelfJoin {
				right = left
			}
			left.JoinForeignKey(store("joined"), right, foreignKey, pair)
		}), streams.TestOptions{Seed: seed + 1})
		d.Send(other, "first", "0", at(int(seed%2)*1000))
		d.Backlog(func() {
			for i := range 80 {
				r := record{
					Key: fmt.Sprint("k", random.IntN(5)), Value: fmt.Sprint(i), Deleted: random.IntN(6) == 0,
					Time: at(i),
				}
				d.SendRecords([]streams.Topic[string, string]{in, in, other}[random.IntN(3)], r)
			}
		})
		want, left, right := map[string]string{}, rowsOf(t, d, "left"), rowsOf(t, d, "right")
		if isSelfJoin {
			right = left
		}
		for key, value := range left {
			if partner, ok := right[foreignKey(value)]; ok {
				want[key] = pair(value, partner)
			}
		}
		equal(t, rowsOf(t, d, "joined"), want)
	}
}

func TestAGlobalTableHasEachRowOnce(t *testing.T) {
	d := streams.Test(t, build(func(app *streams.App, s stream) {
		names, byValue := app.GlobalTable(other, store("names")), func(_, v string) string { return v }
		s.JoinGlobal(names, byValue, pair).KeyBy("again", func(string) string { return "b" }).
			JoinGlobal(names, func(key, _ string) string { return key }, pair).To(out)
	}), streams.TestOptions{Seed: 3})
	d.Send(other, "a", "Ada", at(1))
	d.Send(other, "b", "Bob", at(1))
	d.SendRecords(in, record{NoKey: true, Value: "a", Time: at(2)})
	equal(t, d.Values(out), []string{"a&Ada&Bob"})
	var names []string
	for r, err := range d.All(store("names")) {
		must(t, err)
		names = append(names, r.Value)
	}
	equal(t, names, []string{"Ada", "Bob"})
}
