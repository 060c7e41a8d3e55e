package core

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
)

// Version describes a topology as far as that can be compared: it has no functions. Its texts are stored,
// so changing their wording stops existing applications.
type Version struct {
	ID     string   `json:"id"`     // a hash of the topics, origins and outputs
	Topics []string `json:"topics"` // the input topics
	// Origins says for each store and repartitioning, by its Schema.Name, where its records come from.
	Origins map[string]string `json:"origins"`
	// Outputs has, for each output topic, the stores and repartitionings in which its future records wait.
	Outputs map[string][]string `json:"outputs"`
	// InheritsOffsets is set if another program had committed offsets before the first version started.
	InheritsOffsets bool `json:"inheritsOffsets,omitempty"`
}

// Versions are those that have run, in the order in which they last started.
type Versions []*Version

// With returns the versions after one has started.
func (vs Versions) With(v *Version) Versions {
	return append(slices.DeleteFunc(slices.Clone(vs), func(old *Version) bool { return old.ID == v.ID }), v)
}

// Last returns the version that started last, or nil.
func (vs Versions) Last() *Version { return vs.lastWhere(func(*Version) bool { return true }) }

// InheritOffsets reports whether another program had committed offsets before the first version started.
func (vs Versions) InheritOffsets() bool {
	return slices.ContainsFunc(vs, func(v *Version) bool { return v.InheritsOffsets })
}

func (vs Versions) withID(id string) *Version {
	return vs.lastWhere(func(v *Version) bool { return v.ID == id })
}

func (vs Versions) lastWith(name string) *Version {
	return vs.lastWhere(func(v *Version) bool { return v.Origins[name] != "" })
}

func (vs Versions) lastWhere(match func(*Version) bool) *Version {
	for _, v := range slices.Backward(vs) {
		if match(v) {
			return v
		}
	}
	return nil
}

// hasSame reports whether two versions write the same records to a store.
func (v *Version) hasSame(store *StoreSpec, other *Version) bool {
	return v.Origins[store.Schema.Name] == other.Origins[store.Schema.Name]
}

func (p *Plan) describe() *Version {
	v := &Version{Origins: map[string]string{}, Outputs: map[string][]string{}}
	for _, s := range p.Sources {
		if s.IsInternal() {
			v.Origins[s.Schema.Name] = p.describeLanes(s)
		} else {
			v.Topics = append(v.Topics, s.Topic)
		}
	}
	slices.Sort(v.Topics)
	for _, store := range p.Stores {
		v.Origins[store.Schema.Name] = p.graph.describeStore(store)
	}
	for _, sink := range p.outputs() {
		v.Outputs[sink.Topic] = sortedSet(append(v.Outputs[sink.Topic], p.graph.buffersBefore(sink.Operator)...))
	}
	v.ID = fmt.Sprintf("%.6x", sha256.Sum256(fmt.Appendf(nil, "%q %q %q", v.Topics, v.Origins, v.Outputs)))
	return v
}

func sortedSet(texts []string) []string {
	slices.Sort(texts)
	return slices.Compact(texts)
}

// outputs returns the sinks that Stream.To has added.
func (t *Topology) outputs() []*Sink {
	internal := t.Schemas()
	return slices.DeleteFunc(slices.Clone(t.Sinks), func(s *Sink) bool {
		return s == t.DeadLetters || internal[s.Topic] != Schema{}
	})
}

func (s *Source) name() string {
	if s.IsInternal() {
		return s.Schema.Name
	}
	return "topic `" + s.Topic + "`"
}

const unordered = "not ordered by time"

// describeLanes returns the meaning of the lane numbers in a repartition topic. New partitions of the
// last stage add lanes, and change no others.
func (p *Plan) describeLanes(s *Source) string {
	var stages []string
	senders := p.Senders[s]
	for len(senders) > 0 {
		stage := p.Tasks[senders[0]].Stage
		var names []string
		for _, from := range s.Upstream {
			if slices.Contains(stage.Sources, from) && !p.graph.isOnlyLookedUp(from, s) {
				names = append(names, from.name())
			}
		}
		text := strings.Join(sortedSet(names), " with ")
		senders = senders[stage.Partitions:]
		if len(senders) > 0 {
			text += fmt.Sprintf(" (%d partitions)", stage.Partitions)
		}
		stages = append(stages, text)
	}
	if stages == nil {
		return unordered
	}
	return "ordered by the times of " + strings.Join(stages, " and of ")
}

// isOnlyLookedUp reports whether a source affects a repartition topic without sending records to it.
func (g *graph) isOnlyLookedUp(from, to *Source) bool {
	return !slices.Contains(g.sources(g.writerOf[to.Topic]), from)
}

// describeStore returns the operators of a store, and the topics and stores before each of their inputs.
func (g *graph) describeStore(store *StoreSpec) string {
	var operators []string
	for _, op := range store.Operators {
		var inputs []string
		for _, parent := range op.Parents {
			inputs = append(inputs, strings.Join(g.namesBefore(parent), ", "))
		}
		operators = append(operators, "a "+op.Name+" of ("+strings.Join(inputs, ") and (")+")")
	}
	return strings.Join(sortedSet(operators), " and ")
}

func (g *graph) namesBefore(last *Operator) (names []string) {
	for _, op := range upstream(g.parents, last) {
		if s := g.sourceOf[op]; s != nil && s.Time != nil {
			names = append(names, s.name()+" with EventTime")
		} else if s != nil {
			names = append(names, s.name())
		} else if store := g.storeOf[op]; store != nil {
			names = append(names, store.Schema.Name)
		}
	}
	return sortedSet(names)
}

// buffersBefore returns the repartitionings and the stores with timers that send records to an operator.
func (g *graph) buffersBefore(last *Operator) (names []string) {
	for _, op := range upstream(g.senders, last) {
		if s := g.sourceOf[op]; s != nil && s.IsInternal() {
			names = append(names, s.name())
		} else if slices.ContainsFunc(g.Timers, func(timer *Timer) bool { return timer.Operator == op }) {
			names = append(names, g.storeOf[op].Schema.Name)
		}
	}
	return names
}
