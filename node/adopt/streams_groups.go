package adopt

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// streamsGroupKey is the type of the record of the offsets topic that exists as long as a streams group does
// (KIP-1071). Its key is the type and the name of the group.
const streamsGroupKey = 17

// checkStreamsGroups names the streams groups in this node's replicas of the offsets topic. It has to read all their
// records, and does so only if Kafka has the feature.
func (p *Plan) checkStreamsGroups(t *env.Task) {
	if p.image.FeatureLevel("streams.version") == 0 {
		return
	}
	groups := map[string]bool{}
	for _, d := range p.dirs {
		for _, l := range d.logs {
			if l.name.topic == meta.OffsetsTopic {
				replayStreamsGroups(t, l.dir, groups)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		p.add(streamsGroups, name)
	}
}

// replayStreamsGroups adds the groups that a log creates, and removes those that it deletes. It skips damaged batches.
func replayStreamsGroups(t *env.Task, dir string, groups map[string]bool) {
	for b := range segment.Peek(t, dir, 0) {
		if b.IsControl() || record.Check(b) != nil {
			continue
		}
		for r, err := range record.ReadOwn(b, nil) {
			key := kbin.Reader{Src: r.Key}
			if err != nil || key.Int16() != streamsGroupKey {
				continue
			}
			if name := key.String(); r.Value == nil {
				delete(groups, name)
			} else {
				groups[name] = true
			}
		}
	}
}
