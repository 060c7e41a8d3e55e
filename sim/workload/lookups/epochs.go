package lookups

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

type epochResult = kmsg.OffsetForLeaderEpochResponseTopicPartition

// searchEpoch looks up the end of a leader epoch in each partition (KIP-320).
func (r *lookupRound) searchEpoch() {
	addCheck := func(p *lookupPart, epoch int32, got epochResult) {
		p.check = func(l knownLog) string {
			if problem := checkEpochEnd(l, p, epoch, got); problem != "" {
				return fmt.Sprintf("OffsetForLeaderEpoch for epoch %d gave epoch %d and offset %d, but %s",
					epoch, got.LeaderEpoch, got.EndOffset, problem)
			}
			return ""
		}
	}
	if r.listEpochs(addCheck) {
		r.findBounds()
	}
}

// listEpochs requests the ends of random epochs, and passes each result without an error to handle. It returns
// false if the round has ended.
func (r *lookupRound) listEpochs(handle func(*lookupPart, int32, epochResult)) bool {
	req := kmsg.NewPtrOffsetForLeaderEpochRequest()
	req.Version, req.ReplicaID = r.RandomVersion(req, 2), -1
	requested := map[*lookupPart]int32{}
	for _, p := range r.parts {
		requested[p] = r.World.Rand.Int32N(p.epoch + 2)
		addEpochPartition(req, p.Partition, p.epoch, requested[p])
	}
	return r.send(req, func(resp kmsg.Response) (left []*lookupPart) {
		for _, t := range resp.(*kmsg.OffsetForLeaderEpochResponse).Topics {
			for _, got := range t.Partitions {
				if p := r.part(t.Topic, got.Partition); p != nil && got.ErrorCode == 0 {
					handle(p, requested[p], got)
					left = append(left, p)
				}
			}
		}
		return left
	})
}

// addEpochPartition adds a partition to an OffsetForLeaderEpoch request.
func addEpochPartition(req *kmsg.OffsetForLeaderEpochRequest, t kafka.Partition, current, epoch int32) {
	i := slices.IndexFunc(req.Topics, func(x kmsg.OffsetForLeaderEpochRequestTopic) bool { return x.Topic == t.Topic })
	if i < 0 {
		i = len(req.Topics)
		req.Topics = append(req.Topics, kmsg.OffsetForLeaderEpochRequestTopic{Topic: t.Topic})
	}
	p := kmsg.OffsetForLeaderEpochRequestTopicPartition{Partition: t.Index}
	p.CurrentLeaderEpoch, p.LeaderEpoch = current, epoch
	req.Topics[i].Partitions = append(req.Topics[i].Partitions, p)
}

// checkEpochEnd returns what is wrong with the end of an epoch, or "".
func checkEpochEnd(l knownLog, p *lookupPart, epoch int32, got epochResult) string {
	switch {
	case epoch > p.epoch && got.LeaderEpoch == -1 && got.EndOffset == -1:
		return ""
	case epoch > p.epoch:
		return "that epoch has not begun"
	case got.LeaderEpoch > epoch || got.LeaderEpoch < 0 || got.EndOffset < 0:
		return "that is not one of the epochs up to it"
	}
	for _, b := range l.between(p.start, p.maxEnd) {
		switch has := b.PartitionLeaderEpoch(); {
		case has > epoch && max(b.BaseOffset(), p.start) < got.EndOffset,
			has <= epoch && b.BaseOffset() < p.minEnd && (b.NextOffset() > got.EndOffset || has > got.LeaderEpoch):
			return fmt.Sprintf("the batch at offset %d has epoch %d", b.BaseOffset(), has)
		}
	}
	return ""
}

// useWrongEpoch names a current leader epoch that has ended, or that is far ahead. The leader must refuse it.
func (r *lookupRound) useWrongEpoch() {
	for _, p := range r.parts {
		p.epoch += world.OneOf[int32](r.World.Rand, -1, 1000)
		if p.epoch < 0 { // that would turn the check off
			p.epoch = 1000
		}
	}
	report := func(p *lookupPart) {
		r.ReportError("node %d serves a lookup in %v that names the leader epoch %d, which is not the current one",
			r.node+1, p.ForChecker(), p.epoch)
	}
	if r.World.Rand.IntN(2) == 0 {
		r.listEpochs(func(p *lookupPart, _ int32, _ epochResult) { report(p) })
		return
	}
	r.listOffsets(always(checker.Earliest), 0, func(p *lookupPart, _ int64, _ kafka.OffsetResult) { report(p) })
}
