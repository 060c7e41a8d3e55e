package tools

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/cmd/odradek/internal/logfiles"
	"odradek/node/record"
	"odradek/node/storage/producers"
)

// Entries of the files beside a segment. Offsets in the first two are relative to the segment's base offset.
// Package storage refuses damaged files; here they are shown as they are.
type (
	offsetEntry struct{ Offset, Position int32 }
	timeEntry   struct {
		Timestamp int64
		Offset    int32
	}
	abortedEntry struct {
		Version                                         int16
		ProducerID, FirstOffset, LastOffset, LastStable int64
	}
	producerEntry struct {
		ID               int64
		Epoch            int16
		LastSequence     int32
		LastOffset       int64
		OffsetDelta      int32
		Timestamp        int64
		CoordinatorEpoch int32
		FirstOpenOffset  int64
	}
)

// decodeEntries returns the whole entries in b.
func decodeEntries[E any](b []byte) []E {
	entries := make([]E, len(b)/binary.Size(new(E)))
	_, _ = binary.Decode(b, binary.BigEndian, entries) // b is long enough
	return entries
}

// indexedBatch is what the indexes say about a batch.
type indexedBatch struct{ position, lastOffset, maxTimestamp int64 }

// indexFile is an offset or time index with the batches of its segment.
type indexFile[E comparable] struct {
	base    int64
	size    int
	entries []E // without the zeros that fill the index of an active segment
	batches []indexedBatch
}

func readIndex[E comparable](d *fileDump) (*indexFile[E], error) {
	base, nameErr := d.baseOffset()
	b, readErr := os.ReadFile(d.path)
	x := &indexFile[E]{base: base, size: len(b), entries: decodeEntries[E](b)}
	if end := slices.Index(x.entries[min(1, len(x.entries)):], *new(E)); end >= 0 {
		x.entries = x.entries[:1+end]
	}
	segment := strings.TrimSuffix(d.path, filepath.Ext(d.path)) + ".log"
	_, err := logfiles.ScanBatches(segment, math.MaxInt64, func(b record.Batch, position int64) error {
		x.batches = append(x.batches, indexedBatch{position, b.LastOffset(), b.MaxTimestamp()})
		return nil
	})
	return x, cmp.Or(nameErr, readErr, ignore(err, kerr.CorruptMessage))
}

// firstBatch returns the first batch whose key is at least the wanted one. If there is none, its fields are -1.
func (x *indexFile[E]) firstBatch(wanted int64, key func(indexedBatch) int64) indexedBatch {
	i, _ := slices.BinarySearchFunc(x.batches, wanted, func(b indexedBatch, wanted int64) int {
		return cmp.Compare(key(b), wanted)
	})
	if i < len(x.batches) {
		return x.batches[i]
	}
	return indexedBatch{-1, -1, -1}
}

// checkSanity is --index-sanity-check.
func (x *indexFile[E]) checkSanity(d *fileDump, areInOrder func(first, last E) bool) error {
	if entrySize := binary.Size(new(E)); x.size%entrySize != 0 {
		return failf("Index file %s is corrupt, found %d bytes which is neither positive nor a multiple of %d",
			absolutePath(d.path), x.size, entrySize)
	}
	if n := len(x.entries); n > 0 && !areInOrder(x.entries[0], x.entries[n-1]) {
		return failf("Corrupt index found, index file %s ends before its first entry", absolutePath(d.path))
	}
	d.println(d.path + " passed sanity check.")
	return nil
}

func (d *fileDump) printEntry(format string, args ...any) {
	if !d.Has("verify-index-only") {
		d.printf(format, args...)
	}
}

func (d *fileDump) offsetIndex() error {
	x, err := readIndex[offsetEntry](d)
	switch {
	case err != nil:
		return err
	case len(x.entries) == 0:
		d.println(d.path + " is empty.")
	case d.Has("index-sanity-check"):
		return x.checkSanity(d, func(_, last offsetEntry) bool { return last.Offset >= 0 })
	}
	for _, e := range x.entries {
		offset := x.base + int64(e.Offset)
		b := x.firstBatch(int64(e.Position), func(b indexedBatch) int64 { return b.position })
		if found := choose(b.position == int64(e.Position), b.lastOffset, -1); found != offset {
			d.addFinding(wrongOffsets, "  Index offset: %d, log offset: %d", offset, found)
		}
		d.printEntry("offset: %d position: %d\n", offset, e.Position)
	}
	return nil
}

func (d *fileDump) timeIndex() error {
	x, err := readIndex[timeEntry](d)
	if err != nil {
		return err
	}
	if d.Has("index-sanity-check") {
		return x.checkSanity(d, func(first, last timeEntry) bool {
			return last.Offset >= 0 && first.Timestamp <= last.Timestamp
		})
	}
	previous := int64(-1)
	for _, e := range x.entries {
		offset := x.base + int64(e.Offset)
		d.checkTimeEntry(e.Timestamp, previous, offset,
			x.firstBatch(offset, func(b indexedBatch) int64 { return b.lastOffset }))
		d.printEntry("timestamp: %d offset: %d\n", e.Timestamp, offset)
		previous = e.Timestamp
	}
	return nil
}

func (d *fileDump) checkTimeEntry(timestamp, previous, offset int64, b indexedBatch) {
	if b.lastOffset != offset {
		d.addFinding(missingOffsets, "Indexed offset: %d, found log offset: %d", offset, b.lastOffset)
		return
	}
	if b.maxTimestamp != timestamp {
		d.addFinding(wrongTimestamps, "  Index timestamp: %d, log timestamp: %d", timestamp, b.maxTimestamp)
	}
	if previous >= timestamp {
		d.addFinding(unorderedTimestamps, "  Index timestamp: %d, Previously indexed timestamp: %d",
			timestamp, previous)
	}
}

func (d *fileDump) abortedIndex() error {
	b, err := os.ReadFile(d.path)
	for _, e := range decodeEntries[abortedEntry](b) {
		d.printf("version: %d producerId: %d firstOffset: %d lastOffset: %d lastStableOffset: %d\n",
			e.Version, e.ProducerID, e.FirstOffset, e.LastOffset, e.LastStable)
	}
	return err
}

func (d *fileDump) producerSnapshot() error {
	const headBytes = 10 // version, CRC, count
	b, err := os.ReadFile(d.path)
	if err != nil {
		return err
	}
	if _, err := producers.Decode(b); err != nil {
		d.notef("Snapshot is corrupt: %v", err)
		return nil
	}
	for _, e := range decodeEntries[producerEntry](b[headBytes:]) {
		d.println(e.String())
	}
	return nil
}

func (e producerEntry) String() string {
	text := fmt.Sprintf(
		"producerId: %d producerEpoch: %d coordinatorEpoch: %d currentTxnFirstOffset: %s lastTimestamp: %d",
		e.ID, e.Epoch, e.CoordinatorEpoch, optionalLong(e.FirstOpenOffset >= 0, e.FirstOpenOffset), e.Timestamp)
	if e.LastOffset < 0 {
		return text
	}
	return text + fmt.Sprintf(" firstSequence: %d lastSequence: %d lastOffset: %d offsetDelta: %d timestamp: %d",
		(e.LastSequence-e.OffsetDelta)&math.MaxInt32, e.LastSequence, e.LastOffset, e.OffsetDelta, e.Timestamp)
}
