package maelstrom

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
)

// appendStatus says whether a Produce attempt has appended its record.
type appendStatus int

const (
	appended    appendStatus = iota
	notAppended              // not appended; another attempt may succeed
	rejected                 // not appended; other attempts would fail as well
	uncertain                // the record may have been appended
)

// appendStatusOf interprets the error of a Produce with acks=all. Errors that a leader returns
// only before the append mean that the record was not appended. All others leave it uncertain,
// among them those that end the wait for replicas.
func appendStatusOf(err error) appendStatus {
	switch {
	case err == nil:
		return appended
	case isAnyOf(err, kerr.UnknownTopicOrPartition, kerr.LeaderNotAvailable, kerr.NotEnoughReplicas):
		return notAppended
		// returned by a leader that lacks the producer's earlier records
	case isAnyOf(err, kerr.OutOfOrderSequenceNumber, kerr.UnknownProducerID):
		return notAppended
	case isAnyOf(err, kerr.MessageTooLarge, kerr.RecordListTooLarge, kerr.CorruptMessage, kerr.InvalidRecord,
		kerr.InvalidTopicException, kerr.InvalidRequest, kerr.InvalidTimestamp, kerr.UnsupportedVersion):
		return rejected
	}
	return uncertain
}

func isAnyOf(err error, of ...*kerr.Error) bool {
	for _, e := range of {
		if errors.Is(err, e) {
			return true
		}
	}
	return false
}
