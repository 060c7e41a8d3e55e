package planner

import (
	"errors"
	"fmt"
	"math"
	"slices"
)

// Cluster is the input of a plan.
type Cluster struct {
	Brokers    []Broker // a broker that has replicas and is not listed counts as Stopped
	Partitions []Partition

	// IgnoreRacks allows a plan that leaves a partition in fewer racks, or uses brokers with and without a rack.
	// Racks are still preferred.
	IgnoreRacks bool
}

// Broker is a broker of a Cluster.
type Broker struct {
	ID    int32
	Rack  string // "": it has none, or the rack is unknown
	State State
	Free  int64 // bytes that a plan may copy to it, or Unlimited. Replicas that leave do not add to them
}

// Unlimited is the free space of a broker that does not report it.
const Unlimited = math.MaxInt64

// State says what a plan may do with a broker.
type State int

// The states of brokers.
const (
	InService State = iota // gets and loses replicas
	Cordoned               // keeps its replicas, and gets no others
	Stopped                // like Cordoned, and no partition that keeps a replica on it can be moved
	Draining               // loses all replicas; it need not be running
)

// Partition is a partition of a Cluster.
type Partition struct {
	Topic    string
	Index    int32
	Replicas []int32 // at least one; the first is the preferred leader
	Bytes    int64   // size of one replica
	Factor   int     // number of replicas after the plan; 0: as many as now
}

func (p Partition) String() string { return fmt.Sprintf("%s-%d", p.Topic, p.Index) }

// Move is a change of the replicas of a partition, or only of their order.
type Move struct {
	Partition
	To []int32
}

// Added returns the brokers to which the partition is copied.
func (m Move) Added() []int32 {
	return slices.DeleteFunc(slices.Clone(m.To), func(id int32) bool { return slices.Contains(m.Replicas, id) })
}

// CopiedBytes returns the size of all new replicas.
func (m Move) CopiedBytes() int64 { return m.Bytes * int64(len(m.Added())) }

// The reasons why there is no plan, beside StoppedError. The errors that wrap them name a partition or a broker.
var (
	ErrTooFewBrokers = errors.New("too few brokers")
	ErrTooFewRacks   = errors.New("too few racks")
	ErrMissingRack   = errors.New("only some brokers have a rack")
	ErrNoSpace       = errors.New("too little space")
)

// StoppedError says that a plan needs a broker that is stopped.
type StoppedError struct {
	Broker    int32
	Partition string // one that has a replica on it
}

func (e *StoppedError) Error() string {
	return fmt.Sprintf("broker %d has a replica of %s, and is stopped or does not respond", e.Broker, e.Partition)
}

// Required returns only the moves that draining brokers and changed replication factors require, in the order
// of c.Partitions. It fills the brokers with the fewest replicas first.
func Required(c Cluster) ([]Move, error) {
	m := newModel(c)
	if err := m.makeRequiredChanges(); err != nil {
		return nil, err
	}
	m.evenOutLeaders()
	return m.moves()
}

// Balance returns the moves of Required, and those that even out racks, replicas, bytes and leaders. Balancing its
// result moves nothing, with one exception. A plan that adds an empty broker to a balanced cluster copies at most
// a tenth more replicas and bytes than that broker gets, and leaves the rest to the next plan.
func Balance(c Cluster) ([]Move, error) {
	m := newModel(c)
	for _, b := range m.brokers {
		if b.State == Stopped && len(b.partitions) > 0 {
			return nil, &StoppedError{b.ID, b.partitions[0].String()}
		}
	}
	if err := m.makeRequiredChanges(); err != nil {
		return nil, err
	}
	m.balance()
	for _, p := range m.partitions {
		p.mayChangeLeader = true
	}
	m.evenOutLeaders()
	return m.moves()
}
