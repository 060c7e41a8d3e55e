package core

import "time"

// Topology is an application without its types.
type Topology struct {
	Name      string
	Operators []*Operator
	Sources   []*Source
	Sinks     []*Sink
	Stores    []*StoreSpec
	Links     []Link
	Timers    []*Timer // in the order of their operators
	Mistakes  []error  // found while the topology was built
	Finishers []func() // complete the topology when all operators are known

	Accepted []string // names whose changes do not stop the start; see Plan.CheckUpgrade

	SkipsBadRecords bool
	DeadLetters     *Sink // gets the records that are skipped; may be nil

	IdleTimeout      time.Duration
	NeverIdle        bool
	FollowsWallClock bool
	WallClockDelay   time.Duration
	LongestGrace     int64 // of all operators, in milliseconds

	tiePairs [][2]*Source // see PreferTable
}

// Finish calls the Finishers once.
func (t *Topology) Finish() {
	for len(t.Finishers) > 0 {
		finish := t.Finishers[0]
		t.Finishers = t.Finishers[1:]
		finish()
	}
}

// Operator identifies a step of the topology in errors and diagrams.
type Operator struct {
	Name    string // of the method that added it
	Site    string // file:line of that call
	Parents []*Operator
	Table   *Operator // the parent in which it looks up rows; may be nil
}

func (o *Operator) String() string { return o.Name + " at " + o.Site }

// Source is a topic that the application reads.
type Source struct {
	Topic       string
	Partitioner Partitioner
	Readers     []Reader
	Time        func(*Record) (ms int64, kind TimeKind) // returns the event time; nil for the record's timestamp
	IsDecodable func(*Record) bool
	KeyedBy     *Operator // an operator that relies on the partitioner; may be nil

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
	Broadcasts  bool // each partition gets all records
}

// StoreSpec describes a store.
type StoreSpec struct {
	Index     int // in Topology.Stores
	Changelog string
	Schema    Schema
	Source    *Source // one of those that are partitioned like the store
	Operators []*Operator
	UsesTime  bool // its operator reads the watermark
	IsGlobal  bool // all of its partitions have the same rows
	// NeedsNoPast is set if it only keeps recent records, and may start empty at any time.
	NeedsNoPast bool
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
