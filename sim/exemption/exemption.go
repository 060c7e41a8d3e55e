package exemption

// Exemption is a reason to skip or weaken checks.
type Exemption struct {
	Name     string
	Effect   string // what is not checked, or not tried
	Sentence string // of docs/internals/design.md or docs/evaluate/missing.md that allows it; "": there is none

	bit Set
}

// All has every exemption.
var All []*Exemption

// define adds an exemption to All.
func define(name, effect, sentence string) *Exemption {
	e := &Exemption{Name: name, Effect: effect, Sentence: sentence, bit: 1 << len(All)}
	All = append(All, e)
	return e
}

// Set has the exemptions that have applied in a run. The zero value is empty.
type Set uint64

// Exempts returns applies, and adds e to the set if that is true. A check evaluates it after its other conditions
// where it can, so that the set has only what made a difference.
func (s *Set) Exempts(e *Exemption, applies bool) bool {
	if applies {
		*s |= e.bit
	}
	return applies
}

// Has reports whether an exemption has applied.
func (s Set) Has(e *Exemption) bool { return s&e.bit != 0 }
