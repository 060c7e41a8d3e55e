package bucket

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/quorum"
	"odradek/node/tier"
	"odradek/node/wire"
)

const (
	// reportPeriod is the least time between two messages about a store that cannot be used.
	reportPeriod = time.Minute
	// firstPause is the time until the first round. It doubles up to remote.log.manager.task.interval.ms.
	firstPause = 500 * time.Millisecond
	// minPause keeps an interval of 1 ms from occupying the node.
	minPause = 10 * time.Millisecond
	// quietRounds is for how many rounds a node waits for a checkpoint with its registration without a message.
	quietRounds = 8
)

// Keeper is the part of machine 0 that reads the head of the store, and on the active controller writes it.
type Keeper struct {
	node     *local.Node
	history  *quorum.History       // of the committed metadata
	epoch    func() *machine.Scope // in which this node is the active controller; nil: it is not
	requests tier.Requests

	head          *Head // as last read; nil: none
	failure       error // of the last round
	rounds        int
	isWaiting     bool          // for the next round
	waitingRounds int           // in a row, that have ended with errNoHead
	nextReport    time.Duration // 0: no failure was reported
	writer        *writer       // of the last epoch in which this node was the active controller; nil: none

	savedVersion int64         // of the metadata that the store is known to have; -1: none
	lag          tier.Lag      // of the metadata; its offsets are their versions, plus one
	lastSample   time.Duration // of lag
}

// NewKeeper returns the keeper of a node. It does nothing if the node has no store.
func NewKeeper(node *local.Node, history *quorum.History, epoch func() *machine.Scope) *Keeper {
	requests := tier.Requests{
		Timeout: node.Config.Duration(config.OdradekRemoteTimeoutMs),
		Traffic: []*tier.Traffic{{}},
	}
	return &Keeper{node: node, history: history, epoch: epoch, requests: requests, savedVersion: -1}
}

func (k *Keeper) url() string { return k.node.Config.Text(config.OdradekRemoteURL) }

// Start starts the periodic work, once the shards run.
func (k *Keeper) Start() {
	if k.node.Config.HasStore() {
		k.scheduleRound()
	} else if t := FirstTiered(k.node.Image); t != nil {
		k.node.Out.Logf(env.Error, "topic %s has records in an object store, but %v is not set. This node can neither "+
			"read nor upload them, and frees no disk space: set it as on the other nodes",
			t.Name, config.OdradekRemoteURL)
	}
}

// FirstTiered returns a topic of which the store may have the only copy of some records, or nil.
func FirstTiered(image *meta.Image) *meta.Topic {
	for t := range image.Topics() {
		if t.HasTiered() {
			return t
		}
	}
	return nil
}

func (k *Keeper) scheduleRound() {
	interval := max(k.node.Config.Duration(config.RemoteLogManagerTaskIntervalMs), minPause)
	rounds := k.rounds
	k.isWaiting = true
	k.node.After(min(interval, firstPause<<min(k.rounds, 30)), func() {
		switch {
		case k.rounds != rounds: // a flush has started that round
		case k.node.Image.Version() < 0 && !k.node.IsEnding(): // there are no metadata yet
			k.scheduleRound()
		default:
			k.StartRound()
		}
	})
}

// StartRound starts the next round now, unless one is running.
func (k *Keeper) StartRound() {
	if k.isWaiting && !k.node.IsEnding() && k.node.Image.Version() >= 0 {
		k.isWaiting = false
		k.sampleLag()
		k.node.Start(k.round, k.finishRound)
	}
}

// sampleLag returns the age of the oldest change of the metadata that the store lacks.
func (k *Keeper) sampleLag() time.Duration {
	now, version := k.node.Now.Mono, k.node.Image.Version()
	k.lag.Observe(version+1, version+1, version, k.lastSample)
	k.lag.NoteSaved(k.savedVersion)
	k.lastSample = now
	return k.lag.Age(now)
}

// Status returns the state of the store, and the lag of the metadata.
func (k *Keeper) Status() wire.StoreStatus {
	s := wire.StoreStatus{
		MetadataEnd: k.history.End(), Version: k.node.Image.Version(), SavedVersion: k.savedVersion, Lag: k.sampleLag(),
	}
	if k.failure != nil && (k.failure != errNoHead || k.waitingRounds > quietRounds) {
		s.Failure = k.failure.Error()
	}
	if k.head != nil {
		s.DamagedRanges = int32(len(k.head.Damage))
	}
	return s
}

var errNoHead = fmt.Errorf("%w: the active controller does not write to it. All nodes, including controllers, need "+
	"the same %v, and a directory must be shared by them", ErrNotOwned, config.OdradekRemoteURL)

// round reads the head, and on the active controller saves the metadata. If it returns nil, there is a head.
func (k *Keeper) round(t *env.Task) error {
	head, err := ReadHead(t, k.requests)
	if err != nil {
		return err
	}
	k.head = head
	if head != nil {
		err = head.checkOwner(k.node.Image.ClusterID, k.history)
		if err != nil || !k.hasReached(head) {
			return err
		}
	}
	err = k.epoch().Do(t, k.maintain)
	switch {
	case !errors.Is(err, machine.ErrScopeEnded):
		return err
	case k.head == nil:
		return errNoHead
	}
	return nil
}

// maintain is the part of a round that only the active controller does.
func (k *Keeper) maintain(t *env.Task) error {
	if k.head == nil {
		if err := k.checkUnowned(t); err != nil {
			return err
		}
	}
	if k.writer == nil || k.writer.scope != k.epoch() {
		k.writer = newWriter(k)
	}
	head, err := k.writer.update(t, k.head, k.failure != nil)
	k.head = cmp.Or(head, k.head)
	return err
}

// hasReached reports whether this node has replayed the checkpoint. Only then it knows that it has the same history.
func (k *Keeper) hasReached(h *Head) bool {
	return k.history.End() >= h.Owner.Epoch.End && k.node.Image.Version() >= h.Version
}

func (k *Keeper) finishRound(err error) {
	k.rounds++
	if b := k.node.Broker(); err == nil && b != nil && k.head.Version < b.Epoch {
		err = errNoHead // this may be a copy of the store, which no other node reads
	}
	k.waitingRounds++
	if err != errNoHead {
		k.waitingRounds = 0
	}
	switch {
	case k.node.IsEnding():
	case errors.Is(err, ErrNotOwned):
		k.node.Broadcast(message.StoreChecked{})
	case err == nil && k.hasReached(k.head):
		k.savedVersion = k.head.Version
		k.node.Broadcast(message.StoreChecked{IsWritable: true, SavedVersion: k.head.Version, Damage: k.head.Damage})
	}
	if err != errNoHead || k.waitingRounds > quietRounds {
		k.report(err)
	}
	k.scheduleRound()
}

// report logs the result of a round, if it is news.
func (k *Keeper) report(err error) {
	now, isNew := k.node.Now.Mono, errors.Is(err, ErrNotOwned) && !errors.Is(k.failure, ErrNotOwned)
	k.failure = err
	switch {
	case err == nil && k.nextReport != 0:
		k.nextReport = 0
		k.node.Out.Logf(env.Info, "the object store %s works again", k.url())
	case err != nil && (isNew || now >= k.nextReport):
		k.nextReport = now + reportPeriod
		k.node.Out.Logf(env.Warn, "nothing is uploaded to %s, so the records of tiered topics stay on the disks: %v",
			k.url(), err)
	}
}

// Obstacle returns why topics should not begin to use the store, or "".
func (k *Keeper) Obstacle() string {
	if errors.Is(k.failure, ErrNotOwned) && k.failure != errNoHead {
		return k.failure.Error()
	}
	return ""
}

// topicIDs returns the ids of all topics, as in keys.
func (k *Keeper) topicIDs() map[string]bool {
	ids := map[string]bool{}
	for t := range k.node.Image.Topics() {
		ids[t.ID.String()] = true
	}
	return ids
}

// surveyPacks reports whether the store has a pack with a topic of this cluster. If not, unknown is the directory of
// another topic in a pack, or "".
func (k *Keeper) surveyPacks(t *env.Task) (hasOwn bool, unknown string, _ error) {
	s := tier.Scanner{Task: t, Requests: k.requests}
	packs, err := s.ListPacks()
	if err != nil {
		return false, "", err
	}
	for _, pack := range slices.Backward(packs) {
		entries, err := s.ReadPackHeader(pack.Name)
		if err != nil && !tier.IsDamage(err) {
			return false, "", err
		}
		for _, e := range entries {
			if k.node.Image.TopicByID(e.Partition.Topic) != nil {
				return true, "", nil
			}
			unknown = tier.TopicsDir + e.Partition.Topic.String() + "/"
		}
	}
	return false, unknown, nil
}

// checkUnowned returns an error unless this cluster may take a store without a head: a new one, or its own.
func (k *Keeper) checkUnowned(t *env.Task) error {
	listed, err := k.requests.Do(t, env.Store{Kind: env.ListPrefixes, Key: tier.TopicsDir})
	if err != nil {
		return err
	}
	hasOwnPack, unknown, err := k.surveyPacks(t)
	if err != nil {
		return err
	}
	ids, isEmpty := k.topicIDs(), !hasOwnPack
	for _, id := range listed.Names {
		dir := tier.TopicsDir + id + "/"
		names, _, err := k.requests.List(t, dir, "") // some stores list directories that have become empty
		if err != nil {
			return err
		}
		if len(names) > 0 && !ids[id] {
			unknown = dir
		}
		isEmpty = isEmpty && (len(names) == 0 || !ids[id])
	}
	if isEmpty && unknown != "" { // beside topics of this cluster it would be one that was deleted
		return fmt.Errorf("%w: it has the unknown topic %.100s. Use an empty prefix", ErrNotOwned, unknown)
	}
	if tiered := FirstTiered(k.node.Image); isEmpty && tiered != nil {
		return fmt.Errorf("%w: it lacks the records of topic %s. Correct the URL, or copy the objects there. If they "+
			"are lost, delete the records up to and including the offset latest-tiered with kafka-delete-records",
			ErrNotOwned, tiered.Name)
	}
	return k.checkConditions(t, k.requests)
}

// AddMetrics adds the state of the store.
func (k *Keeper) AddMetrics(out *machine.Scrape) {
	if !k.node.Config.HasStore() {
		return
	}
	out.Add(metrics.RemoteStoreUsable, metrics.One(k.failure == nil))
	deletions := &k.requests.Traffic[0].Delete // only this machine deletes, and it does not know all topics by name
	out.Add(metrics.RemoteDeleteRequests, deletions.Requests, "")
	out.Add(metrics.RemoteDeleteErrors, deletions.Errors, "")
	out.AddFloat(metrics.RemoteBackupLag, k.sampleLag().Seconds())
	if h := k.head; h != nil {
		out.Add(metrics.RemoteDamagedRanges, int64(len(h.Damage)))
	}
}
