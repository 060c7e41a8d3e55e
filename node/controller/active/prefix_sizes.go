package active

import (
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/access/limit"
	"odradek/node/meta"
	"odradek/node/wire"
)

const (
	// maxReportAge is for how long a report counts. Shards send one every second while a prefix has a limit.
	maxReportAge = 5 * time.Second
	maxShards    = 1024 // num.shards
)

// prefixSizes adds up what the shards of all brokers store of topic prefixes. It is not in the log: another controller
// waits for new reports. Fenced brokers do not count, since they could not report a deletion.
//
// Invariant: totals has the sums of all reports in byBroker.
type prefixSizes struct {
	byBroker map[int32]*brokerSizes
	totals   limit.Usage // by prefix
}

// brokerSizes are the last reports of one process.
type brokerSizes struct {
	epoch   int64
	byShard []sizeReport
}

type sizeReport struct {
	sizes   []wire.PrefixSize
	expires time.Duration // 0: there was no report
}

// report takes the sizes of a shard, and returns those of all others.
func (p *prefixSizes) report(
	now time.Duration, im *meta.Image, req *wire.PrefixSizesRequest,
) *wire.PrefixSizesResponse {
	p.removeObsolete(im)
	own := p.byBroker[req.BrokerID]
	switch {
	case !isInService(im, req.BrokerID, req.BrokerEpoch):
		return &wire.PrefixSizesResponse{ErrorCode: kerr.StaleBrokerEpoch.Code}
	case req.Shard < 1 || req.Shard > req.Shards || req.Shards > maxShards,
		own != nil && len(own.byShard) != int(req.Shards):
		return &wire.PrefixSizesResponse{ErrorCode: kerr.InvalidRequest.Code}
	case own == nil:
		own = &brokerSizes{req.BrokerEpoch, make([]sizeReport, req.Shards)}
		p.byBroker[req.BrokerID] = own
	}
	r := &own.byShard[req.Shard-1]
	p.count(r.sizes, -1)
	*r = sizeReport{wire.ParsePrefixSizes(req.Sizes), now + maxReportAge}
	p.count(r.sizes, 1)
	if !p.isComplete(now, im) {
		return &wire.PrefixSizesResponse{ErrorCode: kerr.CoordinatorLoadInProgress.Code}
	}
	resp := &wire.PrefixSizesResponse{}
	for _, s := range r.sizes {
		s.Bytes = p.totals.Of(s.Prefix) - s.Bytes
		resp.Sizes = wire.AppendPrefixSize(resp.Sizes, s)
	}
	return resp
}

func isInService(im *meta.Image, broker int32, epoch int64) bool {
	b := im.Broker(broker)
	return b != nil && b.Epoch == epoch && !b.Fenced
}

// count adds sizes to the totals (1), or subtracts them (-1).
func (p *prefixSizes) count(sizes []wire.PrefixSize, sign int64) {
	for _, s := range sizes {
		p.totals.Add(s.Prefix, sign*s.Bytes)
	}
}

// removeObsolete removes the reports of processes that are not in service.
func (p *prefixSizes) removeObsolete(im *meta.Image) {
	for _, id := range slices.Sorted(maps.Keys(p.byBroker)) {
		if b := p.byBroker[id]; !isInService(im, id, b.epoch) {
			for _, r := range b.byShard {
				p.count(r.sizes, -1)
			}
			delete(p.byBroker, id)
		}
	}
}

// isComplete reports whether each shard of each broker in service has a recent report.
func (p *prefixSizes) isComplete(now time.Duration, im *meta.Image) bool {
	hasExpired := func(r sizeReport) bool { return r.expires <= now }
	for b := range im.Brokers() {
		if sizes := p.byBroker[b.ID]; !b.Fenced && (sizes == nil || slices.ContainsFunc(sizes.byShard, hasExpired)) {
			return false
		}
	}
	return true
}
