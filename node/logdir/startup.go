package logdir

import (
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/storage/manifest"
)

// Startup is what the controller found at the start. The shards open their replicas with it.
type Startup struct {
	ClusterID     string
	Dirs          []*Dir
	PartitionDirs map[string]*Dir // log directory of each partition directory found, by its name
	DuplicateDirs []PartitionCopy // further partition directories with the same names
	AbsentDirs    []env.UUID      // log directories of the last registration that were not found among Dirs
	Records       []meta.Record   // the metadata image, as records
	Version       int64

	Incarnation env.UUID               // of this process
	OldJournals map[string]JournalEnds // what journals of an earlier process hold, by log directory path

	IdleLogs     map[string]manifest.IdleLog     // logs that need not be opened, by directory name
	ExpectedLogs map[string]manifest.ExpectedLog // what the other logs must contain, by directory name

	// ManifestTopics has the topic of each partition directory according to the manifests, by
	// directory name. See storage.Options.PreviousTopic.
	ManifestTopics map[string]env.UUID

	Moves      map[string]Move // that an earlier process has not finished, by directory name
	foundMoves []Move
}

// PartitionCopy is a partition directory that exists in another log directory as well, because
// an operator copied it or did not finish moving it.
type PartitionCopy struct {
	Name string
	Dir  *Dir
}

// JournalEnds has, for each log with records in the journals of a log directory, the offset after
// the last one. The shards share it; it never changes.
type JournalEnds map[string]int64
