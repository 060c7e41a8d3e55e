package compare

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Kind is a kind of wrong result.
type Kind int

// The kinds, in the order of a report.
const (
	Lost      Kind = iota // an input has no output
	Repeated              // an input has more than one output
	Reordered             // the first output of an input comes after that of a later input with its key
	Aborted               // an output belongs to an input of a transaction that was not committed
	Unknown               // an output belongs to no input
)

// Finding is one wrong result.
type Finding struct {
	Kind Kind
	Text string
	// The application went wrong between the writes of these records. nil: the start, and the end of the test.
	Since, Until *kgo.Record
}

// Findings returns the wrong results. uncommitted are the inputs of transactions that are aborted or open.
func (p *Pairs) Findings(uncommitted []*kgo.Record) []Finding {
	found := slices.Concat(p.lost(), p.reordered())
	blame := func(f Finding, output *kgo.Record) {
		i := slices.IndexFunc(uncommitted, func(in *kgo.Record) bool { return p.match(in, output) })
		if i >= 0 {
			f.Text += "; it matches " + position(uncommitted[i]) + ", whose transaction was not committed"
		}
		if i >= 0 && f.Kind == Unknown {
			f.Kind, f.Until = Aborted, p.inputAfter(uncommitted[i])
		}
		found = append(found, f)
	}
	for _, in := range p.all.inputs {
		if len(in.outputs) > 1 {
			first, second := in.outputs[0], in.outputs[1]
			text := fmt.Sprintf("%s has outputs at %s and %s", describe(in.Record), position(first), position(second))
			blame(Finding{Repeated, text, first, second}, second)
		}
	}
	for _, output := range p.orphans {
		blame(Finding{Unknown, describe(output) + " has no input", output, output}, output)
	}
	return found
}

// inputAfter returns the next input in the partition of a record, or nil.
func (p *Pairs) inputAfter(r *kgo.Record) *kgo.Record {
	for _, in := range p.all.inputs {
		if in.Partition == r.Partition && in.Offset > r.Offset {
			return in.Record
		}
	}
	return nil
}

// lost returns the inputs without an output, each between the outputs of its neighbours in its partition.
func (p *Pairs) lost() (found []Finding) {
	previous := map[int32]*kgo.Record{} // output, by the partition of its input
	open := map[int32][]int{}           // indexes of findings without Until
	for _, in := range p.all.inputs {
		switch {
		case in.outputs != nil:
			for _, i := range open[in.Partition] {
				found[i].Until = in.outputs[0]
			}
			previous[in.Partition], open[in.Partition] = in.outputs[0], nil
		case in.isRequired:
			open[in.Partition] = append(open[in.Partition], len(found))
			text := describe(in.Record) + " has no output"
			found = append(found, Finding{Kind: Lost, Text: text, Since: previous[in.Partition]})
		}
	}
	return found
}

// reordered compares records only within a partition, since there is no order between partitions.
func (p *Pairs) reordered() (found []Finding) {
	type sequence struct {
		key      string
		from, to int32 // partitions
	}
	earliest := map[sequence]*input{} // of the later inputs, the one whose output is first
	for _, in := range slices.Backward(p.all.inputs) {
		if in.Key == nil || in.outputs == nil {
			continue
		}
		output := in.outputs[0]
		s := sequence{string(in.Key), in.Partition, output.Partition}
		later := earliest[s]
		if later == nil || output.Offset < later.outputs[0].Offset {
			earliest[s] = in
			continue
		}
		text := fmt.Sprintf("%s has its output at %s, but the later %s at %s",
			describe(in.Record), position(output), position(later.Record), position(later.outputs[0]))
		found = append(found, Finding{Reordered, text, later.outputs[0], output})
	}
	slices.Reverse(found)
	return found
}

func position(r *kgo.Record) string { return fmt.Sprintf("%s:%d@%d", r.Topic, r.Partition, r.Offset) }

func describe(r *kgo.Record) string {
	return fmt.Sprintf("%s (key %.40q, value %.60q)", position(r), r.Key, r.Value)
}
