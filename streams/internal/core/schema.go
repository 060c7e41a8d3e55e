package core

import (
	"errors"
	"fmt"
	"maps"
	"slices"
)

// Schema is what must stay the same for the records of an internal topic to keep their meaning.
// Its texts are stored and compared: changing their wording stops existing applications.
type Schema struct {
	Name        string `json:"name"` // "store `stock`"
	Kind        string `json:"kind"` // "a 1 min window"
	Keys        string `json:"keys"`
	Values      string `json:"values"`
	Partitioner string `json:"partitioner"`
}

// Schemas returns the schemas of all internal topics, by topic.
func (t *Topology) Schemas() map[string]Schema {
	schemas := map[string]Schema{}
	for _, s := range t.Stores {
		schemas[s.Changelog] = s.Schema
		schemas[t.ProgressPartition().Topic] = Schema{Name: "the progress of the tasks", Kind: "version 1"}
	}
	for _, s := range t.Sources {
		if s.IsInternal() {
			schemas[s.Topic] = s.Schema
		}
	}
	return schemas
}

// CheckSchemas returns an error if the topology cannot continue with the topics of an earlier one.
func (t *Topology) CheckSchemas(earlier map[string]Schema) error {
	var errs []error
	schemas := t.Schemas()
	for _, topic := range slices.Sorted(maps.Keys(schemas)) {
		if old, ok := earlier[topic]; ok && old != schemas[topic] {
			errs = append(errs, t.Incompatible(old.Name+" "+old.difference(schemas[topic])))
		}
	}
	return errors.Join(errs...)
}

// Incompatible returns an error for a problem with an internal topic, and names the remedies.
func (t *Topology) Incompatible(problem string) error {
	return fmt.Errorf("%s: either %s, or rename it and accept that it starts empty", problem, reprocessAdvice(t.Name))
}

func (s Schema) difference(now Schema) string {
	switch {
	case s.Kind != now.Kind:
		return fmt.Sprintf("was %s and is now %s", s.Kind, now.Kind)
	case s.Keys != now.Keys:
		return fmt.Sprintf("had %s keys and now has %s keys", s.Keys, now.Keys)
	case s.Values != now.Values:
		return fmt.Sprintf("had %s values and now has %s values", s.Values, now.Values)
	}
	return fmt.Sprintf("was partitioned by %s and is now partitioned by %s", s.Partitioner, now.Partitioner)
}
