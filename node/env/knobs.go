package env

import "time"

// Knobs replace constants of a node that have no setting, as the knobs of FoundationDB do. The simulator makes them
// small, so that a short run reaches the code for a full cache, a second slice of work, or an expired timeout.
// In production all are 0, which stands for the constant:
//
//	limit := cmp.Or(out.Knobs.IndexCacheBytes, maxIndexBytes)
//
// The constant says what a knob means. The tag is the range from which the simulator draws it, in the unit of the
// constant. A node must keep all guarantees with any combination of such values. To add a knob, add a field and
// use it.
type Knobs struct {
	// packages record and storage
	ChunkBytes         int           `json:",omitzero" small:"8..500"`
	IndexCacheBytes    int64         `json:",omitzero" small:"1..2000"`
	CheckedIndexBytes  int64         `json:",omitzero" small:"1..2000"`
	RecentBatches      int           `json:",omitzero" small:"1..16"`
	SkippedBatches     int           `json:",omitzero" small:"1..4"`
	ScanBytes          int64         `json:",omitzero" small:"200..4000"` // at least the header of a batch
	PeekBytes          int           `json:",omitzero" small:"100..4000"`
	SmallRecoveryBytes int64         `json:",omitzero" small:"1..1000"`
	SummaryInterval    int           `json:",omitzero" small:"1..3"`
	RecoveryFileBytes  int64         `json:",omitzero" small:"48..300"`
	ManifestSlackBytes int64         `json:",omitzero" small:"1..500"`
	JournalZeroBytes   int64         `json:",omitzero" small:"3000..30000"`
	JournalFillTime    time.Duration `json:",omitzero" small:"10ms..500ms"`
	JournalReleases    int           `json:",omitzero" small:"1..2"`
	CleanerHashedKeys  int           `json:",omitzero" small:"1..4"`
	CleanerPageBits    int           `json:",omitzero" small:"1..5"`
	CleanerSyncBytes   int           `json:",omitzero" small:"1..2000"`
	CleanerTurn        time.Duration `json:",omitzero" small:"5ms..500ms"`
	DrainWork          int           `json:",omitzero" small:"1000..100000"`
	QuickWork          int           `json:",omitzero" small:"100..20000"`
	SliceWork          int           `json:",omitzero" small:"1000..20000"`

	// package replicas
	ParallelLoads       int           `json:",omitzero" small:"1..2"`
	ParallelCloses      int           `json:",omitzero" small:"1..2"`
	ParallelMoves       int           `json:",omitzero" small:"1..2"`
	BackgroundOpens     int           `json:",omitzero" small:"1..2"`
	IdleCloses          int           `json:",omitzero" small:"1..2"`
	SavedHighWatermarks int           `json:",omitzero" small:"1..3"`
	UnsavedBytes        int64         `json:",omitzero" small:"1..20000"`
	UnsavedSegments     int           `json:",omitzero" small:"1..8"` // also in package partition
	CheckpointPeriod    time.Duration `json:",omitzero" small:"100ms..500ms"`
	ManifestPeriod      time.Duration `json:",omitzero" small:"100ms..500ms"`
	ISRChanges          int           `json:",omitzero" small:"1..3"`
	DirAssignments      int           `json:",omitzero" small:"1..3"`
	FetchTimeout        time.Duration `json:",omitzero" small:"1s..3s"` // above replica.fetch.wait.max.ms
	FirstScrubDelay     time.Duration `json:",omitzero" small:"1ms..3s"`
	ScrubPeriod         time.Duration `json:",omitzero" small:"100ms..500ms"`
	RepairPeriod        time.Duration `json:",omitzero" small:"100ms..500ms"`
	FullDiskPause       time.Duration `json:",omitzero" small:"20ms..200ms"`
	ScrubAhead          int           `json:",omitzero" small:"1..3"`
	RepairFetchBytes    int32         `json:",omitzero" small:"1..2000"`
	RepairBytes         int           `json:",omitzero" small:"500..8000"`
	RepairTimeout       time.Duration `json:",omitzero" small:"300ms..2s"`
	LateTransactionTime time.Duration `json:",omitzero" small:"200ms..2s"` // the limit, and the period of the check

	// package tier
	RemoteBlockBytes   int           `json:",omitzero" small:"1..2000"`
	RemoteSegmentBytes int           `json:",omitzero" small:"500..8000"`
	RemoteCommitBytes  int64         `json:",omitzero" small:"2000..20000"`
	PageEntries        int           `json:",omitzero" small:"2..4"`
	ListedNames        int           `json:",omitzero" small:"2..8"`
	StoreLoads         int           `json:",omitzero" small:"1..3"`
	StorePause         time.Duration `json:",omitzero" small:"10ms..100ms"`
	AuditPeriod        time.Duration `json:",omitzero" small:"1s..3s"`

	// package broker
	PartitionsPerPage  int32         `json:",omitzero" small:"1..4"`
	ConnWaitingBytes   int           `json:",omitzero" small:"1..4000"`
	ConnUnsentBytes    int           `json:",omitzero" small:"1..4000"`
	ConnRunning        int           `json:",omitzero" small:"1..3"`
	ConnThrottled      int           `json:",omitzero" small:"1..2"`
	DiskStall          time.Duration `json:",omitzero" small:"1s..2s"`
	SlicePositions     int           `json:",omitzero" small:"1..3"`
	HeavyBytes         int           `json:",omitzero" small:"100..4000"`
	SliceParts         int           `json:",omitzero" small:"1..3"`
	SliceConfigs       int           `json:",omitzero" small:"1..2"` // also in package controller
	SessionAge         time.Duration `json:",omitzero" small:"1ms..1s"`
	RefusedBytes       int           `json:",omitzero" small:"1..1000"` // in the fetch session of a client
	ProducerIDReserve  int64         `json:",omitzero" small:"1..4"`
	MetadataWait       time.Duration `json:",omitzero" small:"10ms..500ms"`
	CoordinatorRestart time.Duration `json:",omitzero" small:"5ms..100ms"`
	TransactionAppend  time.Duration `json:",omitzero" small:"200ms..2s"`
	RunningBytes       int           `json:",omitzero" small:"8000..200000"`
	Descriptions       int           `json:",omitzero" small:"1..2"`

	// packages group, txn and coordinator
	LargeTarget         int           `json:",omitzero" small:"1..8"`
	RegexSliceWork      int           `json:",omitzero" small:"1..2000"`
	RegexInterval       time.Duration `json:",omitzero" small:"10ms..1s"`
	ExpiredTransactions int           `json:",omitzero" small:"1..2"`
	MarkerRetry         time.Duration `json:",omitzero" small:"10ms..200ms"`
	CombinedBytes       int           `json:",omitzero" small:"1..200"`
	LeaderRetry         time.Duration `json:",omitzero" small:"5ms..25ms"`
	LeaderTimeout       time.Duration `json:",omitzero" small:"200ms..2s"`

	// package controller
	ParallelReplays   int           `json:",omitzero" small:"1..2"`
	ReserveChunkBytes int64         `json:",omitzero" small:"10000..50000"`
	DiskSpacePeriod   time.Duration `json:",omitzero" small:"100ms..500ms"`
	ClockPeriod       time.Duration `json:",omitzero" small:"500ms..2s"`
	HistoryPeriod     time.Duration `json:",omitzero" small:"1ms..200ms"`
	ForwardRetry      time.Duration `json:",omitzero" small:"5ms..25ms"`
	PullBytes         int32         `json:",omitzero" small:"1..1000"`
	PullWait          time.Duration `json:",omitzero" small:"100ms..300ms"`
	ForwardTimeout    time.Duration `json:",omitzero" small:"500ms..3s"`
	HeartbeatTimeout  time.Duration `json:",omitzero" small:"300ms..2s"`
	ShutdownTimeout   time.Duration `json:",omitzero" small:"10ms..1s"`
	NodeRequests      int           `json:",omitzero" small:"2..8"`
	NodeUnsentBytes   int           `json:",omitzero" small:"1..4000"`
	NodeHeavyBytes    int           `json:",omitzero" small:"100..1000"`

	// packages meta, quorum and machine
	ElectionsPerRound  int   `json:",omitzero" small:"1..3"`
	ProducerIDBlock    int32 `json:",omitzero" small:"1..8"`
	PostedFrames       int   `json:",omitzero" small:"1..2"`
	ScanItems          int   `json:",omitzero" small:"1..4"`
	SnapshotBatchBytes int   `json:",omitzero" small:"1..1000"`
	QuorumReadBytes    int   `json:",omitzero" small:"1..1000"`

	// package delivery
	ShareReadBytes  int `json:",omitzero" small:"1..2000"`
	ShareRecords    int `json:",omitzero" small:"1..200"`
	ShareCacheBytes int `json:",omitzero" small:"1..10000"`
	ShareRanges     int `json:",omitzero" small:"30..200"`
	ShareTrimBytes  int `json:",omitzero" small:"1..100"`
}
