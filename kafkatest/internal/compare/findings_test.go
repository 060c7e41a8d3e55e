package compare

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// records parses words such as "a1": the key a, and the value a1. "|" begins the next partition, and the key "_"
// is none.
func records(text string) (all []*kgo.Record) {
	for partition, words := range strings.Split(text, "|") {
		for offset, word := range strings.Fields(words) {
			r := &kgo.Record{Partition: int32(partition), Offset: int64(offset), Value: []byte(word)}
			if word[0] != '_' {
				r.Key = r.Value[:1]
			}
			all = append(all, r)
		}
	}
	return all
}

func sameValue(input, output *kgo.Record) bool { return string(input.Value) == string(output.Value) }

func TestFindings(t *testing.T) {
	for name, c := range map[string]struct {
		inputs, outputs string
		want            []Kind
	}{
		"other keys may overtake":             {"a1 b1 a2", "b1 a1 a2", nil},
		"records without a key have no order": {"_1 _2", "_2 _1", nil},
		"nor have partitions of the input":    {"a1 | a2", "a2 a1", nil},
		"nor partitions of the output":        {"a1 a2 b1", "b1 a1 | a2", nil},
		"equal inputs have an output each":    {"a1 a1", "a1 a1", nil},
		"one of equal inputs is lost":         {"a1 a1", "a1", []Kind{Lost}},
		"a replay is not a reordering":        {"a1 a2 a3", "a1 a2 a1 a2 a3", []Kind{Repeated, Repeated}},
		"a late output is one":                {"a1 a2 a3", "a2 a3 a1", []Kind{Reordered}},
		"an aborted input and an unknown one": {"a1", "a1 x1 y1", []Kind{Aborted, Unknown}},
	} {
		pairs := NewPairs(sameValue)
		pairs.Add(nil, records(c.outputs), true) // an output may be read before its input is committed
		pairs.Add(records(c.inputs), nil, true)
		var got []Kind
		for _, f := range pairs.Findings(records("x1")) {
			got = append(got, f.Kind)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestPairingIsLinearForOutputsInOrder(t *testing.T) {
	calls, all := 0, records(strings.Repeat("a1 b1 ", 5000))
	pairs := NewPairs(func(input, output *kgo.Record) bool {
		calls++
		return input == output
	})
	pairs.Add(all, all, true)
	if calls != len(all) || pairs.Missing != 0 {
		t.Errorf("%d calls for %d records, of which %d are missing", calls, len(all), pairs.Missing)
	}
}
