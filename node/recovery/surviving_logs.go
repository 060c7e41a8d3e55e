package recovery

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/storage"
)

// replica is the log of a partition on a surveyed broker.
type replica struct {
	node int32
	dir  *LogDir
	storage.LogSummary
}

// survivingLogs are the logs of all surveyed brokers.
type survivingLogs struct {
	byPartition   map[meta.PartitionKey][]replica
	topics        map[env.UUID]survivingTopic
	maxProducerID int64
}

// survivingTopic is what the names of directories say of a topic.
type survivingTopic struct {
	name       string
	partitions int32 // at least so many
}

// maxPartitions limits the partitions that the name of a single directory can add to a topic.
const maxPartitions = 100_000

func logsOf(surveys []*Survey) *survivingLogs {
	all := &survivingLogs{byPartition: map[meta.PartitionKey][]replica{}, topics: map[env.UUID]survivingTopic{}}
	for _, s := range surveys {
		for i := range s.LogDirs {
			for _, log := range s.LogDirs[i].Logs {
				all.add(replica{s.NodeID, &s.LogDirs[i], log})
			}
		}
	}
	return all
}

// add adds a log, unless its directory does not have the name of a partition.
func (l *survivingLogs) add(r replica) {
	dash := strings.LastIndexByte(r.Name, '-')
	index, err := strconv.ParseInt(r.Name[dash+1:], 10, 32)
	if dash < 0 || err != nil || meta.CheckTopicName(r.Name[:dash]) != nil {
		return
	}
	t, isKnown := l.topics[r.TopicID]
	if isKnown && t.name != r.Name[:dash] {
		return
	}
	key := meta.PartitionKey{Topic: r.TopicID, Index: int32(index)}
	l.byPartition[key] = append(l.byPartition[key], r)
	l.topics[r.TopicID] = survivingTopic{r.Name[:dash], max(t.partitions, int32(min(index+1, maxPartitions)))}
	l.maxProducerID = max(l.maxProducerID, r.MaxProducerID)
}

// countIn returns the number of surviving partitions that an image has.
func (l *survivingLogs) countIn(image *meta.Image) (n int) {
	for t := range image.Topics() {
		for _, p := range t.Partitions {
			if len(l.byPartition[meta.PartitionKey{Topic: t.ID, Index: p.Index}]) > 0 {
				n++
			}
		}
	}
	return n
}

// mostComplete returns the replicas with the highest last epoch, and among these with the highest end. They have
// the same records, and among them every committed record that any of the replicas has (KIP-966, unclean recovery).
// A replica that ends before the start of another one lacks committed records, whatever its epoch is. Of equal
// ones, those that have not lost synced records are preferred: the others would leave the ISR at their start.
func mostComplete(replicas []replica) []replica {
	start := highestStart(replicas)
	compare := func(a, b replica) int {
		return cmp.Or(
			compareBools(a.End >= start, b.End >= start),
			cmp.Compare(a.LastEpoch, b.LastEpoch),
			cmp.Compare(a.End, b.End),
			compareBools(!a.HasLostSynced, !b.HasLostSynced),
		)
	}
	if len(replicas) == 0 {
		return nil
	}
	best := slices.MaxFunc(replicas, compare)
	return slices.DeleteFunc(slices.Clone(replicas), func(r replica) bool { return compare(r, best) < 0 })
}

func highestStart(replicas []replica) (start int64) {
	for _, r := range replicas {
		start = max(start, min(r.Start, r.End))
	}
	return start
}

// compareBools orders false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}
