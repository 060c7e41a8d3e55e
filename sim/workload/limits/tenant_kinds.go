package limits

import (
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/sim/workload"
	"odradek/sim/workload/kafka"
)

// state is what the tenant has of one shared limit. It consists of items of about the same size.
type state struct {
	kind                  limit.Kind
	partBytes             int // that the tenant may have in any case, on each broker
	leastBytes, mostBytes int // of an item, by docs/operate/quotas.md
	otherBytes            int // that the tenant has beside the items, at most
	brokers               int // among which the items are divided

	lifetime time.Duration // after which an item expires; 0: not within a run

	add    func(call caller, n int) kmsg.Response // sends the request for the item with a number; nil: no response
	count  func(node int) (items int, isKnown bool)
	remove func() string // deletes all items, and returns "" if it has; nil: they can only expire

	sent, refused int // items
}

// partItems returns the number of items that cannot be refused.
func (x *state) partItems() int { return max(1, (x.partBytes-x.otherBytes)/x.mostBytes) }

func (t *tenant) newStates() []*state {
	const (
		groupBytes    = 1000 + nameBytes + 256 + nameBytes + len(tenantTopic) // with one offset
		idBytes       = 500 + nameBytes
		producerBytes = 256
	)
	part, brokers := t.Params.Limits.Part*workload.PartBytes, len(t.Nodes)
	return []*state{{
		kind: limit.Groups, partBytes: part, leastBytes: groupBytes, mostBytes: groupBytes, brokers: brokers,
		add: t.addGroup, count: t.countGroups, remove: t.deleteGroups, lifetime: t.Params.Expiry.Offsets,
	}, {
		kind: limit.TransactionalIDs, partBytes: part, leastBytes: idBytes, mostBytes: idBytes, brokers: brokers,
		add: t.addTransactionalID, count: t.countTransactionalIDs, lifetime: t.Params.Transactions.IDExpiration,
	}, {
		kind: limit.Producers, partBytes: part / 2, leastBytes: producerBytes, mostBytes: producerBytes, brokers: 1,
		add: t.addProducer, count: t.countProducers,
	}, {
		kind: limit.Metadata, partBytes: part, leastBytes: 2 * nameBytes, mostBytes: 2*nameBytes + 300, brokers: 1,
		otherBytes: 2000, // its topic
		add:        t.addConfig, count: t.countConfigs, remove: t.deleteConfigs,
	}}
}

// callCoordinator sends a request to the coordinator of a group (key type 0) or a transactional id (1).
func (t *tenant) callCoordinator(call caller, keyType int8, key string, req kmsg.Request) kmsg.Response {
	find := &kmsg.FindCoordinatorRequest{Version: 3, CoordinatorType: keyType, CoordinatorKey: key}
	found, ok := call(t.client, t.RandomNode(), find).(*kmsg.FindCoordinatorResponse)
	if !ok || found.ErrorCode != 0 {
		return nil
	}
	return call(t.client, kafka.NodeIndex(found.NodeID, 0), req)
}

func (t *tenant) addGroup(call caller, n int) kmsg.Response {
	return t.callCoordinator(call, 0, itemName(n), &kmsg.OffsetCommitRequest{
		Version: 8, Group: itemName(n), Generation: -1, Topics: []kmsg.OffsetCommitRequestTopic{
			{Topic: tenantTopic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{LeaderEpoch: -1}}},
		},
	})
}

// groupsOf returns the tenant's groups that a broker coordinates.
func (t *tenant) groupsOf(node int) (names []string, isKnown bool) {
	resp, ok := t.admin.Call(node, &kmsg.ListGroupsRequest{Version: 4}).(*kmsg.ListGroupsResponse)
	if !ok || resp.ErrorCode != 0 {
		return nil, false
	}
	for _, g := range resp.Groups {
		if strings.HasPrefix(g.Group, tenantPrefix) {
			names = append(names, g.Group)
		}
	}
	return names, true
}

func (t *tenant) countGroups(node int) (int, bool) {
	names, isKnown := t.groupsOf(node)
	return len(names), isKnown
}

func (t *tenant) deleteGroups() string {
	for node := range t.Nodes {
		names, _ := t.groupsOf(node)
		if len(names) == 0 {
			continue
		}
		if errorCode(t.client.Call(node, &kmsg.DeleteGroupsRequest{Version: 2, Groups: names})) != 0 {
			return "shared-limits: a tenant at its limit cannot delete its groups"
		}
	}
	return ""
}

func (t *tenant) addTransactionalID(call caller, n int) kmsg.Response {
	return t.callCoordinator(call, 1, itemName(n), &kmsg.InitProducerIDRequest{
		Version: 4, TransactionalID: new(itemName(n)), TransactionTimeoutMillis: 1, ProducerID: -1, ProducerEpoch: -1,
	})
}

func (t *tenant) countTransactionalIDs(node int) (count int, isKnown bool) {
	resp, ok := t.admin.Call(node, &kmsg.ListTransactionsRequest{}).(*kmsg.ListTransactionsResponse)
	if !ok || resp.ErrorCode != 0 {
		return 0, false
	}
	for _, x := range resp.TransactionStates {
		if strings.HasPrefix(x.TransactionalID, tenantPrefix) {
			count++
		}
	}
	return count, true
}

// leader returns the index of the node that leads the tenant's partition, or -1.
func (t *tenant) leader() int {
	if p := t.NewestPartition(t.partition); p != nil && p.Leader >= 0 {
		return kafka.NodeIndex(p.Leader, 0)
	}
	return -1
}

func (t *tenant) addProducer(call caller, n int) kmsg.Response {
	const firstID = 1 << 40 // which the cluster does not give out
	if t.leader() < 0 {
		return nil
	}
	b, req := record.NewBuilder(nil), t.RecordFor(t.partition.TopicID, t.partition.Index)
	b.ProducerID, b.ProducerEpoch, b.BaseSequence = firstID+int64(n), 0, 0
	req.Topics[0].Partitions[0].Records = kafka.BuildBatch(b,
		[]record.Record{{Timestamp: t.WallClock(), Key: []byte("key"), Value: []byte("value")}})
	return call(t.client, t.leader(), req)
}

func (t *tenant) countProducers(node int) (int, bool) {
	if node != t.leader() {
		return 0, true
	}
	resp, ok := t.admin.Call(node, &kmsg.DescribeProducersRequest{Topics: []kmsg.DescribeProducersRequestTopic{
		{Topic: tenantTopic, Partitions: []int32{t.partition.Index}},
	}}).(*kmsg.DescribeProducersResponse)
	if !ok || errorCode(resp) != 0 {
		return 0, false
	}
	return len(resp.Topics[0].Partitions[0].ActiveProducers), true
}

const groupConfig = "share.auto.offset.reset"

// configRequest returns the request that sets a config, or deletes it if the value is nil.
func configRequest(of kmsg.ConfigResourceType, name, key string, value *string) kmsg.Request {
	change := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: key, Value: value}
	if value == nil {
		change.Op = kmsg.IncrementalAlterConfigOpDelete
	}
	return &kmsg.IncrementalAlterConfigsRequest{Version: 1, Resources: []kmsg.IncrementalAlterConfigsRequestResource{
		{ResourceType: of, ResourceName: name, Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{change}},
	}}
}

func (t *tenant) addConfig(call caller, n int) kmsg.Response {
	req := configRequest(kmsg.ConfigResourceTypeGroupConfig, itemName(n), groupConfig, new("earliest"))
	return call(t.client, t.RandomNode(), req)
}

// configuredGroups returns the tenant's groups that have a config in the newest metadata.
func (t *tenant) configuredGroups() (names []string) {
	if im := t.World.NewestImage(); im != nil {
		for _, name := range im.ConfiguredNames(meta.ResourceGroup) {
			if strings.HasPrefix(name, tenantPrefix) {
				names = append(names, name)
			}
		}
	}
	return names
}

func (t *tenant) countConfigs(int) (int, bool) { return len(t.configuredGroups()), true }

func (t *tenant) deleteConfigs() string {
	for _, name := range t.configuredGroups() {
		req := configRequest(kmsg.ConfigResourceTypeGroupConfig, name, groupConfig, nil)
		if errorCode(t.client.Call(t.RandomNode(), req)) != 0 {
			return "shared-limits: a tenant at its limit cannot delete its configs"
		}
	}
	return ""
}
