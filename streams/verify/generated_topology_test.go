package verify

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"odradek/streams"
)

const (
	generatedKeys = 6
	closingValue  = "end" // of records that only advance the time
)

// generated is a stream of a random topology, and the function that computes its records.
type generated struct {
	stream textStream
	model  func(logs) []row
	// isSorted: operators get the records by time. hasOrder: the model knows the order at equal times.
	isSorted, hasOrder bool
}

// generator builds a topology on the streams left and right, and the table lines. It writes pairs.
type generator struct {
	app      *streams.App
	random   *rand.Rand
	disorder int64 // of the streams, in milliseconds
	table    streams.Table[string, string]
	global   *streams.GlobalTable[string, string]
	prefix   string // of all names; if it is set, each join has a table of its own
	steps    []string
	output   generated
}

func generate(seed uint64, disorder int64) *generator {
	g := &generator{app: streams.New("app"), random: rand.New(rand.NewPCG(seed, 1)), disorder: disorder}
	s, right := g.input("left"), g.input("right")
	g.table = g.app.Table(textTopic("lines"), streams.NewStore[string, string]("table"))
	g.output = g.addOperators(s, right, 1+g.random.IntN(3))
	g.output.stream.To(textTopic("pairs"))
	return g
}

func (g *generator) addOperators(s, right generated, n int) generated {
	for range n {
		for range g.random.IntN(3) {
			s = g.keyBy(s)
		}
		s = g.addOperator(s, right)
	}
	return s
}

func (g *generator) String() string {
	return fmt.Sprintf("disorder %d ms: %s", g.disorder, strings.Join(g.steps, " "))
}

// name records a step, and returns a name for its store or topic.
func (g *generator) name(step string) string {
	g.steps = append(g.steps, step)
	return fmt.Sprint(g.prefix, step, len(g.steps))
}

func (g *generator) input(topic string) generated {
	stream := g.app.Stream(textTopic(topic)).Filter(func(v string) bool { return v != closingValue })
	return generated{stream, func(l logs) []row { return l.rows(topic) }, g.disorder == 0, true}
}

func (g *generator) addOperator(s, right generated) generated {
	if g.random.IntN(2) == 0 {
		right = g.keyBy(right)
	}
	switch g.random.IntN(9) {
	case 0:
		return g.window(g.merge(s, right))
	case 1:
		return g.window(s)
	case 2:
		return g.sessions(s)
	case 3:
		return g.joinTable(s)
	case 4:
		return g.joinGlobal(s)
	case 5:
		return g.joinStreams(s, right)
	case 6:
		return g.joinStreams(s, g.keyBy(s))
	case 7:
		return g.deadlines(s)
	}
	return g.fold(s)
}

func hash(parts ...string) uint64 { return xxhash.Sum64String(strings.Join(parts, " ")) % 1e9 }

func combine(a, b string) string { return fmt.Sprint(hash(a, b)) }

func combineOptional(a string, b *string) string {
	if b == nil {
		return combine(a, "none")
	}
	return combine(a, *b)
}

func keyOf(parts ...string) string { return fmt.Sprint("k", hash(parts...)%generatedKeys) }

// adder returns a function for a fold, whose result depends on the order if the model knows that.
func (s generated) adder() func(uint64, string) uint64 {
	if s.hasOrder {
		return func(sum uint64, v string) uint64 { return hash(fmt.Sprint(sum), v) }
	}
	return func(sum uint64, v string) uint64 { return sum + hash(v) }
}

func ms(n int64) time.Duration { return time.Duration(n) * time.Millisecond }

func (g *generator) keyBy(s generated) generated {
	name := g.name("key")
	key := func(v string) string { return keyOf(name, v) }
	model := func(l logs) []row {
		return mapRows(s.model(l), func(r *row) { r.key = key(r.value) })
	}
	return generated{s.stream.KeyBy(name, key), model, s.isSorted, s.hasOrder}
}

func (g *generator) merge(a, b generated) generated {
	g.name("merge")
	model := func(l logs) []row { return append(a.model(l), b.model(l)...) }
	onlyLeft := len(a.model(oneRecordIn("right"))) == 0 // otherwise one record may come on two paths
	return generated{a.stream.Merge(b.stream), model, a.isSorted && b.isSorted, a.hasOrder && b.hasOrder && onlyLeft}
}

func (g *generator) fold(s generated) generated {
	if !s.hasOrder {
		return g.window(s)
	}
	stream, add := s.stream, s.adder()
	if !s.isSorted {
		stream = stream.Sort(g.name("sort"), ms(g.disorder))
	}
	stream = stream.Fold(streams.NewStore[string, uint64](g.name("fold")), add).Changes().Map(func(n uint64) string {
		return fmt.Sprint(n)
	})
	model := func(l logs) []row {
		sums := map[string]uint64{}
		return mapRows(sortRows(s.model(l)), func(r *row) {
			sums[r.key] = add(sums[r.key], r.value)
			r.value = fmt.Sprint(sums[r.key])
		})
	}
	return generated{stream, model, s.isSorted, s.isSorted}
}

func windowValue(_ string, w streams.Span, sum uint64) string {
	return combine(fmt.Sprint(w.Start.UnixMilli(), w.End.UnixMilli()), fmt.Sprint(sum))
}

func (g *generator) window(s generated) generated {
	advance := 100 * (1 + g.random.Int64N(5))
	size, add := advance+50*g.random.Int64N(2)*g.random.Int64N(6), s.adder()
	stream := s.stream.Window(streams.Hopping(ms(size), ms(advance)).Grace(ms(g.disorder))).
		Fold(streams.NewStore[string, uint64](g.name("window")), add).FinalValues(windowValue)
	return generated{stream: stream, model: func(l logs) []row { return windowRows(s.model(l), size, advance, add) }}
}

func (g *generator) sessions(s generated) generated {
	gap, add := 20+g.random.Int64N(200), s.adder()
	stream := s.stream.Sessions(streams.Gap(ms(gap)).Grace(ms(g.disorder))).
		Fold(streams.NewStore[string, uint64](g.name("sessions")), add, streams.Sum).FinalValues(windowValue)
	return generated{stream: stream, model: func(l logs) []row { return sessionRows(s.model(l), gap, add) }}
}

func (g *generator) joinTable(s generated) generated {
	name := g.name("table")
	if g.prefix != "" {
		g.table = g.app.Table(textTopic("lines"), streams.NewStore[string, string](name))
	}
	model := func(l logs) []row { return lookupRows(s.model(l), l, func(key, _ string) string { return key }) }
	return generated{
		s.stream.LeftJoin(g.table, combineOptional, streams.Grace(ms(g.disorder))), model, s.isSorted, s.hasOrder,
	}
}

func (g *generator) joinGlobal(s generated) generated {
	name := g.name("global")
	if g.prefix != "" {
		g.global = new(g.app.GlobalTable(textTopic("lines"), streams.NewStore[string, string](name)))
	} else if g.global == nil {
		g.global = new(g.app.GlobalTable(textTopic("lines"), streams.NewStore[string, string]("global")))
	}
	key := func(key, value string) string { return keyOf(key, value) }
	model := func(l logs) []row { return lookupRows(s.model(l), l, key) }
	return generated{
		s.stream.LeftJoinGlobal(*g.global, key, combineOptional, streams.Grace(ms(g.disorder))), model, s.isSorted,
		s.hasOrder,
	}
}

func (g *generator) joinStreams(a, b generated) generated {
	before, after := g.random.Int64N(2)*g.random.Int64N(100), 1+g.random.Int64N(150)
	stream := a.stream.LeftJoinBetween(g.name("join"), b.stream, ms(before), ms(after), combineOptional,
		streams.Grace(ms(g.disorder)))
	return generated{stream: stream, model: func(l logs) []row {
		return joinRows(a.model(l), b.model(l), before, after)
	}}
}
