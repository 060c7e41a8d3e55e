package streams_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"odradek/streams"
)

// The golden files have the output of Kafka's TopologyTestDriver; testdata/topologies.txt describes
// them. Each is also played with restarts, which must not change the output.
func TestOutputEqualsThatOfKafkaStreams(t *testing.T) {
	files, err := filepath.Glob("testdata/golden/*.txt")
	if err != nil || len(files) < 60 {
		t.Fatalf("%d golden files: %v", len(files), err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		t.Run(filepath.Base(file), func(t *testing.T) {
			lines := strings.Split(strings.TrimSpace(string(text)), "\n")
			playGolden(t, lines, 0)
			playGolden(t, lines, 0.2)
		})
	}
}

// Such a join sends unmatched records in the order in which they close, and Kafka in that of their times.
var unevenOuterJoin = regexp.MustCompile(`outer(:\d+){3}`)

func playGolden(t *testing.T, lines []string, restarts float64) {
	d, random := streams.Test(&logCapture{TB: t}, buildProgram(lines[0])), rand.New(rand.NewPCG(1, 2))
	for i, line := range lines[1:] {
		input, _, _ := strings.Cut(line, " | ")
		f := strings.Fields(input)
		d.SendRecords(topic(f[0]),
			record{Key: f[1], NoKey: f[1] == "null", Value: f[2], Deleted: f[2] == "null", Time: at(number(f[3]))})
		got, want := describe(d.Read(out)), strings.Split(line, " | ")[1:]
		if unevenOuterJoin.MatchString(lines[0]) {
			slices.Sort(got)
			slices.Sort(want)
		}
		if !slices.Equal(got, want) {
			t.Fatalf("%s, line %d, restarts %v:\n got %q\nwant %q", lines[0], i+2, restarts, got, want)
		}
		if random.Float64() < restarts {
			d.Restart()
		}
	}
}

func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

// The functions of the programs, as in testdata/Oracle.java. They show the order of their calls.

func isEven(v string) bool       { return v[len(v)-1]%2 == 0 }
func group(v string) string      { return fmt.Sprint("g", v[len(v)-1]%3) }
func foreignKey(v string) string { return fmt.Sprint("k", v[len(v)-1]%4) }
func prefixed(v string) string   { return "m" + v }
func tail(v string) string       { return v[max(0, len(v)-16):] }
func plus(a, v string) string    { return tail(a + "+" + v) }
func minus(a, v string) string   { return tail(a + "-" + v) }
func merged(a, b string) string  { return tail(a + "~" + b) }
func pair(l, r string) string    { return l + "&" + r }

func leftPair(l string, r *string) string { return outerPair(&l, r) }
func outerPair(l, r *string) string       { return pair(orNull(l), orNull(r)) }

func orNull(v *string) string {
	if v == nil {
		return "null"
	}
	return *v
}

func windowRow(key string, w streams.Span, v string) (string, string) {
	return fmt.Sprintf("%s@%d-%d", key, w.Start.UnixMilli(), w.End.UnixMilli()), v
}

// program is the stack of a topology in postfix notation.
type program struct {
	app   *streams.App
	stack []any
	name  string          // for the store or topic of the present word
	args  []time.Duration // of the present word
	grace streams.Grace   // of joins with tables
}

func buildProgram(text string) *streams.App {
	p := &program{app: streams.New("oracle")}
	for i, word := range strings.Fields(text) {
		parts := strings.Split(word, ":")
		p.name, p.args = fmt.Sprint("n", i), nil
		for _, arg := range parts[1:] {
			p.args = append(p.args, time.Duration(number(arg))*time.Millisecond)
		}
		result := p.apply(parts[0])
		p.stack = append(p.stack, result)
	}
	p.pop().(stream).To(out)
	return p.app
}

func (p *program) pop() any {
	top := p.stack[len(p.stack)-1]
	p.stack = p.stack[:len(p.stack)-1]
	return top
}

func (p *program) apply(word string) any {
	switch word {
	case "a", "b", "c":
		return p.app.Stream(topic(word))
	case "global", "leftglobal":
		rows, key := p.app.GlobalTable(topic("b"), store(p.name)), func(_, v string) string { return foreignKey(v) }
		if word == "global" {
			return p.pop().(stream).JoinGlobal(rows, key, pair)
		}
		return p.pop().(stream).LeftJoinGlobal(rows, key, leftPair)
	case "dup":
		return p.stack[len(p.stack)-1]
	}
	switch top := p.pop().(type) {
	case stream:
		return p.applyToStream(word, top)
	case table:
		return p.applyToTable(word, top)
	default:
		if word == "final" {
			return top.(streams.WindowTable[string, string]).Final(windowRow)
		}
		return top.(streams.WindowTable[string, string]).Changes(windowRow)
	}
}

func (p *program) applyToStream(word string, s stream) any {
	switch word {
	case "map":
		return s.Map(prefixed)
	case "filter":
		return s.Filter(isEven)
	case "flatmap":
		return s.FlatMap(func(v string) []string { return strings.Split(v, "") })
	case "branch":
		even, rest := s.Branch(isEven)
		p.stack = append(p.stack, even)
		return rest
	case "merge":
		return p.pop().(stream).Merge(s)
	case "keyby":
		return s.KeyBy(p.name, group)
	case "keybykey":
		return s.KeyByRecord(p.name, func(_ context.Context, r record) (string, error) {
			return r.Key + group(r.Value), nil
		})
	case "versioned":
		p.grace = streams.Grace(time.Hour)
		return s.ToTable(store(p.name))
	case "table":
		return s.ToTable(store(p.name))
	case "fold":
		return s.Fold(store(p.name), plus)
	case "window":
		return s.Window(streams.Hopping(p.args[0], p.args[1]).Grace(p.args[2]).Unsorted()).Fold(store(p.name), plus)
	case "session":
		return s.Sessions(streams.Gap(p.args[0]).Grace(p.args[1]).Unsorted()).Fold(store(p.name), plus, merged)
	}
	return p.joinStreams(word, p.pop().(stream), s)
}

func (p *program) joinStreams(word string, left, right stream) stream {
	before, after, grace := p.args[0], p.args[len(p.args)-2], streams.Grace(p.args[len(p.args)-1])
	switch fmt.Sprint(word, len(p.args)) {
	case "join2":
		return left.JoinWithin(p.name, right, before, pair, grace)
	case "left2":
		return left.LeftJoinWithin(p.name, right, before, leftPair, grace)
	case "outer2":
		return left.OuterJoinWithin(p.name, right, before, outerPair, grace)
	case "join3":
		return left.JoinBetween(p.name, right, before, after, pair, grace)
	case "left3":
		return left.LeftJoinBetween(p.name, right, before, after, leftPair, grace)
	}
	return left.OuterJoinBetween(p.name, right, before, after, outerPair, grace)
}

func (p *program) applyToTable(word string, tb table) any {
	switch word {
	case "map":
		return tb.Map(prefixed)
	case "filter":
		return tb.Filter(isEven)
	case "changes":
		return tb.Changes()
	case "regroup":
		return tb.GroupBy(p.name, group).Fold(store(p.name), plus, minus)
	case "lookup":
		return p.pop().(stream).Join(tb, pair, p.grace)
	case "leftlookup":
		return p.pop().(stream).LeftJoin(tb, leftPair, p.grace)
	case "foreign":
		return p.pop().(table).JoinForeignKey(store(p.name), tb, foreignKey, pair)
	case "leftforeign":
		return p.pop().(table).LeftJoinForeignKey(store(p.name), tb, foreignKey, leftPair)
	case "join":
		return p.pop().(table).Join(tb, pair)
	case "left":
		return p.pop().(table).LeftJoin(tb, leftPair)
	case "outer":
		return p.pop().(table).OuterJoin(tb, outerPair)
	}
	panic(word)
}
