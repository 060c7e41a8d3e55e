package quorum

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
)

// Raft assumes that a majority of the voters keeps its storage. If it does not, a second log comes into being that
// uses the offsets and terms of the first one again:
//
//	the log of the cluster         | epoch 1 | epoch 2         | epoch 3 |
//	voters restored from a copy    | epoch 1 | epoch 2 | epoch 3'              |    ErrDivergedLog
//	voters emptied                 | epoch 1' |                                     ErrForeignLog
//	odradek cluster recover        a later generation                               ErrSuperseded, ErrOldGeneration
//
// Every node therefore keeps the History of what it knows to be committed, and compares it with the Position of
// the nodes that it talks to. Committed records never change, so a difference is always a proof. A node that only
// lags behind shows none.

// The ways in which two metadata logs can conflict.
var (
	// ErrForeignLog means that the logs were founded, or recovered, independently of each other.
	ErrForeignLog = errors.New("the metadata logs were founded separately")
	// ErrDivergedLog means that the logs have different committed records at the same offset.
	ErrDivergedLog = errors.New("the metadata logs have different committed records")
	// ErrOldGeneration means that a recovery has replaced the other log.
	ErrOldGeneration = errors.New("the other metadata log was replaced by a recovery")
	// ErrSuperseded means that a recovery has replaced the own log.
	ErrSuperseded = errors.New("this metadata log was replaced by a recovery")
)

// Epoch is the committed part [Start, End) of a log that one leader has written.
type Epoch struct {
	Number     int32
	Start, End int64
	// Checksum is that of the leader's first batch, which contains its node id and the time. It tells apart two
	// elections with the same number. 0: that batch is unknown, and the epoch may have begun before Start.
	Checksum uint32
}

// epochOf returns the part of an epoch that consists of one batch.
func epochOf(b record.Batch) Epoch {
	e := Epoch{Number: b.PartitionLeaderEpoch(), Start: b.BaseOffset(), End: b.NextOffset()}
	if beginsWithControl(b, leaderChange) {
		e.Checksum = b.CRC()
	}
	return e
}

// beginsWithControl reports whether the first record of a batch is a control record of a type.
func beginsWithControl(b record.Batch, want record.ControlType) bool {
	if !b.IsControl() {
		return false
	}
	for r, err := range record.ReadOwn(b, nil) {
		if err != nil {
			return false
		}
		kind, err := record.ParseControl(r.Key)
		return err == nil && kind == want
	}
	return false
}

// contradicts reports whether two epochs cannot be parts of the same log.
func (e Epoch) contradicts(o Epoch) bool {
	switch {
	case e.End == 0 || o.End == 0:
		return false
	case e.Number < o.Number:
		return e.End > o.Start
	case e.Number > o.Number:
		return o.End > e.Start
	case e.Checksum != 0 && o.Checksum != 0:
		return e.Checksum != o.Checksum || e.Start != o.Start
	}
	return (e.Checksum != 0 && o.Start < e.Start) || (o.Checksum != 0 && e.Start < o.Start)
}

// Position is the summary of a History that nodes exchange: its identity and one of its epochs, usually the last.
// The zero value is that of a node without a log.
type Position struct {
	Identity
	Epoch Epoch // zero: nothing is committed
}

func (p Position) String() string {
	return fmt.Sprintf("log %v, epoch %d, offset %d", p.Identity, p.Epoch.Number, p.Epoch.End)
}

// History is what a node knows to be committed. The zero value is that of a node that has never had a log.
//
// Invariant: the numbers and offsets of Epochs ascend. Old epochs may be missing.
type History struct {
	Identity
	Epochs []Epoch
	Index  uint64 // raft index of the last committed entry
}

// maxEpochs is the number of epochs that a History keeps.
const maxEpochs = 1000

// Position returns the position after the last committed record.
func (h *History) Position() Position {
	if len(h.Epochs) == 0 {
		return Position{Identity: h.Identity}
	}
	return Position{h.Identity, h.Epochs[len(h.Epochs)-1]}
}

// End returns the offset after the last committed record.
func (h *History) End() int64 { return h.Position().Epoch.End }

// IsLaterThan reports whether this history has a later generation than another one, or the same and more records.
func (h *History) IsLaterThan(other *History) bool {
	return cmp.Or(cmp.Compare(h.Generation, other.Generation), cmp.Compare(h.End(), other.End())) > 0
}

// PositionFor returns the position to show to a node at another position. If the logs have diverged, it has an
// epoch that proves this to the other node, whose log may be too short to be compared with the last one.
func (h *History) PositionFor(other Position) Position {
	at := slices.IndexFunc(h.Epochs, other.Epoch.contradicts)
	if at < 0 {
		return h.Position()
	}
	return Position{h.Identity, h.Epochs[at]}
}

// Check returns nil if a position may be in the same log as this history. Otherwise the error wraps one of
// ErrForeignLog, ErrDivergedLog, ErrOldGeneration and ErrSuperseded.
func (h *History) Check(p Position) error {
	if err := h.Identity.check(p.Identity); err != nil {
		return err
	}
	return h.checkEpoch(p.Epoch)
}

// Compare is Check for a whole history. It returns nil if one log may be the beginning of the other.
func (h *History) Compare(other *History) error {
	return h.Check(other.PositionFor(h.Position()))
}

// checkEpoch returns ErrDivergedLog if a part of an epoch contradicts this history.
func (h *History) checkEpoch(e Epoch) error {
	for _, own := range slices.Backward(h.Epochs) {
		if own.contradicts(e) {
			return fmt.Errorf("%w: one has epoch %d at the offsets %d to %d, the other one "+
				"another epoch %d at %d to %d",
				ErrDivergedLog, own.Number, own.Start, own.End-1, e.Number, e.Start, e.End-1)
		}
		if own.Number < e.Number {
			break // earlier epochs end even earlier
		}
	}
	return nil
}

// add adds a committed batch, the entry with a raft index. The history may contain it already. It returns
// ErrDivergedLog if the batch belongs to another log.
func (h *History) add(b record.Batch, index uint64) error {
	e := epochOf(b)
	if err := h.checkEpoch(e); err != nil {
		return err
	}
	if e.Start == 0 && h.End() == 0 {
		sum := sha256.Sum256(b)
		h.Origin = env.UUID(sum[:len(h.Origin)])
	}
	h.extend(e, index)
	return nil
}

// extend appends what a part of an epoch has beyond the end of the history.
func (h *History) extend(e Epoch, index uint64) {
	last := len(h.Epochs) - 1
	switch {
	case e.End <= h.End():
		return
	case last >= 0 && h.Epochs[last].Number == e.Number:
		h.Epochs[last].End = e.End
	default:
		h.Epochs = append(h.Epochs[max(0, len(h.Epochs)+1-maxEpochs):], e)
	}
	h.Index = index
}

// merge adds the history of a checkpoint, or returns the error of Compare. A later generation replaces everything.
func (h *History) merge(other *History) error {
	if other.Generation > h.Generation {
		*h = History{Identity: other.Identity}
	}
	if err := h.Compare(other); err != nil {
		return err
	}
	if h.Origin.IsZero() {
		h.Origin = other.Origin
	}
	for _, e := range other.Epochs {
		h.extend(e, other.Index)
	}
	return nil
}

// until returns a copy of the history that ends at an offset, after the entry with a raft index.
func (h *History) until(end int64, index uint64) History {
	part := History{Identity: h.Identity, Index: index}
	for _, e := range h.Epochs {
		if e.Start < end {
			e.End = min(e.End, end)
			part.Epochs = append(part.Epochs, e)
		}
	}
	return part
}
