package loss

// Reason says how it is known that a replica lacks records that the cluster may count on.
type Reason uint8

// The reasons. Every place that declares a loss names one.
const (
	None Reason = iota

	// Found by the table of package recovery.
	Flagged
	FilesMissing
	BelowRecoveryPoint
	DamagedBelowPoint
	BelowHighWatermark
	BelowManifest
	OtherEpoch

	// Found when journals are replayed.
	BelowJournal
	JournalDamaged
	JournalNotReplayed

	// Found by a running replica.
	BelowClosedLog
	CannotOpen
	RepeatedFailures
	CannotRepair
	MissedCompaction
	BelowUploaded
)

var texts = [...]string{
	None:               "nothing is lost",
	Flagged:            "the loss flag is set",
	FilesMissing:       "all its files are missing",
	BelowRecoveryPoint: "it does not reach its recovery point",
	DamagedBelowPoint:  "it is damaged below its recovery point",
	BelowHighWatermark: "it ends below its high watermark",
	BelowManifest:      "it ends below its end in the manifest",
	OtherEpoch:         "its records have another leader epoch than recorded",
	BelowJournal:       "it ends below its end in the journal",
	JournalDamaged:     "a journal of its log directory is damaged",
	JournalNotReplayed: "its journal cannot be replayed",
	BelowClosedLog:     "it is shorter than when it was closed",
	CannotOpen:         "its files cannot be opened",
	RepeatedFailures:   "its files have failed too often",
	CannotRepair:       "no other replica has its damaged records",
	MissedCompaction:   "its leader has removed tombstones or markers that it lacks",
	BelowUploaded:      "it lacks records that were uploaded to the object store",
}

// String returns the reason as a statement about the log, for an operator.
func (r Reason) String() string { return texts[r] }
