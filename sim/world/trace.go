package world

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"reflect"
	"time"

	"odradek/node/env"
)

// trace computes the hashes of a run. With a writer it also writes one line for each event
// and effect, which ends with both hashes. The first line with other hashes shows where two
// runs begin to differ.
//
// The trace hash covers the faults, the disks, and all events and effects: their order, times,
// machines and contents. Only the contents of messages between machines are left out. They have
// a hash of their own, so that a change of their form alone keeps the trace hash.
//
// These changes keep both hashes:
//   - renaming types, fields, functions and packages, and moving code between them;
//   - other texts in log lines, in errors, and in the reasons of closed connections;
//   - grouping the fields of a message in other structs, in the same order.
//
// These change the trace hash, even if they look harmless:
//   - the strings given to env.RandStream, the order of draws, and the order of fork calls;
//   - one more or one less event, effect or log line, or another level of a log line;
//   - names of files and directories, and whatever is written to them;
//   - texts that reach clients, for instance the error messages in responses;
//   - the order of numbered constants such as env.DiskKind;
//   - the simulator's own draws, its parameters, and the texts of faults.
//
// These change only the hash of the messages: adding, removing, reordering or retyping fields,
// as long as the message is sent at the same time. `make hashes` compares both hashes with
// recorded ones.
type trace struct {
	digest
	messages   digest
	out        io.Writer
	textBuffer []byte // reused by text
	tooDeep    any    // a message that could not be hashed because of maxDepth; nil: none
}

// digest is a hash of a sequence of numbers.
type digest uint64

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// checksum returns the CRC-32C of b.
func checksum(b []byte) uint32 { return crc32.Checksum(b, castagnoli) }

// mix adds numbers to the hash.
func (d *digest) mix(numbers ...uint64) {
	for _, x := range numbers {
		*d = (*d ^ digest(x)) * 0x9e3779b97f4a7c15
		*d ^= *d >> 29
	}
}

// bytes adds the length and the checksum of b to the hash.
func (d *digest) bytes(b []byte) { d.mix(uint64(len(b))<<32 | uint64(checksum(b))) }

// text hashes a name that is part of the behavior: a file name or an address.
func (t *trace) text(s string) {
	t.textBuffer = append(t.textBuffer[:0], s...)
	t.bytes(t.textBuffer)
}

// record hashes an event or effect of a machine and writes its line.
func (t *trace) record(at time.Duration, node, machine int, item any) {
	t.mix(uint64(at), uint64(node)<<32|uint64(machine))
	t.event(item)
	if t.out != nil {
		fmt.Fprintf(t.out, "%v %d/%d %s %016x %016x\n",
			at, node, machine, formatEvent(item), uint64(t.digest), uint64(t.messages))
	}
}

// event hashes the kind and the content of an event. The number of a kind must never change.
// The content of a message is hashed when it is sent, not when it arrives.
func (t *trace) event(item any) {
	switch x := item.(type) {
	case env.Started:
		t.mix(1)
	case env.ConnOpened:
		t.mix(2, uint64(x.Conn))
		t.text(x.Peer)
	case env.Dialed:
		t.mix(21, uint64(x.Conn))
	case *env.Request:
		t.mix(3, uint64(x.Conn))
		t.bytes(x.Frame)
	case env.Sent:
		t.mix(4, uint64(x.Conn), uint64(x.Size))
	case env.ConnClosed:
		t.mix(5, uint64(x.Conn))
	case env.Wake:
		t.mix(6)
	case env.Message:
		t.mix(7, uint64(x.From))
	case *env.DiskDone:
		t.diskDone(x)
	case *env.StoreDone:
		t.mix(50, uint64(len(x.Names)), errorClass(x.Err))
		t.bytes(x.Data)
	case env.Drained:
		t.mix(9)
	case env.Shutdown:
		t.mix(10)
	case env.Probe:
		t.mix(31, x.ID, uint64(x.Kind))
	case env.Stalled:
		t.mix(23, uint64(x.Machine), boolNumber(x.Stalled))
	case env.DirStalled:
		t.mix(60, boolNumber(x.Stalled))
		t.text(x.Dir)
	default:
		t.effect(item)
	}
}

func (t *trace) diskDone(x *env.DiskDone) {
	t.mix(8, uint64(x.Op), uint64(x.N), uint64(x.Size))
	t.bytes(x.Data)
	for _, e := range x.Entries {
		t.text(e.Name)
		t.mix(uint64(e.Size), boolNumber(e.Dir))
	}
	t.mix(errorClass(x.Err))
}

// errorClass returns a number for the kind of a disk error, independent of its text.
func errorClass(err error) uint64 {
	if err == nil {
		return 0
	}
	for i, known := range []error{env.ErrNotExist, env.ErrExist, env.ErrNoSpace, env.ErrSkipped, env.ErrNoFile} {
		if errors.Is(err, known) {
			return uint64(i) + 2
		}
	}
	return 1
}

func boolNumber(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}

// effect hashes the kind and the content of an effect.
func (t *trace) effect(item any) {
	switch x := item.(type) {
	case *env.Store:
		t.mix(51, uint64(x.Kind), uint64(x.Off), uint64(x.Len))
		t.text(x.Key)
		t.bytes(x.Data)
	case *env.Disk:
		t.mix(11, uint64(x.Op), uint64(x.Kind), uint64(x.File), uint64(x.Off), uint64(x.Len), uint64(x.Flags),
			uint64(x.After), boolNumber(x.Lazy))
		t.text(x.Path)
		t.text(x.To)
		t.bytes(x.Data)
	case env.Dial:
		t.mix(22, uint64(x.Conn))
		t.text(x.Addr)
	case *env.Reply:
		t.mix(12, uint64(x.Conn))
		for _, p := range x.Parts {
			t.bytes(p.Bytes)
			t.mix(uint64(p.File), uint64(p.Off), uint64(p.Len))
		}
	case env.Pause:
		t.mix(13, uint64(x.Conn))
	case env.Resume:
		t.mix(14, uint64(x.Conn))
	case env.CloseConn:
		t.mix(15, uint64(x.Conn), boolNumber(x.Reason != ""))
	case env.LimitConnections: // only node/host applies these limits
		t.mix(30)
	case env.AbandonDir:
		t.mix(61)
		t.text(x.Dir)
	case env.WakeAt:
		t.mix(16, uint64(x.At))
	case env.Send:
		t.mix(17, uint64(x.To))
		isHashed := t.messages.value(reflect.ValueOf(x.Body), 0)
		if !isHashed {
			t.tooDeep = x.Body
		}
	case env.Log:
		t.mix(18, uint64(x.Level))
	case env.SetCredentials, env.SetDynamicConfigs: // simulated connections have no TLS and no SASL
	case env.Holding, env.SetBudget: // simulated connections have no limit for memory, and end at once
	case env.LogLevels: // the simulator keeps all messages
	case env.ProbeResult:
		t.mix(32, x.ID)
	case env.Ready:
		t.mix(19)
	case env.Stopped:
		t.mix(20, boolNumber(x.Err != nil))
	default:
		panic(fmt.Sprintf("sim: no such event or effect: %T", item))
	}
}
