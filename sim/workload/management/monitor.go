package management

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// monitoringTimeout is how long the reports of the nodes may differ from the metadata.
const monitoringTimeout = 30 * time.Second

// startMonitoring lets a node collect its metrics and check its readiness while the faults go on. Both take several
// steps, between which partitions and groups change.
func (m *management) startMonitoring(_ *client.Session) {
	world.OneOf(m.World.Rand, m.World.Nodes()...).StartProbes()
}

// checkMonitoring compares what the nodes report about a stable cluster with its metadata.
func (m *management) checkMonitoring() error {
	m.Eventually(monitoringTimeout, m.compareMetrics)
	return client.ErrorUnless(m.OnEachBroker(m.compareLists), "the resources with configs could not be listed")
}

// compareMetrics returns the first difference between metrics and metadata, or "". Every node must be ready, unless
// a partition has lost all its replicas.
func (m *management) compareMetrics() string {
	var all metrics.Samples
	for _, n := range m.World.Nodes() {
		if err := n.Readiness(); err != nil && !m.hasLostPartition() {
			return fmt.Sprintf("node %d is not ready: %v", n.Index(), err)
		}
		all = append(all, n.Metrics()...)
	}
	im := m.World.NewestImage()
	if im == nil {
		return "no node runs"
	}
	total := map[*metrics.Family]int{}
	for _, x := range all {
		total[x.Family] += int(x.Value)
	}
	var leaders, replicas int
	for t := range im.Topics() {
		for _, p := range t.Partitions {
			leaders += int(metrics.One(p.Leader != meta.NoLeader))
			replicas += len(p.Replicas)
		}
	}
	for _, want := range []struct {
		family *metrics.Family
		sum    int
	}{
		{metrics.ActiveControllers, 1}, {metrics.ActiveBrokers, len(m.Nodes)}, {metrics.FencedBrokers, 0},
		{metrics.Topics, im.TopicCount()}, {metrics.Partitions, im.PartitionCount()},
		{metrics.OfflinePartitions, im.PartitionCount() - leaders},
		{metrics.Leaders, leaders}, {metrics.Replicas, replicas},
	} {
		if total[want.family] != want.sum {
			return fmt.Sprintf("the sum of %s is %d instead of %d", want.family.Name, total[want.family], want.sum)
		}
	}
	return compareLags(all)
}

func (m *management) hasLostPartition() bool {
	im := m.World.NewestImage()
	if im == nil {
		return false
	}
	for t := range im.Topics() {
		if slices.ContainsFunc(t.Partitions, func(p meta.Partition) bool { return m.IsLost(&p) }) {
			return true
		}
	}
	return false
}

// compareLags returns the first lag that is not the distance of a group's offset from the high watermark, or "".
func compareLags(all metrics.Samples) string {
	values := map[metrics.Series]float64{}
	for _, x := range all {
		values[x.Series] = x.Value
	}
	for _, x := range all {
		end, hasEnd := values[metrics.Series{Family: metrics.CurrentOffset,
			Values: [3]string{x.Values[1], x.Values[2]}}]
		offset := values[metrics.Series{Family: metrics.GroupOffset, Values: x.Values}]
		if x.Family == metrics.GroupLag && hasEnd && x.Value != max(0, end-offset) {
			return fmt.Sprintf("the lag of %v is %v, with offset %v and high watermark %v",
				x.Values, x.Value, offset, end)
		}
	}
	return ""
}

// compareLists checks that a broker lists an object of the administrator just if it exists or has configs.
func (m *management) compareLists(s *client.Session) {
	resp := s.Call(&kmsg.ListConfigResourcesRequest{Version: 1})
	listed := kafka.MapEach(resp.(*kmsg.ListConfigResourcesResponse).ConfigResources,
		func(r kmsg.ListConfigResourcesResponseConfigResource) string { return r.Name })
	for _, o := range m.objects {
		isListable := strings.HasPrefix(o.name, "managed") && !o.isUncertain
		if isListable && slices.Contains(listed, o.name) != (len(o.want) > 0) {
			m.ReportError("admin-state: %s has %v, and node %d lists %v", o.name, o.want, s.Conn.Node.Index(), listed)
		}
	}
}
