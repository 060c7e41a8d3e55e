package replicas

import (
	"maps"
	"slices"

	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/tier"
)

// remoteSizes are sums over the partitions that this shard leads.
type remoteSizes struct {
	bytes, segments       int64 // in the store
	lagBytes, lagSegments int64 // closed local segments of tiered topics that are not uploaded
}

func (z *remoteSizes) add(r *Replica) {
	z.bytes += r.remote.List.Bytes
	z.segments += r.remote.List.Segments
	if r.topic.remoteKind() != meta.Tiered || r.topic.config.Tiering.IsCopyDisabled {
		return
	}
	for s := range r.partition.Log().Reader().SegmentsFrom(r.uploadStart()) {
		if !s.IsActive {
			z.lagBytes += s.Size
			z.lagSegments++
		}
	}
}

// addTieringMetrics adds the metrics of all topics together, and of the first ones by name.
func (s *Set) addTieringMetrics(out *machine.Scrape) {
	if !s.HasStore() {
		return
	}
	out.AddFloat(metrics.RemoteBackupLag, s.tiering.sampleLag(s.All()).Seconds())
	var all remoteSizes
	sizes, topics, failing := map[string]*remoteSizes{}, map[string]*topic{}, int64(0)
	for _, r := range s.All() {
		out.Visited(1)
		if r.IsRemoved() || r.topic.remoteKind() == meta.NotRemote {
			continue
		}
		name := r.topic.name
		if topics[name] == nil {
			sizes[name], topics[name] = &remoteSizes{}, r.topic
		}
		if r.Leads() && r.hasLogBounds() {
			all.add(r)
			sizes[name].add(r)
		}
		failing += metrics.One(r.tiering != nil && r.tiering.hasFailed && (r.Leads() || r.partition.NeedsRestore()))
	}
	out.Add(metrics.RemoteFailingPartitions, failing)
	addRemote(out, "", &all, &s.tiering.traffic)
	for _, name := range slices.Sorted(maps.Keys(topics))[:min(len(topics), out.Limit)] {
		addRemote(out, name, sizes[name], &topics[name].remoteTraffic)
		out.Visited(1)
	}
}

func addRemote(out *machine.Scrape, topic string, z *remoteSizes, t *tier.Traffic) {
	out.Add(metrics.RemoteCopyBytes, t.Copy.Bytes, topic)
	out.Add(metrics.RemoteCopyRequests, t.Copy.Requests, topic)
	out.Add(metrics.RemoteCopyErrors, t.Copy.Errors, topic)
	out.Add(metrics.RemoteFetchBytes, t.Fetch.Bytes, topic)
	out.Add(metrics.RemoteFetchRequests, t.Fetch.Requests, topic)
	out.Add(metrics.RemoteFetchErrors, t.Fetch.Errors, topic)
	out.Add(metrics.RemoteCopyLagBytes, z.lagBytes, topic)
	out.Add(metrics.RemoteCopyLagSegments, z.lagSegments, topic)
	out.Add(metrics.RemoteLogSize, z.bytes, topic)
	out.Add(metrics.RemoteSegments, z.segments, topic)
}
