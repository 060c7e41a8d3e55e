package checker

import "slices"

// Options say what a correct system may do in this history, and how much work to spend. The zero
// value is the strictest: one durable node, whose every acknowledgement counts.
type Options struct {
	// HasGaps reports whether the log of a topic may have offsets without records, as after
	// compaction. Skipped offsets are not an anomaly there, and Porcupine is not used.
	HasGaps func(topic string) bool
	// HasTxnMarkers reports whether the log of a topic has offsets without records only where
	// transaction markers or aborted records are. A skip there is an anomaly if it leaves out a
	// record that every reader must get. Porcupine is not used. HasGaps takes precedence.
	HasTxnMarkers func(topic string) bool
	// Retention: the log start may move without a DeleteRecords.
	Retention bool
	// RetentionMs is retention.ms of all topics: retention deletes only older records. WallClock is
	// the wall clock of the brokers at time 0 of the history, in milliseconds. 0: unknown.
	RetentionMs, WallClock int64
	// RetentionBytes is retention.bytes of all topics: retention deletes records that are younger than
	// RetentionMs only if so many bytes remain. It needs RetentionMs and History.AddAttempt. 0: no limit.
	RetentionBytes int64
	// AcksOneMayBeLost: only acks=all guarantees that a record stays; an acknowledged produce
	// with acks=1 counts as Indeterminate.
	AcksOneMayBeLost bool
	// EndMayLag: a fetch may return an older high watermark than others have seen, as after a
	// change of leader.
	EndMayLag bool
	// LeaderMayBeDeposed: an old leader that does not know its successor may answer ListOffsets.
	// Its end of the log may be out of date. Until the final read, its log start may be as well,
	// and it may return deleted records. Its lookups by timestamp are not checked.
	LeaderMayBeDeposed bool
	// CoordinatorMayBeDeposed: an old group coordinator that does not know its successor may
	// answer an OffsetFetch or a heartbeat. It may return an old offset, but none older than
	// those it has acknowledged itself.
	CoordinatorMayBeDeposed bool
	// HeartbeatsMayBeBlind: as in Kafka, a coordinator that is still loading may accept any
	// heartbeat of the classic protocol. So an accepted heartbeat does not prove membership.
	HeartbeatsMayBeBlind bool
	// OffsetsExpire: the broker may delete committed offsets by itself.
	OffsetsExpire bool
	// GroupsMaySkip: members without a committed offset start at the end of the log.
	GroupsMaySkip bool
	// ShareGroups are the share groups whose operations are checked.
	ShareGroups []ShareGroup
	// CorruptAllowed: the test flips bits on purpose, so corrupt reads are counted, but not
	// reported as anomalies.
	CorruptAllowed bool
	// MetadataLag is how long after an acknowledgement, in nanoseconds, other nodes may still
	// return older metadata.
	MetadataLag int64
	// MaxIndeterminateShare is the largest allowed share of produces with unknown outcome, from 0 to 1.
	// Zero means no limit.
	MaxIndeterminateShare float64
	// Allow lists anomalies that do not make the history invalid. They are counted in
	// Result.Allowed. NAME@TOPIC-PARTITION allows an anomaly in one partition.
	Allow []string
	// KeepPerName is how many anomalies of each name the result keeps with their details (0:
	// 20). All are counted.
	KeepPerName int
	// WindowSize is how many completed operations a window for Porcupine has (0: 64).
	WindowSize int
	// WindowSeconds limits the time that Porcupine may take for one window (0: 10).
	WindowSeconds int
}

// mayHaveGaps reports whether the log of a topic may have offsets without records, for whatever
// reason.
func (o Options) mayHaveGaps(topic string) bool {
	return (o.HasGaps != nil && o.HasGaps(topic)) || (o.HasTxnMarkers != nil && o.HasTxnMarkers(topic))
}

// hasOnlyTxnGaps reports whether only transactions cause offsets without records in a topic.
func (o Options) hasOnlyTxnGaps(topic string) bool {
	return o.HasTxnMarkers != nil && o.HasTxnMarkers(topic) && !(o.HasGaps != nil && o.HasGaps(topic))
}

// Anomaly is one observation that a correct system cannot cause.
type Anomaly struct {
	Name   string
	TP     TP
	Ops    []ID // the operations that show it; the one that is wrong, as far as known, comes last
	Detail string
}

// AnomalyCount says how often an anomaly was found.
type AnomalyCount struct {
	Name  string
	Count int
}

// Stats say how much was checked. A valid result means little if they are small.
type Stats struct {
	Ops, Produces, Acked, Failed, Indeterminate, Fetches, Records, Corrupt int
	Partitions, Windows, NotInWindows                                      int
}

// IndeterminateShare returns the share of produces whose outcome is unknown, from 0 to 1.
func (s Stats) IndeterminateShare() float64 {
	if s.Produces == 0 {
		return 0
	}
	return float64(s.Indeterminate) / float64(s.Produces)
}

// Result is the outcome of a check.
type Result struct {
	Anomalies []Anomaly // up to Options.KeepPerName of each name, in the order found
	Counts    []AnomalyCount
	Allowed   []AnomalyCount // anomalies found that Options.Allow lists
	Stats     Stats

	history *History
	opts    Options
}

// History returns the history that was checked.
func (r *Result) History() *History { return r.history }

// Valid reports whether no anomaly was found, other than allowed ones.
func (r *Result) Valid() bool { return len(r.Counts) == 0 }

// Count returns how often an anomaly was found.
func (r *Result) Count(name string) int {
	for _, c := range r.Counts {
		if c.Name == name {
			return c.Count
		}
	}
	return 0
}

// Add adds an anomaly. A caller may have found it by other means than the history.
func (r *Result) Add(a Anomaly) {
	if slices.Contains(r.opts.Allow, a.Name) || slices.Contains(r.opts.Allow, a.Name+"@"+a.TP.String()) {
		increment(&r.Allowed, a.Name)
	} else if increment(&r.Counts, a.Name) <= r.opts.KeepPerName {
		r.Anomalies = append(r.Anomalies, a)
	}
}

// increment counts one more occurrence of a name and returns their number.
func increment(all *[]AnomalyCount, name string) int {
	i := slices.IndexFunc(*all, func(c AnomalyCount) bool { return c.Name == name })
	if i < 0 {
		i = len(*all)
		*all = append(*all, AnomalyCount{Name: name})
	}
	(*all)[i].Count++
	return (*all)[i].Count
}
