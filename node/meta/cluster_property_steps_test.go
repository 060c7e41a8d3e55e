package meta

import (
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"odradek/node/env"
)

func topicConfigs(pairs ...string) (list []kmsg.CreateTopicsRequestTopicConfig) {
	for i := 0; i < len(pairs); i += 2 {
		x := kmsg.NewCreateTopicsRequestTopicConfig()
		x.Name, x.Value = pairs[i], &pairs[i+1]
		list = append(list, x)
	}
	return list
}

// replaceController lets another controller become active.
func (m *clusterModel) replaceController(*rapid.T) {
	m.c = NewController(m.image, m.settings, env.RandStream(uint64(m.nextID), 1, "controller"))
	m.nextProducerID = m.image.NextProducerID() // higher ids were in no response
	m.c.Activate(m.now, 1<<50)
}

func (m *clusterModel) advanceTime() {
	m.now += time.Duration(rapid.IntRange(0, 10000).Draw(m.t, "ms")) * time.Millisecond
}

func (m *clusterModel) expire() {
	at, ok := m.c.NextExpiry()
	m.decide(permission{}, func() []Record {
		records := m.c.Expire(m.now)
		if (records != nil) != (ok && at <= m.now) {
			m.t.Fatalf("%d records at %v, the next expiry is at %v", len(records), m.now, at)
		}
		return records
	})
}

func (m *clusterModel) heartbeatAny() {
	m.heartbeat(m.anyBroker(), m.oneIn(8, "want fence"), m.oneIn(8, "want shutdown"), m.oneIn(8, "dir offline"))
}

func (m *clusterModel) heartbeatAll() {
	for id := int32(1); id <= 5; id++ {
		m.replayTo(m.processes[id], false)
		m.heartbeat(id, false, false, false)
	}
}

// shutDown requests a controlled shutdown until it is granted, while the other brokers send
// heartbeats.
func (m *clusterModel) shutDown() {
	id := m.anyBroker()
	for range 3 {
		m.heartbeat(id, false, true, false)
		for other := int32(1); other <= 5; other++ {
			if other != id {
				m.replayTo(m.processes[other], false)
				m.heartbeat(other, false, false, false)
			}
		}
	}
	for b := range m.image.Brokers() {
		if b.Active() && !m.isRegistered(b.ID) {
			return // the controller waits for it
		}
	}
	if b := m.image.Broker(id); m.isRegistered(id) && !b.Fenced {
		m.t.Fatalf("%+v may not shut down", b)
	}
}

func (m *clusterModel) heartbeat(id int32, fence, shutdown, offline bool) {
	p := m.processes[id]
	if p.epoch < 0 {
		return
	}
	req := kmsg.NewPtrBrokerHeartbeatRequest()
	req.Version = 1
	req.BrokerID = id
	req.BrokerEpoch = p.epoch
	req.CurrentMetadataOffset = m.versions[p.replayed].offset
	req.WantFence, req.WantShutdown = fence, shutdown
	online := slices.DeleteFunc(slices.Clone(p.dirs), func(d env.UUID) bool { return slices.Contains(p.offline, d) })
	if offline && len(online) > 1 {
		p.offline = append(p.offline, online[0])
	}
	for _, dir := range p.offline {
		req.OfflineLogDirs = append(req.OfflineLogDirs, dir)
	}
	known := m.isRegistered(id)
	m.decide(permission{}, func() []Record {
		records, resp := m.c.BrokerHeartbeat(m.now, req)
		if (resp.ErrorCode == 0) != known || (!known && resp.ErrorCode != kerr.StaleBrokerEpoch.Code) {
			m.t.Fatalf("%+v", resp)
		}
		return records
	})
}

// restart replaces a broker's process. Its storage may be lost.
func (m *clusterModel) restart() {
	id := m.anyBroker()
	p := m.processes[id]
	p.incarnation, p.epoch, p.offline, p.isrRequests = m.newUUID(), -1, nil, nil
	for i := range p.dirs {
		switch {
		case m.oneIn(3, "directory lost"):
			p.lost = append(p.lost, p.dirs[i])
			p.dirs[i] = m.newUUID()
		case m.oneIn(4, "directory untrusted"):
			p.untrusted = append(p.untrusted, p.dirs[i])
		}
	}
}

func (m *clusterModel) registerAny() { m.register(m.anyBroker()) }

func (m *clusterModel) register(id int32) {
	p := m.processes[id]
	req := registrationRequest(id, p.dirs...)
	req.IncarnationID = p.incarnation
	again := m.isRegistered(id)
	if !again {
		defer func() { m.replayTo(p, false) }()
	}
	old := m.image.Broker(id)
	m.decide(permission{storageLoss: true}, func() []Record {
		UntrustedStorage{Dirs: p.untrusted}.AddTo(req)
		records, resp := m.c.RegisterBroker(m.now, req, m.image.Version()+1)
		switch {
		case resp.ErrorCode == kerr.DuplicateBrokerRegistration.Code && old != nil && !again &&
			m.c.sessions.isLive(m.now, old):
			return nil
		case resp.ErrorCode != 0 || (again && resp.BrokerEpoch != p.epoch):
			m.t.Fatalf("%+v", resp)
		case again:
			return records
		}
		p.epoch = resp.BrokerEpoch
		m.loseStorage(id, func(key PartitionKey, dir env.UUID) bool {
			return slices.Contains(p.lost, dir) ||
				(slices.Contains(p.untrusted, dir) && len(m.partitionStates()[key].Replicas) > 1)
		})
		p.lost, p.untrusted = nil, nil
		return records
	})
}

// loseStorage removes the broker's replicas in lost directories from the complete ones, and
// moves them to a directory that exists. A sole replica in an untrusted directory stays
// complete (see hasKeptStorage).
func (m *clusterModel) loseStorage(id int32, lost func(key PartitionKey, dir env.UUID) bool) {
	for at, dir := range m.dirOfReplica {
		if at.broker == id && lost(at.partition, dir) {
			delete(m.completeReplicas[at.partition], id)
			if !slices.Contains(m.processes[id].dirs, dir) {
				m.dirOfReplica[at] = m.processes[id].dirs[0]
			}
		}
	}
}

// commitRecords lets a process that believes to be the leader commit records with the ISR
// that it knows. Afterwards only these replicas are complete.
func (m *clusterModel) commitRecords() {
	t, p := m.anyPartition()
	key := PartitionKey{t.ID, p.Index}
	var leaders []int32
	for id := int32(1); id <= 5; id++ {
		if m.isReplicaOnline(key, id) && m.partitionSeenBy(id, key).Leader == id {
			leaders = append(leaders, id)
		}
	}
	if leaders == nil {
		return
	}
	id := rapid.SampledFrom(leaders).Draw(m.t, "leader")
	v := m.partitionSeenBy(id, key)
	if v.LeaderEpoch < m.uncleanEpochs[key] ||
		len(v.ISR) < min(m.versions[m.processes[id].replayed].minISR[key], len(v.Replicas)) {
		return
	}
	isr := slices.Clone(v.ISR)
	for _, a := range m.processes[id].isrRequests {
		if a.partition == key && a.version > m.processes[id].replayed {
			isr = append(isr, a.isr...)
		}
	}
	holders := map[int32]bool{}
	for _, id := range isr {
		if !m.isFetching(key, id, v.Leader, v.LeaderEpoch) {
			return
		}
		if m.wasAlwaysReplica(key, id) {
			holders[id] = true
		}
	}
	m.completeReplicas[key] = holders
	m.checkCompleteReplicas(t, p)
}

// wasAlwaysReplica reports whether a broker had the replica in all versions since the last
// one it replayed. If not, it will delete its files.
func (m *clusterModel) wasAlwaysReplica(key PartitionKey, id int32) bool {
	for _, version := range m.versions[m.processes[id].replayed:] {
		if !slices.Contains(version.partitions[key].Replicas, id) {
			return false
		}
	}
	return true
}

// replayAny lets some broker replay a part of the metadata.
func (m *clusterModel) replayAny() { m.replayTo(m.processes[m.anyBroker()], true) }

func (m *clusterModel) replayAll() {
	for id := int32(1); id <= 5; id++ {
		m.replayTo(m.processes[id], false)
	}
}

// heal brings all running brokers into service and into the ISRs.
func (m *clusterModel) heal() {
	m.heartbeatAll()
	m.replayAll()
	for t := range m.image.Topics() {
		for i := range t.Partitions {
			m.replayAll()
			m.alterISRUnless(t, &t.Partitions[i], func(string) bool { return false })
		}
	}
}

// alterPartitionRequest returns the request of a leader for an ISR.
func (m *clusterModel) alterPartitionRequest(t *Topic, p *Partition, isr []isrMember) *kmsg.AlterPartitionRequest {
	req := kmsg.NewPtrAlterPartitionRequest()
	req.Version, req.BrokerID = 3, p.Leader
	if b := m.image.Broker(p.Leader); b != nil {
		req.BrokerEpoch = b.Epoch
	}
	want := kmsg.NewAlterPartitionRequestTopicPartition()
	want.Partition, want.LeaderEpoch, want.PartitionEpoch = p.Index, p.LeaderEpoch, p.PartitionEpoch
	for _, member := range isr {
		x := kmsg.NewAlterPartitionRequestTopicPartitionNewEpochISR()
		x.BrokerID, x.BrokerEpoch = member.id, member.epoch
		want.NewEpochISR = append(want.NewEpochISR, x)
	}
	topic := kmsg.NewAlterPartitionRequestTopic()
	topic.TopicID, topic.Partitions = t.ID, append(topic.Partitions, want)
	req.Topics = append(req.Topics, topic)
	return req
}

// alterISR lets a leader propose an ISR of replicas that have caught up, some of them in an
// earlier process.
func (m *clusterModel) alterISR() {
	t, p := m.anyPartition()
	m.alterISRUnless(t, p, func(label string) bool { return m.oneIn(4, label) })
}

func (m *clusterModel) alterISRUnless(t *Topic, p *Partition, but func(label string) bool) {
	key, leader := PartitionKey{t.ID, p.Index}, p.Leader
	if leader == NoLeader || !m.isRegistered(leader) ||
		m.partitionSeenBy(leader, key).PartitionEpoch != p.PartitionEpoch {
		return
	}
	isr := []isrMember{{leader, m.image.Broker(leader).Epoch}}
	for _, id := range p.Replicas {
		b := m.image.Broker(id)
		if id == leader || b == nil || but("left out") {
			continue
		}
		member := isrMember{id, b.Epoch}
		if but("earlier process") {
			member.epoch--
		}
		if (m.isRegistered(id) && m.isFetching(key, id, leader, p.LeaderEpoch)) || member.epoch != b.Epoch {
			isr = append(isr, member)
		}
	}
	m.decide(permission{}, func() []Record {
		records, resp := m.c.AlterPartition(m.alterPartitionRequest(t, p, isr))
		if code := resp.Topics[0].Partitions[0].ErrorCode; code != 0 && code != kerr.NewLeaderElected.Code {
			return records
		}
		m.processes[leader].isrRequests = append(m.processes[leader].isrRequests,
			isrRequest{key, brokerIDs(isr), len(m.versions)})
		for _, member := range isr {
			if member.epoch == m.image.Broker(member.id).Epoch {
				m.completeReplicas[key][member.id] = true
			}
		}
		return records
	})
}

// alterISRWithStaleEpoch proposes an ISR with wrong epochs.
func (m *clusterModel) alterISRWithStaleEpoch() {
	t, p := m.anyPartition()
	if p.Leader == NoLeader {
		return
	}
	req := m.alterPartitionRequest(t, p, []isrMember{{p.Leader, m.image.Broker(p.Leader).Epoch}})
	want := &req.Topics[0].Partitions[0]
	code := kerr.NotController
	switch rapid.IntRange(0, 4).Draw(m.t, "stale") {
	case 0:
		want.LeaderEpoch--
		code = kerr.FencedLeaderEpoch
	case 1:
		want.PartitionEpoch--
		code = kerr.InvalidUpdateVersion
	case 2:
		want.LeaderEpoch++
	case 3:
		want.PartitionEpoch++
	case 4:
		req.Topics[0].TopicID = m.newUUID()
		code = kerr.UnknownTopicID
	}
	records, resp := m.c.AlterPartition(req)
	if records != nil || resp.Topics[0].Partitions[0].ErrorCode != code.Code {
		m.t.Fatalf("%+v, want %v", resp.Topics[0].Partitions[0], code)
	}
}

func (m *clusterModel) loseReplica() {
	t, p := m.anyPartition()
	id := rapid.SampledFrom(p.Replicas).Draw(m.t, "replica")
	if !m.isRegistered(id) {
		return
	}
	delete(m.completeReplicas[PartitionKey{t.ID, p.Index}], id)
	defer func() { m.replayTo(m.processes[id], false) }() // the broker waits for the response
	m.decide(permission{storageLoss: true}, func() []Record {
		records, err := m.c.ReplicaLost(id, m.processes[id].epoch, t.ID, p.Index)
		if err != nil || records == nil {
			m.t.Fatal(err)
		}
		return records
	})
}

func (m *clusterModel) electLeaders() {
	req := kmsg.NewPtrElectLeadersRequest()
	req.Version, req.ElectionType = 2, int8(rapid.IntRange(0, 1).Draw(m.t, "kind"))
	m.decide(permission{unclean: req.ElectionType == uncleanElection}, func() []Record {
		records, _ := m.c.ElectLeaders(req)
		return records
	})
}

func (m *clusterModel) balance() {
	m.decide(permission{}, func() []Record { records, _ := m.c.Balance(); return records })
	m.decide(permission{}, func() []Record { records, _ := m.c.ElectUnclean(); return records })
}

func (m *clusterModel) reassign() {
	t, p := m.anyPartition()
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	want := kmsg.NewAlterPartitionAssignmentsRequestTopicPartition()
	want.Partition = p.Index
	if !m.oneIn(3, "take back") {
		brokers := rapid.Permutation([]int32{1, 2, 3, 4, 5}).Draw(m.t, "target")
		want.Replicas = brokers[:rapid.IntRange(1, 4).Draw(m.t, "size")]
	}
	topic := kmsg.NewAlterPartitionAssignmentsRequestTopic()
	topic.Topic, topic.Partitions = t.Name, append(topic.Partitions, want)
	req.Version, req.Topics = 1, append(req.Topics, topic)
	m.decide(permission{}, func() []Record {
		records, _ := m.c.AlterPartitionReassignments(req)
		return records
	})
}

func (m *clusterModel) addPartition() {
	t, _ := m.anyPartition()
	req := kmsg.NewPtrCreatePartitionsRequest()
	more := kmsg.NewCreatePartitionsRequestTopic()
	more.Topic, more.Count = t.Name, 2
	req.Version, req.Topics = 3, append(req.Topics, more)
	m.decide(permission{}, func() []Record { records, _ := m.c.CreatePartitions(req); return records })
}

func (m *clusterModel) configure() {
	t, _ := m.anyPartition()
	req := setConfigRequest(ResourceTopic, t.Name, minInsyncReplicas,
		strconv.Itoa(rapid.IntRange(1, 4).Draw(m.t, "least")))
	switch rapid.IntRange(0, 3).Draw(m.t, "config") {
	case 0:
		req = alterConfigRequest(ResourceTopic, t.Name, minInsyncReplicas, kmsg.IncrementalAlterConfigOpDelete, nil)
	case 1:
		req = setConfigRequest(ResourceBroker, "", minInsyncReplicas,
			strconv.Itoa(rapid.IntRange(1, 3).Draw(m.t, "least")))
	}
	m.decide(permission{}, func() []Record { records, _ := m.c.IncrementalAlterConfigs(req); return records })
}

func (m *clusterModel) unregister() {
	req := kmsg.NewPtrUnregisterBrokerRequest()
	req.BrokerID = m.anyBroker()
	if !m.oneIn(3, "really") {
		return
	}
	m.decide(permission{}, func() []Record { records, _ := m.c.UnregisterBroker(req); return records })
}

// assignDirs reports the directory of a replica to the controller.
func (m *clusterModel) assignDirs() {
	t, p := m.anyPartition()
	id := rapid.SampledFrom(p.Replicas).Draw(m.t, "replica")
	if !m.isRegistered(id) {
		return
	}
	req := kmsg.NewPtrAssignReplicasToDirsRequest()
	dir := kmsg.NewAssignReplicasToDirsRequestDirectory()
	topic := kmsg.NewAssignReplicasToDirsRequestDirectoryTopic()
	part := kmsg.NewAssignReplicasToDirsRequestDirectoryTopicPartition()
	part.Partition, topic.TopicID, dir.ID = p.Index, t.ID, m.dirOfReplica[replicaID{PartitionKey{t.ID, p.Index}, id}]
	topic.Partitions = append(topic.Partitions, part)
	dir.Topics = append(dir.Topics, topic)
	req.BrokerID, req.BrokerEpoch, req.Directories = id, m.processes[id].epoch, append(req.Directories, dir)
	m.decide(permission{}, func() []Record { records, _ := m.c.AssignReplicasToDirs(req); return records })
}

// producerIDs allocates a block of producer ids, whose record may be lost.
func (m *clusterModel) producerIDs() {
	id := m.anyBroker()
	if !m.isRegistered(id) {
		return
	}
	req := kmsg.NewPtrAllocateProducerIDsRequest()
	req.BrokerID, req.BrokerEpoch = id, m.processes[id].epoch
	records, resp := m.c.AllocateProducerIDs(req)
	if resp.ErrorCode != 0 || resp.ProducerIDStart < m.nextProducerID {
		m.t.Fatalf("%+v, but ids below %d were given", resp, m.nextProducerID)
	}
	m.nextProducerID = resp.ProducerIDStart + int64(resp.ProducerIDLen)
	if m.oneIn(3, "record lost") {
		return
	}
	m.commit(records)
}
