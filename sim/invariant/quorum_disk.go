package invariant

import (
	"encoding/json"
	"strconv"
	"strings"

	"odradek/models"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// quorumDisk reads the directory of a metadata log as a power cut would leave it. It implements models.QuorumDisk.
type quorumDisk struct {
	w       *world.World
	node    *world.Node
	dir     string
	segment readPosition // of the last one
}

// Vote returns the newest term and vote in quorum-state and its copy.
func (d *quorumDisk) Vote() models.QuorumVote {
	newest := models.QuorumVote{For: -1}
	d.node.Disk().EachDurable(d.dir, func(f world.DurableFile) { newest = newerVote(newest, f.Name, f.Data) })
	return newest
}

// WrittenVote is Vote for the page cache. It lacks the vote if a fault has truncated the files.
func (d *quorumDisk) WrittenVote() models.QuorumVote {
	newest := models.QuorumVote{For: -1}
	d.node.Disk().EachWritten(d.dir, func(name string, data []byte) { newest = newerVote(newest, name, data) })
	return newest
}

// newerVote returns the term and vote in a file if it has any and they are newer than v, and else v.
func newerVote(v models.QuorumVote, name string, data []byte) models.QuorumVote {
	var state struct {
		LeaderEpoch uint64
		VotedID     int32
	}
	if !strings.HasSuffix(name, "quorum-state") || json.Unmarshal(data, &state) != nil {
		return v
	}
	if state.LeaderEpoch > v.Term || (state.LeaderEpoch == v.Term && state.VotedID >= 0) {
		return models.QuorumVote{Term: state.LeaderEpoch, For: state.VotedID}
	}
	return v
}

// IsDamaged reports whether files were damaged under the running process.
func (d *quorumDisk) IsDamaged() bool {
	return d.w.Exempts(exemption.DamagedReplica, d.node.RunsOnDamagedFiles())
}

// End returns the end of the last segment or of the last checkpoint, whichever is later.
func (d *quorumDisk) End() (end int64) {
	d.node.Disk().EachDurable(d.dir, func(f world.DurableFile) {
		if strings.HasSuffix(f.Name, ".checkpoint") {
			digits, _, _ := strings.Cut(f.Name, "-")
			offset, _ := strconv.ParseInt(digits, 10, 64)
			end = max(end, offset)
		}
		if base, is := baseOf(f.Name); is && len(f.Data) > 0 {
			if !f.Extends(d.segment.file) {
				d.segment = readPosition{end: base}
			}
			d.segment.file = f
			d.segment.readBatches()
			end = max(end, d.segment.end)
		}
	})
	return end
}
