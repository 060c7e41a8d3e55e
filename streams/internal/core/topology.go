package core

// Topology is an application without its types.
type Topology struct {
	Name      string
	Operators []*Operator
	Sources   []*Source
	Sinks     []*Sink
	Stores    []*StoreSpec
	Links     []Link
	Mistakes  []error // found while the topology was built

	SkipsBadRecords bool
	DeadLetters     *Sink // gets the records that are skipped; may be nil
}

// Operator identifies a step of the topology in errors and diagrams.
type Operator struct {
	Name    string // of the method that added it
	Site    string // file:line of that call
	Parents []*Operator
}

func (o *Operator) String() string { return o.Name + " at " + o.Site }

// Source is a topic that the application reads.
type Source struct {
	Topic       string
	Partitioner Partitioner
	Readers     []Reader
	Time        func(*Record) int64 // returns the event time; nil for the record's timestamp
	WinsTies    bool                // it updates a table, which records of other sources with the same time should see
	KeyedBy     *Operator           // an operator that relies on the partitioner; may be nil

	// These are set for repartition topics only.
	Upstream []*Source
	Schema   Schema
}

// IsInternal reports whether the source is a repartition topic.
func (s *Source) IsInternal() bool { return s.Upstream != nil }

// Reader is an operator that decodes the records of a source.
type Reader struct {
	Operator *Operator
	Read     func(*Task, *Record)
}

// Sink is a topic that an operator writes.
type Sink struct {
	Index       int // in Topology.Sinks
	Topic       string
	Partitioner Partitioner
	Operator    *Operator
}

// StoreSpec describes a store.
type StoreSpec struct {
	Index     int // in Topology.Stores
	Changelog string
	Schema    Schema
	Source    *Source // one of those that are partitioned like the store
	Operators []*Operator
}

// Link states that an operator needs the same partition of several sources in one task.
type Link struct {
	Operator *Operator
	Sources  []*Source
}

// Handle gives packages of this module the topology of a type that embeds it. It adds nothing to
// the API of that type.
type Handle struct{ topology Topology }

func (h *Handle) unwrap() *Topology { return &h.topology }

// TopologyOf returns the topology of an application.
func TopologyOf(app interface{ unwrap() *Topology }) *Topology { return app.unwrap() }
