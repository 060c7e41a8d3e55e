package storage_test

import (
	"bytes"

	"odradek/node/storage/producers"
)

// comparableEntries returns the entries of a snapshot, without the times of a transactional producer's older batches.
// Such a batch has the time of its marker if it was the last one in a snapshot that was loaded.
func comparableEntries(p *producers.State) []byte {
	const headBytes, entryBytes, idBytes, atTime, atCoordinatorEpoch = 10, 46, 8, 26, 34
	entries := p.Encode(nil)[headBytes:]
	for e := entries; len(e) > entryBytes; e = e[entryBytes:] {
		hasMarker := int8(e[atCoordinatorEpoch]) >= 0
		if hasMarker && bytes.Equal(e[:idBytes], e[entryBytes:][:idBytes]) {
			clear(e[atTime:atCoordinatorEpoch])
		}
	}
	return entries
}
