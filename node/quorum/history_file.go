package quorum

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"path"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// The formats of a Position, in requests, and of a History, in the header of a checkpoint and in HistoryFile:
//
//	identity     uuid origin | int32 generation | uint32 recovery
//	epoch        int32 number | int64 start | int64 end | uint32 checksum
//	position     identity | epoch
//	history      identity | int64 raft index | compact array of epochs
//	HistoryFile  int16 version 0 | history | uint32 CRC-32 of the bytes before
//
// Readers ignore bytes after a position or a history.

// HistoryFile is in every directory of a node. It lies outside the directory of the metadata log, so that a node
// notices if that one is lost or replaced while its partitions are not.
const HistoryFile = "odradek-metadata-history"

// ErrHistory means that a history or a position cannot be parsed.
var ErrHistory = errors.New("history of the metadata log is damaged")

func (id Identity) appendTo(b []byte) []byte {
	b = kbin.AppendInt32(kbin.AppendUuid(b, id.Origin), id.Generation)
	return kbin.AppendUint32(b, id.Recovery)
}

func readIdentity(r *kbin.Reader) Identity {
	return Identity{r.Uuid(), r.Int32(), r.Uint32()}
}

func (e Epoch) appendTo(b []byte) []byte {
	b = kbin.AppendInt64(kbin.AppendInt32(b, e.Number), e.Start)
	return kbin.AppendUint32(kbin.AppendInt64(b, e.End), e.Checksum)
}

func readEpoch(r *kbin.Reader) Epoch { return Epoch{r.Int32(), r.Int64(), r.Int64(), r.Uint32()} }

// AppendTo appends the encoded position.
func (p Position) AppendTo(b []byte) []byte { return p.Epoch.appendTo(p.Identity.appendTo(b)) }

// ParsePosition reads the result of AppendTo. The error is ErrHistory.
func ParsePosition(b []byte) (Position, error) {
	r := kbin.Reader{Src: b}
	p := Position{readIdentity(&r), readEpoch(&r)}
	if !r.Ok() || p.Generation < 0 || p.Epoch.Start < 0 || p.Epoch.End < p.Epoch.Start {
		return Position{}, ErrHistory
	}
	return p, nil
}

func (h *History) appendTo(b []byte) []byte {
	b = kbin.AppendInt64(h.Identity.appendTo(b), int64(h.Index))
	b = kbin.AppendCompactArrayLen(b, len(h.Epochs))
	for _, e := range h.Epochs {
		b = e.appendTo(b)
	}
	return b
}

func parseHistory(b []byte) (History, error) {
	r := kbin.Reader{Src: b}
	h := History{Identity: readIdentity(&r), Index: uint64(r.Int64())}
	for n := r.CompactArrayLen(); n > 0 && r.Ok(); n-- {
		e, last := readEpoch(&r), h.Position().Epoch
		if e.End <= e.Start || e.Start < last.End || (last.End > 0 && e.Number <= last.Number) {
			return History{}, ErrHistory
		}
		h.Epochs = append(h.Epochs, e)
	}
	if !r.Ok() || h.Generation < firstGeneration {
		return History{}, ErrHistory
	}
	return h, nil
}

// ReadHistory reads the HistoryFile of a log directory. The result is zero if there is none. The error wraps
// ErrHistory if the file is damaged.
func ReadHistory(t *env.Task, dir string) (History, error) {
	file := path.Join(dir, HistoryFile)
	b, err := diskio.ReadFile(t, file)
	if errors.Is(err, env.ErrNotExist) {
		return History{}, nil
	}
	if err != nil {
		return History{}, err
	}
	end := len(b) - crc32.Size
	if end < 2 || crc32.ChecksumIEEE(b[:end]) != binary.BigEndian.Uint32(b[end:]) {
		return History{}, fmt.Errorf("%s: %w", file, ErrHistory)
	}
	if version := binary.BigEndian.Uint16(b); version != 0 {
		return History{}, fmt.Errorf("%s has version %d: %w", file, version, diskio.ErrNewerFormat)
	}
	return parseHistory(b[2:end])
}

// WriteHistory durably replaces the HistoryFile of a log directory. A node whose directories all have
// History{Identity: id}, and that has no metadata log, follows only the log id.
func WriteHistory(t *env.Task, dir string, h *History) error {
	b := h.appendTo([]byte{0, 0})
	return diskio.ReplaceFile(t, path.Join(dir, HistoryFile), binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(b)))
}
