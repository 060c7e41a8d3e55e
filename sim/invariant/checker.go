package invariant

import (
	"cmp"
	"fmt"
	"reflect"

	"odradek/models/replication"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/sim/campaign"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// Checker checks the invariants of a cluster after every step of a simulated node. It
// implements world.Inspector.
type Checker struct {
	// VerifiesChanges checks after every step that shards have reported all replicas that have changed. It is slow.
	VerifiesChanges bool

	w          *world.World
	partitions map[partitionKey]*partitionState
	inOrder    []*partitionState // in the order in which they were first seen
	processes  []*processView    // by node index
	steps      uint64

	journals map[nodeDir][]journalFile // on disk

	coverage map[string]int // number of occurrences
	overlaps *overlaps

	hadWrongMajority bool   // of the clocks
	wrongClocks      uint64 // has a bit for each node whose clock was ever wrong

	healed bool // all faults have ended and all replicas are in sync

	storageMayBeLost bool // nodes may lose storage; then one eligible replica with all committed records is enough
	checksums        map[int64]uint32
	lineage          Lineage
	quorum           *quorumSteps
	transactions     *transactionSteps
	store            storeView
	ids              idHistory
	snapshots        snapshotChecks
	controllers      []activeController // in the order of their first steps

	NewestImage *meta.Image // that any node has replayed
	version     int64       // of NewestImage when it was checked
	isFinalized bool        // a node has replayed meta.TestLevel

	awaitsAdoptedImage bool // no node has replayed metadata since the adoption

	decidedEnd int64 // offset after the metadata that the models of replication have
	skippedEnd int64 // these models may lack decisions before this offset, because a snapshot had them first
	brokenRule error // the first violation in one of these models, or of a coordinator

	compressor   *record.Compressor
	storedFields map[reflect.Type][]int // see comparison
	unfinished   []work                 // since NoteUnfinished
}

// topicExists reports whether the partition's topic has not been deleted.
func (x *Checker) topicExists(p *partitionState) bool {
	return x.NewestImage == nil || x.NewestImage.TopicByID(p.topic) != nil
}

// partitionKey identifies a partition.
type partitionKey struct {
	topic env.UUID
	index int32
}

// processView is the last known state of a node's process.
type processView struct {
	version    int64 // of its metadata image; -1: none
	watermarks map[partitionKey]leaderWatermark
	ends       map[partitionKey]int64 // end offsets of the logs
	derivedDue map[partitionKey]int64 // end offsets from which on checkDerived is due
	shards     []*shardView
	isObserved bool // its machine 0 reports to the models of replication

	controller controllerInventory // nil: it has made no step
	steps      int                 // of all its machines
}

func newProcessView() processView {
	return processView{
		version: -1, watermarks: map[partitionKey]leaderWatermark{}, ends: map[partitionKey]int64{},
		derivedDue: map[partitionKey]int64{},
	}
}

// leaderWatermark is the last known high watermark of a leader. It must not fall within a leader epoch.
type leaderWatermark struct {
	epoch  int32
	offset int64
}

// ForCampaign returns New for the runs of a campaign. In these only faults change the files of a node, and so the steps
// of its disk are checked, too.
func ForCampaign(c campaign.Campaign) func(*world.World) world.Inspector {
	return func(w *world.World) world.Inspector {
		x := New(c.LosesStorage())(w).(*Checker)
		w.OnDiskStep, w.FindUnnoticedDamage = newDiskSteps(x).check, x.findUnnoticedDamage
		return x
	}
}

// New returns a constructor for the Checker of one world. lossy means that nodes may lose
// storage: then it is enough that one member of ISR and ELR has all committed records;
// otherwise all members must have them.
func New(lossy bool) func(*world.World) world.Inspector {
	return func(w *world.World) world.Inspector {
		x := newChecker(w, lossy)
		x.overlaps = &overlaps{coverage: x.coverage}
		x.quorum, x.transactions = newQuorumSteps(w), newTransactionSteps(x)
		w.Store.OnChange, w.OnRestore, w.OnAdoption = x.storeChanged, x.restored, x.adopted
		w.WorkInspector = x
		return x
	}
}

func newChecker(w *world.World, lossy bool) *Checker {
	return &Checker{
		w:                w,
		partitions:       map[partitionKey]*partitionState{},
		storageMayBeLost: lossy,
		coverage:         map[string]int{},
		journals:         map[nodeDir][]journalFile{},
		compressor:       record.NewCompressor(),
		storedFields:     map[reflect.Type][]int{},
		checksums:        map[int64]uint32{},
		store:            storeView{seen: map[string][]meta.RemoteObject{}},
	}
}

// compareInterval is the number of steps after which the logs of all replicas are compared.
const compareInterval = 4096

// Stepped checks the state that a machine has changed in its last step.
func (x *Checker) Stepped(n *world.Node, m env.Machine) error {
	if err := x.quorum.stepped(n, m); err != nil {
		return err
	}
	if x.w.Exempts(exemption.OtherMetadataLog, n.HasOtherLog) {
		return x.lineage.Stepped(n, m)
	}
	if x.brokenRule != nil {
		return x.brokenRule
	}
	s := x.processView(n)
	var err error
	switch m := m.(type) {
	case interface{ Image() *meta.Image }:
		if !s.isObserved {
			s.isObserved = true
			s.controller, _ = m.(controllerInventory)
			x.observeReplication(n, m)
		}
		if im := m.Image(); im.Version() != s.version {
			was := s.version
			s.version = im.Version()
			if s.version < was {
				return fmt.Errorf(
					"metadata-version-fell: the process of node %d had replayed version %d, and is now at %d",
					id(n), was, s.version)
			}
			err = cmp.Or(x.lineage.Stepped(n, m.(env.Machine)), x.checkImage(n, im))
		}
		if err == nil {
			err = cmp.Or(x.checkController(n, m.(env.Machine)), x.checkUpgrade(n))
		}
	case replicaShard:
		l := x.shardView(n, m)
		err = cmp.Or(x.checkTime(n, m), l.checkReplicas(), l.checkCoordinators())
	}
	if err == nil && s.isInventoryDue() {
		err = x.takeInventory(n).err
	}
	x.steps++
	if err == nil && x.steps%compareInterval == 0 {
		err = x.compareLogs()
	}
	return err
}

// ProcessEnded forgets the state of a node's process.
func (x *Checker) ProcessEnded(n *world.Node) {
	x.quorum.processEnded(n)
	x.transactions.processEnded(x.processView(n))
	*x.processView(n) = newProcessView()
	x.lineage.ProcessEnded(n)
}

// MetadataVersion returns the newest metadata version that any running node has replayed.
func (x *Checker) MetadataVersion() int64 {
	newest := int64(-1)
	for _, s := range x.processes {
		newest = max(newest, s.version)
	}
	return newest
}

// processView returns the last known state of a node's process.
func (x *Checker) processView(n *world.Node) *processView {
	for len(x.processes) <= n.Index() {
		s := newProcessView()
		x.processes = append(x.processes, &s)
	}
	return x.processes[n.Index()]
}

// id returns the node id of a node.
func id(n *world.Node) int32 { return int32(n.Index()) + 1 }

// processID identifies a process: the node, and how many processes it had before.
type processID struct {
	node        int32
	incarnation int
}

// partitionState is what the Checker knows about a partition.
type partitionState struct {
	partitionKey
	name       string                    // of the partition's directories
	nameReused bool                      // other topics had the same name; at most one of them still exists
	states     map[int32]*meta.Partition // the metadata, by partition epoch
	current    *meta.Partition
	leaders    map[int32]processID // by leader epoch
	// the highest log start offset of any replica; records below it are deleted
	start            int64
	highestWatermark int64                      // the highest high watermark that any replica has had
	batches          map[int64]batch            // below highestWatermark, by base offset
	readTo           map[segmentID]readPosition // up to where the batches of each segment were followed
	comparedTo       map[segmentID]readPosition // up to where each segment was compared with other replicas
	remote           remoteView
	transactions     committedTransactions
	original         *OriginalLog // nil: the topic is not compacted
	wasCleaned       bool         // a replica has a batch that compaction has changed
	mayLoseCommitted bool         // the guarantees do not cover the partition, see notePremises
	followsUnclean   bool         // it is checked between its unclean elections, see unclean.go

	isAloneAfterUnclean bool // see overlaps.go

	model   *replication.Partition
	decided meta.Partition // the last metadata that the model has got
}

// violation returns an error that begins with the name of the violated invariant.
func (p *partitionState) violation(name, format string, args ...any) error {
	return fmt.Errorf("%s: %s: %s", name, p.name, fmt.Sprintf(format, args...))
}

// partition returns the state of a partition and creates it if it is new.
func (x *Checker) partition(k partitionKey, topic string) *partitionState {
	p := x.partitions[k]
	if p == nil {
		name := fmt.Sprintf("%s-%d", topic, k.index)
		p = &partitionState{
			partitionKey: k,
			name:         name,
			states:       map[int32]*meta.Partition{},
			leaders:      map[int32]processID{},
			batches:      map[int64]batch{},
			readTo:       map[segmentID]readPosition{},
			comparedTo:   map[segmentID]readPosition{},
		}
		p.model = x.newModel(p)
		x.partitions[k] = p
		x.flagReusedName(p)
		x.inOrder = append(x.inOrder, p)
	}
	return p
}

// flagReusedName sets nameReused of a new partition and of all earlier ones with the same name.
func (x *Checker) flagReusedName(p *partitionState) {
	for _, earlier := range x.inOrder {
		if earlier.name == p.name {
			earlier.nameReused, p.nameReused = true, true
		}
	}
}
