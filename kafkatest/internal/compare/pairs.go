package compare

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Match reports whether an output is the result of an input.
type Match func(input, output *kgo.Record) bool

// input is a record with the outputs that belong to it, in the order in which they were added.
type input struct {
	*kgo.Record
	outputs    []*kgo.Record
	isRequired bool
}

// candidates are inputs in the order in which they were added.
//
// Invariant: all before firstOpen have an output.
type candidates struct {
	inputs    []*input
	firstOpen int
}

// find returns the first input of an output, preferring those that have none yet; nil: there is none.
func (c *candidates) find(output *kgo.Record, match Match) *input {
	for c.firstOpen < len(c.inputs) && c.inputs[c.firstOpen].outputs != nil {
		c.firstOpen++
	}
	for _, in := range c.inputs[c.firstOpen:] {
		if in.outputs == nil && match(in.Record, output) {
			return in
		}
	}
	for _, in := range slices.Backward(c.inputs) {
		if in.outputs != nil && match(in.Record, output) {
			return in
		}
	}
	return nil
}

// Pairs assigns outputs to inputs.
type Pairs struct {
	match   Match
	all     candidates
	byKey   map[string]*candidates // searched first: most outputs have the key of their input
	orphans []*kgo.Record          // outputs without an input

	Inputs, Outputs int
	Missing         int // required inputs without an output
}

// NewPairs returns pairs without records.
func NewPairs(match Match) *Pairs { return &Pairs{match: match, byKey: map[string]*candidates{}} }

// Add adds records. Those of one partition must be added in their order. areRequired says that the
// inputs are lost if they have no output.
func (p *Pairs) Add(inputs, outputs []*kgo.Record, areRequired bool) {
	p.Inputs += len(inputs)
	p.Outputs += len(outputs)
	for _, r := range inputs {
		in, key := &input{Record: r, isRequired: areRequired}, string(r.Key)
		if p.byKey[key] == nil {
			p.byKey[key] = &candidates{}
		}
		p.byKey[key].inputs = append(p.byKey[key].inputs, in)
		p.all.inputs = append(p.all.inputs, in)
		if areRequired {
			p.Missing++
		}
	}
	if len(inputs) > 0 {
		outputs, p.orphans = append(p.orphans, outputs...), nil
	}
	for _, output := range outputs {
		p.assign(output)
	}
}

func (p *Pairs) assign(output *kgo.Record) {
	var in *input
	if sameKey := p.byKey[string(output.Key)]; sameKey != nil {
		in = sameKey.find(output, p.match)
	}
	if in == nil {
		in = p.all.find(output, p.match)
	}
	if in == nil {
		p.orphans = append(p.orphans, output)
		return
	}
	if in.outputs == nil && in.isRequired {
		p.Missing--
	}
	in.outputs = append(in.outputs, output)
}
