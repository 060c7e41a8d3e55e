package meta

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"odradek/node/config"
	"odradek/node/env"
)

// clusterModel is a model of the cluster around a controller: which processes run, where
// replicas are, and which of them have all committed records. A property test changes it at
// random and checks the controller's decisions against it.
type clusterModel struct {
	t         *rapid.T
	image     *Image
	c         *Controller
	settings  *config.Broker
	now       time.Duration
	processes map[int32]*brokerProcess
	nextID    int // for new ids

	versions         []imageVersion
	dirOfReplica     map[replicaID]env.UUID          // where a replica really is
	completeReplicas map[PartitionKey]map[int32]bool // brokers whose replica has all committed records
	uncleanEpochs    map[PartitionKey]int32          // leader epoch of the last election that may have lost records
	nextProducerID   int64                           // lower ids were given to brokers
}

type replicaID struct {
	partition PartitionKey
	broker    int32
}

// brokerProcess is the current process of a broker. It does nothing before it is
// registered.
type brokerProcess struct {
	incarnation env.UUID
	epoch       int64 // -1: not registered yet
	dirs        []env.UUID
	offline     []env.UUID
	lost        []env.UUID // directories whose storage was lost with this restart
	untrusted   []env.UUID // directories that the registration reports as untrusted
	replayed    int        // index of the last replayed version
	isrRequests []isrRequest
}

// imageVersion is a copy of all partitions after a decision, for processes that have not
// replayed later ones.
type imageVersion struct {
	offset     int64
	partitions map[PartitionKey]Partition
	minISR     map[PartitionKey]int
}

// isrRequest is an ISR that a leader has requested and got. Until the leader has replayed
// it, the old and the new ISR both count.
type isrRequest struct {
	partition PartitionKey
	isr       []int32
	version   int // index of the version that contains it
}

var clusterSettings = func() *config.Broker {
	list := []config.Setting{{Key: "node.id", Value: "1"}, {Key: "process.roles", Value: "broker,controller"}}
	b, _, err := config.Load(list, nil)
	if err != nil {
		panic(err)
	}
	return b
}

func newClusterModel(t *rapid.T) *clusterModel {
	m := &clusterModel{
		t:                t,
		image:            NewImage(),
		settings:         clusterSettings(),
		processes:        map[int32]*brokerProcess{},
		dirOfReplica:     map[replicaID]env.UUID{},
		completeReplicas: map[PartitionKey]map[int32]bool{},
		uncleanEpochs:    map[PartitionKey]int32{},
	}
	m.replaceController(t)
	m.commit(BootstrapRecords(1))
	for id := int32(1); id <= 5; id++ {
		m.processes[id] = &brokerProcess{epoch: -1, incarnation: m.newUUID(), dirs: []env.UUID{m.newUUID()}}
		if id <= 2 {
			m.processes[id].dirs = append(m.processes[id].dirs, m.newUUID())
		}
		m.register(id)
		m.heartbeat(id, false, false, false)
	}
	for _, topic := range []struct {
		name     string
		replicas int16
		least    string
		unclean  string
	}{{"a", 3, "2", "false"}, {"b", 2, "1", "false"}, {"c", 3, "1", "true"}, {"d", 4, "3", "false"}} {
		req := newTopic(topic.name, 1, topic.replicas)
		req.Configs = topicConfigs("min.insync.replicas", topic.least, "unclean.leader.election.enable", topic.unclean)
		records, resp := m.c.CreateTopics(createRequest(req))
		if resp.Topics[0].ErrorCode != 0 {
			t.Fatalf("%+v", resp.Topics[0])
		}
		m.commit(records)
	}
	return m
}

func (m *clusterModel) newUUID() env.UUID {
	m.nextID++
	return env.UUID{0: 9, 14: byte(m.nextID >> 8), 15: byte(m.nextID)}
}

// commit replays records after encoding and decoding them.
func (m *clusterModel) commit(records []Record) {
	for _, r := range records {
		read, err := Decode(Encode(nil, r))
		if err != nil {
			m.t.Fatal(err)
		}
		replay(m.t, m.image, read)
	}
	for t := range m.image.Topics() {
		for i := range t.Partitions {
			m.placeNewReplicas(t, &t.Partitions[i])
		}
	}
	now := imageVersion{m.image.Version(), m.partitionStates(), map[PartitionKey]int{}}
	d := m.c.draft()
	for t := range m.image.Topics() {
		for i := range t.Partitions {
			now.minISR[PartitionKey{t.ID, int32(i)}] = d.topicSettings(t.Name).MinInsyncReplicas
		}
	}
	m.versions = append(m.versions, now)
}

// replayTo lets a process replay all versions, or some of them.
func (m *clusterModel) replayTo(p *brokerProcess, part bool) {
	last := len(m.versions) - 1
	p.replayed = min(p.replayed, last)
	if part {
		last = rapid.IntRange(p.replayed, last).Draw(m.t, "replayed")
	}
	p.replayed = last
}

// partitionSeenBy returns a partition as a broker has replayed it.
func (m *clusterModel) partitionSeenBy(id int32, key PartitionKey) Partition {
	return m.versions[m.processes[id].replayed].partitions[key]
}

// isFetching reports whether a replica fetches from the leader in this epoch.
func (m *clusterModel) isFetching(key PartitionKey, id, leader, epoch int32) bool {
	v := m.partitionSeenBy(id, key)
	return m.isReplicaOnline(key, id) && v.Leader == leader && v.LeaderEpoch == epoch && slices.Contains(v.Replicas, id)
}

// isReplicaOnline reports whether the broker has registered once and the replica's
// directory is online.
func (m *clusterModel) isReplicaOnline(key PartitionKey, id int32) bool {
	p := m.processes[id]
	return p.epoch >= 0 && !slices.Contains(p.offline, m.dirOfReplica[replicaID{key, id}])
}

// placeNewReplicas chooses directories for new replicas, and forgets removed ones. The
// replicas of a new partition are complete.
func (m *clusterModel) placeNewReplicas(t *Topic, p *Partition) {
	key := PartitionKey{t.ID, p.Index}
	if m.completeReplicas[key] == nil {
		m.completeReplicas[key] = toSet(slices.Concat(p.ISR, p.ELR))
	}
	for _, id := range p.Replicas {
		at := replicaID{key, id}
		if m.dirOfReplica[at] == (env.UUID{}) {
			dirs := m.processes[id].dirs
			m.dirOfReplica[at] = dirs[(m.nextID+int(id))%len(dirs)]
		}
	}
	for at := range m.dirOfReplica {
		if at.partition == key && !slices.Contains(p.Replicas, at.broker) {
			delete(m.dirOfReplica, at)
			delete(m.completeReplicas[key], at.broker)
		}
	}
}

func toSet(ids []int32) map[int32]bool {
	set := map[int32]bool{}
	for _, id := range ids {
		set[id] = true
	}
	return set
}

// decide calls the controller, checks that it has not changed the image, commits the
// records, and checks the rules.
func (m *clusterModel) decide(allowed permission, decide func() []Record) {
	before := encodeImage(m.image)
	records := decide()
	if !slices.Equal(before, encodeImage(m.image)) {
		m.t.Fatal("a decision changed the image")
	}
	if records == nil {
		return
	}
	was := m.partitionStates()
	m.commit(records)
	m.checkRules(was, records, allowed)
}

// encodeImage returns the records of an image as bytes, which are cheap to compare.
func encodeImage(im *Image) (all []byte) {
	for r := range im.Records() {
		all = Encode(all, r)
	}
	return all
}

// partitionStates returns copies of all partitions.
func (m *clusterModel) partitionStates() map[PartitionKey]Partition {
	all := map[PartitionKey]Partition{}
	for t := range m.image.Topics() {
		for _, p := range t.Partitions {
			all[PartitionKey{t.ID, p.Index}] = p
		}
	}
	return all
}

// isRegistered reports whether the broker's current process is the registered one.
func (m *clusterModel) isRegistered(id int32) bool {
	b := m.image.Broker(id)
	return b != nil && b.Epoch == m.processes[id].epoch && b.Incarnation == m.processes[id].incarnation
}

func (m *clusterModel) anyBroker() int32 { return rapid.Int32Range(1, 5).Draw(m.t, "broker") }

func (m *clusterModel) anyPartition() (*Topic, *Partition) {
	t := m.image.Topic(rapid.SampledFrom([]string{"a", "b", "c", "d"}).Draw(m.t, "topic"))
	return t, &t.Partitions[rapid.IntRange(0, len(t.Partitions)-1).Draw(m.t, "partition")]
}

// oneIn returns true once in n times.
func (m *clusterModel) oneIn(n int, label string) bool {
	return rapid.IntRange(1, n).Draw(m.t, label) == n
}

func checkCluster(t *rapid.T) {
	m := newClusterModel(t)
	step := func(f func()) func(*rapid.T) { return func(t *rapid.T) { m.t = t; f() } }
	t.Repeat(map[string]func(*rapid.T){
		"beat":        step(m.heartbeatAny),
		"beatAll":     step(m.heartbeatAll),
		"replay":      step(m.replayAny),
		"replayAll":   step(m.replayAll),
		"heal":        step(m.heal),
		"writeMore":   step(m.commitRecords),
		"shutDown":    step(m.shutDown),
		"pass":        step(m.advanceTime),
		"expire":      step(m.expire),
		"restart":     step(m.restart),
		"register":    step(m.registerAny),
		"takeOver":    m.replaceController,
		"write":       step(m.commitRecords),
		"alter":       step(m.alterISR),
		"alterStale":  step(m.alterISRWithStaleEpoch),
		"lose":        step(m.loseReplica),
		"elect":       step(m.electLeaders),
		"balance":     step(m.balance),
		"reassign":    step(m.reassign),
		"grow":        step(m.addPartition),
		"configure":   step(m.configure),
		"unregister":  step(m.unregister),
		"assignDirs":  step(m.assignDirs),
		"producerIDs": step(m.producerIDs),
		"":            func(*rapid.T) {},
	})
}

func TestWhateverHappensInAClusterItsLawHolds(t *testing.T) { rapid.Check(t, checkCluster) }
