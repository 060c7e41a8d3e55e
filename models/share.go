package models

import (
	"fmt"

	"github.com/anishathalye/porcupine"
)

// ShareKey specifies how one leader delivers the records of one key to a share group (KIP-932). Without key order
// each record counts as a key of its own.
//
//	available --Acquire--> acquired --accept, reject--> finished --> the next record of the key
//	    ^                     |                            ^
//	    '--- backoff <--- release, end of the lock --------' at the delivery limit
//
// Clients do not see when a lock ends. So each operation has the times of its request and its response, and the
// model allows what can have happened between them. All times have the same unit.
type ShareKey struct {
	Lock                int64
	Backoff, MaxBackoff int64
	DeliveryLimit       int16
}

// Acquire is the delivery of a record to a member. The count may skip deliveries whose responses were lost.
type Acquire struct {
	Offset         int64
	Member         string
	Count          int16
	Sent, Received int64
	// SessionUntil is the time from which the member may have given up the lock without an Acknowledge, as by a
	// lost connection.
	SessionUntil int64
	// MayVanish means that the record may be finished without an Acknowledge, as by retention.
	MayVanish bool
}

// Acknowledge is a successful acknowledgement of a record.
type Acknowledge struct {
	Offset         int64
	Member         string
	Type           AcknowledgeType
	Sent, Received int64
}

// AcknowledgeType is what a member does with a record.
type AcknowledgeType int8

// The types have Kafka's numbers. Gap is for an offset without a record.
const (
	Gap AcknowledgeType = iota
	Accept
	Release
	Reject
	Renew
)

func (t AcknowledgeType) String() string {
	if t < Gap || t > Renew {
		return "?"
	}
	return [...]string{"gap", "accept", "release", "reject", "renew"}[t]
}

// shareState is the state of the last record of the key that was delivered.
type shareState struct {
	last        Acquire
	lockedUntil int64 // at least
	isReleased  bool
	isFinished  bool
}

// Model returns the specification. Its inputs are Acquire and Acknowledge; it has no outputs.
func (k ShareKey) Model() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return shareState{last: Acquire{Offset: UnknownOffset}, isFinished: true} },
		Step: func(state, input, _ any) (bool, any) {
			if in, ok := input.(Acquire); ok {
				next := shareState{last: in, lockedUntil: min(in.Sent+k.Lock, in.SessionUntil)}
				return k.mayAcquire(state.(shareState), in), next
			}
			return k.acknowledge(state.(shareState), input.(Acknowledge))
		},
		DescribeOperation: describeShareOperation,
		DescribeState:     func(state any) string { return state.(shareState).String() },
	}
}

func (k ShareKey) mayAcquire(s shareState, in Acquire) bool {
	switch {
	case in.Count < 1 || in.Count > k.DeliveryLimit || in.Offset < s.last.Offset:
		return false
	case in.Offset > s.last.Offset:
		return k.mayBeFinished(s, in.Received)
	}
	wait := k.Backoff
	for range s.last.Count - 1 {
		wait = min(2*wait, max(k.MaxBackoff, k.Backoff))
	}
	return !s.isFinished && in.Count > s.last.Count && s.lockedUntil+wait <= in.Received
}

func (k ShareKey) mayBeFinished(s shareState, at int64) bool {
	return s.isFinished || (s.lockedUntil <= at && (s.last.MayVanish || s.last.Count == k.DeliveryLimit))
}

// acknowledge returns the next state. As in Kafka, any member may acknowledge a finished record, without effect.
func (k ShareKey) acknowledge(s shareState, in Acknowledge) (isLegal bool, _ shareState) {
	switch {
	case in.Offset != s.last.Offset:
		return in.Offset < s.last.Offset, s
	case in.Member != s.last.Member || s.isReleased || s.isFinished:
		return s.last.MayVanish || k.mayBeFinished(s, in.Received), s
	case in.Type == Renew && k.mayBeFinished(s, in.Received):
	case in.Type == Renew:
		s.lockedUntil = min(in.Sent+k.Lock, s.last.SessionUntil)
	case in.Type == Release:
		s.lockedUntil, s.isReleased = min(s.lockedUntil, in.Sent), true
	default:
		s.isFinished = true
	}
	return true, s
}

func (s shareState) String() string {
	switch {
	case s.isFinished:
		return fmt.Sprintf("finished up to %d", s.last.Offset)
	case s.isReleased:
		return fmt.Sprintf("%d released after delivery %d", s.last.Offset, s.last.Count)
	}
	return fmt.Sprintf("%d acquired by %s, delivery %d", s.last.Offset, s.last.Member, s.last.Count)
}

func describeShareOperation(input, _ any) string {
	if in, ok := input.(Acquire); ok {
		return fmt.Sprintf("acquire -> %d, delivery %d", in.Offset, in.Count)
	}
	in := input.(Acknowledge)
	return fmt.Sprintf("%v(%d)", in.Type, in.Offset)
}
