package broker

import "github.com/twmb/franz-go/pkg/kerr"

// Partitions that are unknown or denied cost memory in a session, and are in each of its responses. Any
// client could add them without end.
const (
	maxRefusedBytes  = 256 << 10 // of such partitions in one session: about 1,000
	sessionPartBytes = 240       // memory of a partition, without the name of its topic
)

// limitRefused ends the session, or creates none, if too many partitions are unknown or denied. The client
// then sends full requests. It returns the error for the response, or nil.
func (fc *fetchContext) limitRefused() *kerr.Error {
	size := 0
	for _, p := range fc.parts { // a refused partition is never idle
		if p.resolveError != nil {
			size += sessionPartBytes + len(p.topic)
		}
	}
	if size <= maxRefusedBytes {
		return nil
	}
	if fc.create = false; fc.session == nil {
		return nil
	}
	fc.sessions.end(fc.session)
	return kerr.FetchSessionIDNotFound
}
