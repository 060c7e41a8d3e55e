package tracing

import "time"

// Trace is the history of one partition in one run. Replicas are numbered from 1, and positions
// in a log count batches.
type Trace struct {
	Seed      uint64
	Partition string // the name of its directory
	Brokers   []int32
	MinISR    int
	Up        []int // replicas whose process runs when the partition is created
	Active    []int
	First     Entry
	Lines     []Line
	EndReason string // why the trace ends before the run does; "": it does not
}

// Line is one step: its actions in order, and the variables that have changed afterwards.
type Line struct {
	At      time.Duration
	Actions []Action
	After   []Change
}

// Action is an action of the specification.
type Action struct {
	Name    string
	Replica int   // of the action; 0: the controller
	Args    []int // the action's arguments after the replica; -1: Nil
	Set     []int // the replicas that Fence and Shrink name
}

// Entry is the metadata of the partition (meta.Partition). 0 means no replica.
type Entry struct {
	Leader, LeaderEpoch, LastKnownLeader int
	ISR, ELR                             []int
}

// Batch is an element of a log.
type Batch struct{ Epoch, Value int }

// Change is the new value of a variable of the specification, for one replica or for all.
type Change struct {
	Var     string // log durable hw applied pending up active brokerEpoch metalog view
	Replica int
	// the new value. log: number of batches that stay. pending: the joining replica, 0: none, -1: no change is pending
	N       int
	Batches []Batch // log: the batches that were appended
	Set     []int   // for up and active
	Entry   Entry   // metalog: the new last entry; view: the metadata that the replica uses
}

// Actions adds the number of actions of each name to into.
func (t *Trace) Actions(into map[string]int) {
	for _, l := range t.Lines {
		for _, a := range l.Actions {
			into[a.Name]++
		}
	}
}
