package replicas

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/record"
	"odradek/node/wire"
)

const (
	prefixReportPeriod = time.Second
	measuredPerStep    = 1000    // replicas
	minTombstoneBytes  = 1 << 20 // that a shard accepts for a prefix at its limit

	// completeSums is the number of responses after which the sum of a new limit includes all shards.
	completeSums = 5

	// A segment takes this much of a disk even if it has one small record: its files, and blocks reserved for appends.
	// Only the first segments of a replica are free of that, so that usual logs count with their exact size.
	minSegmentBytes = 72 << 10
	freeSegments    = 100
)

// prefixLimits enforces the limits for the stored bytes of topic prefixes (meta.PrefixLimit):
//
//	each second: measure the logs of this shard --> active controller --> the sum of all other shards
//	each append: refuse it if these two, and the appends since, have reached the limit
//
// A shard learns late of the appends in others, so a prefix can exceed its limit by the records of about two seconds.
// Without a controller a shard learns of no change in the others.
//
// Invariant: byPrefix has the prefixes whose bytes are limited, and topic.prefixes those of them that apply.
type prefixLimits struct {
	shard     *shard
	replicas  *replicaTable
	byPrefix  map[string]*prefixUsage
	isRunning bool // the next report is scheduled or in progress
}

// prefixUsage is what a shard knows about the size of a prefix, in bytes.
type prefixUsage struct {
	meta.PrefixLimit
	own     int64 // in this shard: measured, and appended since
	others  int64 // in all other shards: reported, and the copies of what this one has appended since
	ceiling int64 // up to which tombstones are accepted; 0: the limit is not reached
	sums    int   // responses of the controller, up to completeSums
}

func (u *prefixUsage) bytes() int64 { return u.own + u.others }

// updateCeiling lets tombstones add as much as the limit: that is enough for one of each key. Each shard has to note
// the size at which the limit was reached even if it gets no records. Otherwise each could add that much.
func (u *prefixUsage) updateCeiling() {
	switch size := u.bytes(); {
	case size < u.StoredBytes:
		u.ceiling = 0
	case u.ceiling == 0:
		u.ceiling = size + max(u.StoredBytes, minTombstoneBytes)
	}
}

// configure takes the limits of a prefix from the image. The topics of the prefix have to be configured afterwards.
func (p *prefixLimits) configure(prefix string) {
	l := p.shard.image.PrefixLimits().Get(prefix)
	switch {
	case l.StoredBytes <= 0:
		delete(p.byPrefix, prefix)
	case p.byPrefix[prefix] == nil:
		p.byPrefix[prefix] = &prefixUsage{PrefixLimit: l}
	case p.byPrefix[prefix].PrefixLimit != l:
		p.byPrefix[prefix].PrefixLimit, p.byPrefix[prefix].ceiling = l, 0
	}
	if !p.isRunning && len(p.byPrefix) > 0 {
		p.isRunning = true
		p.shard.After(0, p.run)
	}
}

// configureAll is configure for all prefixes, after the image was replaced.
func (p *prefixLimits) configureAll() {
	for _, prefix := range p.prefixes() {
		p.configure(prefix)
	}
	for _, l := range p.shard.image.PrefixLimits() {
		p.configure(l.Prefix)
	}
}

func (p *prefixLimits) prefixes() []string { return slices.Sorted(maps.Keys(p.byPrefix)) }

// of returns the prefixes that apply to a topic.
func (p *prefixLimits) of(topic string) (all []*prefixUsage) {
	for _, l := range p.shard.image.PrefixLimits().Of(topic) {
		if u := p.byPrefix[l.Prefix]; u != nil {
			all = append(all, u)
		}
	}
	return all
}

// run measures and reports, and does so again after a pause, while there are limits.
func (p *prefixLimits) run() {
	p.isRunning = len(p.byPrefix) > 0 && !p.shard.stopping
	if !p.isRunning {
		return
	}
	p.shard.Start(p.measure, func(error) {
		req := &wire.PrefixSizesRequest{Shard: int32(p.shard.Index), Shards: int32(p.shard.staticConfig.NumShards)}
		for _, prefix := range p.prefixes() {
			size := wire.PrefixSize{Prefix: prefix, Bytes: p.byPrefix[prefix].own}
			req.Sizes = wire.AppendPrefixSize(req.Sizes, size)
		}
		p.shard.sendToController(req, func(resp kmsg.Response) {
			p.handleResponse(resp)
			p.shard.After(prefixReportPeriod, p.run)
		})
	})
}

// measure adds up the sizes of the shard's replicas. A leader also counts the tiered records.
func (p *prefixLimits) measure(t *env.Task) error {
	sums := map[*prefixUsage]int64{}
	for i, r := range slices.Clone(p.replicas.all()) {
		if i%measuredPerStep == measuredPerStep-1 {
			if err := t.Yield(); err != nil {
				return err
			}
		}
		for _, u := range r.topic.prefixes {
			sums[u] += storedBytes(r)
		}
	}
	for _, prefix := range p.prefixes() {
		u := p.byPrefix[prefix]
		u.own = sums[u]
	}
	return nil
}

func storedBytes(r *Replica) (size int64) {
	if l := r.partition.Log(); l != nil && !r.state.isRemoved() {
		size = max(l.Size(), int64(l.SegmentCount()-freeSegments)*minSegmentBytes)
	}
	if r.Leads() && r.remote.HasTiered() {
		size += r.remote.List.Bytes
	}
	return size
}

// handleResponse takes the sizes in the other shards.
func (p *prefixLimits) handleResponse(resp kmsg.Response) {
	sizes, ok := resp.(*wire.PrefixSizesResponse)
	if !ok || sizes.ErrorCode != 0 {
		return
	}
	for _, s := range wire.ParsePrefixSizes(sizes.Sizes) {
		if u := p.byPrefix[s.Prefix]; u != nil {
			u.others = s.Bytes
			u.noteSum()
		}
	}
}

// noteSum updates the ceiling after a response. The first sums may be too small, so their ceiling does not last.
func (u *prefixUsage) noteSum() {
	if u.sums < completeSums {
		u.sums, u.ceiling = u.sums+1, 0
	}
	u.updateCeiling()
}

// check returns a refusal if a batch cannot be appended. At the limit, tombstones can be appended to a compacted topic,
// since they make room.
func (u *prefixUsage) check(v *record.Validated, isCompacted bool) *limit.Refusal {
	u.updateCeiling()
	size := u.bytes()
	if size < u.StoredBytes || (isCompacted && v.OnlyTombstones && size < u.ceiling) {
		return nil
	}
	return &limit.Refusal{Limit: wire.MaxStoredBytes, Message: fmt.Sprintf(
		"the topics that begin with %q store %d bytes, and have reached their limit %s (%d). "+
			"Delete topics or records, shorten their retention, or raise the limit with `odradek topic limit`",
		u.Prefix, size, wire.MaxStoredBytes, u.StoredBytes)}
}

// checkPrefixes returns an error if a prefix of a replica has no room for a batch. A batch that the log has already, or
// refuses for its producer, gets the same response as without a limit.
func (s *Set) checkPrefixes(r *Replica, v *record.Validated, c limit.Client) error {
	for _, u := range r.topic.prefixes {
		refusal := u.check(v, r.topic.config.Compact)
		if refusal == nil {
			continue
		}
		if known, err := r.log.Producers().Check(v.Batch); err != nil || known.Duplicate {
			return nil
		}
		s.Limits.Refusals.Add(s.Machine, c, "Produce", refusal)
		return refusal
	}
	return nil
}

// countInPrefixes counts a batch that a leader has appended. Its followers will store it, too.
func countInPrefixes(r *Replica, bytes int) {
	for _, u := range r.topic.prefixes {
		u.own += int64(bytes)
		u.others += int64(bytes * (len(r.partition.State().Replicas) - 1))
	}
}

// AppendPrefixRows appends the usage of all limits of prefixes, for `odradek cluster top` and `odradek topic limit`.
func (s *Set) AppendPrefixRows(dst []byte) []byte {
	for _, l := range s.shard.image.PrefixLimits() {
		if l.Partitions > 0 {
			used := s.shard.image.PartitionsWithPrefix(l.Prefix)
			dst = wire.AppendLimitUsage(dst,
				wire.LimitUsage{Limit: wire.MaxPartitions, Owner: l.Prefix, Used: used, Allowed: l.Partitions})
		}
		if u := s.prefixLimits.byPrefix[l.Prefix]; u != nil {
			dst = wire.AppendLimitUsage(dst,
				wire.LimitUsage{Limit: wire.MaxStoredBytes, Owner: l.Prefix, Used: u.bytes(), Allowed: l.StoredBytes})
		}
	}
	return dst
}

// addMetrics adds the sizes of the prefixes, and their limits.
func (p *prefixLimits) addMetrics(out *machine.Scrape) {
	all := p.prefixes()
	for _, prefix := range all[:min(len(all), out.Limit)] {
		out.Add(metrics.PrefixStoredBytes, p.byPrefix[prefix].bytes(), prefix)
		out.Add(metrics.PrefixMaxStoredBytes, p.byPrefix[prefix].StoredBytes, prefix)
	}
}
