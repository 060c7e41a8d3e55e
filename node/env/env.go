// Package env is the interface between the machines of a node and the outside world. A machine
// contains all logic of a part of the node. It never reads a clock, opens a file or a socket, or
// starts a goroutine. It gets one event at a time, and returns the effects that it wants:
//
//	         events                           effects
//	world ------------> Machine.Step -----------------------> world
//	 (node/host, or     (deterministic: no clock, no file,    (sends bytes, runs disk
//	  package sim)       no lock, no goroutine)                operations, sets the timer)
//
// The same compiled machines run in production under node/host, and in the simulator under package
// sim. Because a machine is deterministic, the simulator can replay every failure from a seed.
//
// A node has one machine for each shard, and machine 0, the controller. They communicate by
// messages (Send, Message).
//
// Start reading with Machine, then Event (event.go), Effect (effect.go) and Disk (disk.go). Task
// (task.go) lets a machine write a sequence of disk operations as straight-line code.
package env

import "time"

// Time is the time at which a machine is called.
type Time struct {
	Mono time.Duration // since the start of the process; never goes back
	Wall int64         // milliseconds since the Unix epoch; may jump

	// Uncertainty is by how many ms Wall may be ahead of the true time. The world passes 0; package machine sets it.
	Uncertainty int64
	// MayBeBehind is set, by package machine, until the node has read enough other clocks after its start. Work in the
	// background stores no time by which something expires then.
	MayBeBehind bool
}

// Earliest returns a time that is not in the future, in ms since the Unix epoch. It decides whether something is
// old enough to be deleted. Times that are stored are taken from Wall. So a wrong clock makes nothing expire early.
func (t Time) Earliest() int64 { return t.Wall - t.Uncertainty }

// Machine is one shard of a node, or its controller.
type Machine interface {
	// Step handles one event and appends effects to out. It must not keep out.
	Step(now Time, ev Event, out *Outbox)
	// Discard frees the suspended tasks of a machine whose process has died. It emits nothing. The
	// machine is not used again.
	Discard()
}

// ConnID identifies a connection of a node. It is never reused within a process. The world assigns
// the ids of accepted connections, a machine those of the connections that it dials:
//
//	| 16 bits: machine | 1: dialed | 47: number, from 1 |
//	|                0 |         0 |                    |  accepted
type ConnID uint64

// dialed is the bit that is set in the id of a dialed connection.
const dialed ConnID = 1 << 47

// Dialed reports whether a machine of this node has dialed the connection.
func (id ConnID) Dialed() bool { return id&dialed != 0 }

// FileID identifies an open file: the file itself and not its path. It is never reused within a
// process.
type FileID uint64
