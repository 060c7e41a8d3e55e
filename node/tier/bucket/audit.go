package bucket

import (
	"cmp"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/tier"
)

const (
	// auditPeriod is the longest time between two audits.
	auditPeriod = time.Hour
	// recheckPeriod replaces it while there is damage, which the leaders may have repaired.
	recheckPeriod = 5 * time.Minute
	// An audit reads about so many bytes, or so many segments, to verify their checksums.
	auditBytes, auditSegments = 1 << 30, 256
	// maxDamage is how many damaged ranges the head lists.
	maxDamage = 100
)

// auditor is the only one that deletes objects, and it verifies the others. It belongs to one epoch of the active
// controller. An audit lists all objects once, and sends one request at a time:
//
//	delete the checkpoints that the head lacks -> for each partition: verify it, and delete what no root needs
//	  -> delete the packs that no root needs
type auditor struct {
	node     *local.Node
	scope    *machine.Scope
	requests tier.Requests

	isRunning bool
	oldest    string        // key of the oldest checkpoint at the last audit
	next      time.Duration // when an audit is due even if that has not changed

	damage []meta.RemoteDamage // of the last audit
	broken map[string]bool     // keys of checkpoints that are missing or damaged
}

// startIfDue starts an audit of a head that this cluster has written. Rounds go on meanwhile.
func (a *auditor) startIfDue(head *Head) {
	oldest, isPeriodic := head.All()[0].Key, a.node.Now.Mono >= a.next
	if a.isRunning || (oldest == a.oldest && !isPeriodic) {
		return
	}
	a.isRunning = true
	a.scope.Start(func(t *env.Task) error { return a.audit(t, head, isPeriodic) }, func(err error) {
		a.isRunning = false
		if err != nil {
			a.node.Out.LogLimited(env.Warn, "the object store is not verified yet, and keeps unused objects: %v", err)
			return
		}
		a.oldest = oldest
		period := auditPeriod
		if len(a.damage) > 0 {
			period = recheckPeriod
		}
		if next := a.node.Now.Mono + cmp.Or(a.node.Out.Knobs.AuditPeriod, period); isPeriodic || next < a.next {
			a.next = next
		}
	})
}

func (a *auditor) audit(t *env.Task, head *Head, isPeriodic bool) error {
	if err := a.deleteCheckpoints(t, head); err != nil {
		return err
	}
	images := map[string]*meta.Image{}
	toRead := append(head.roots(), head.Checkpoint)
	if isPeriodic && len(head.Earlier) > 0 {
		toRead = append(toRead, head.Earlier[a.node.Rand.IntN(len(head.Earlier))])
	}
	for _, c := range toRead {
		if images[c.Key] != nil {
			continue
		}
		image, err := c.Read(t, a.requests)
		if err != nil {
			a.noteFailure(c, err)
			return err
		}
		images[c.Key] = image
	}
	v := &Verifier{Scanner: tier.Scanner{Task: t, Requests: a.requests}, Image: images[head.Key]}
	v.ReadsContent = a.sample(v.Image, isPeriodic)
	packs, err := v.listPacks()
	if err != nil {
		return err
	}
	err = v.EachPartition(tier.TopicsDir, func(p meta.PartitionKey, objects []tier.Listed) error {
		if err := v.verifyPartition(p, objects); err != nil {
			return err
		}
		return deleteUnused(v.Scanner, p, objects, head.roots(), images)
	})
	if err != nil {
		return err
	}
	damage, err := v.finish(nil)
	if err != nil {
		return err
	}
	a.report(damage, v.Image)
	return deletePacks(v.Scanner, packs, head.roots(), images)
}

// noteFailure lets the next round drop a checkpoint that cannot be read.
func (a *auditor) noteFailure(c Checkpoint, err error) {
	if tier.IsDamage(err) && !a.broken[c.Key] {
		a.broken[c.Key] = true
		a.node.Out.Logf(env.Error, "the checkpoint of %s in the object store is lost: %v. A restore cannot use it. "+
			"The newest one is written again", FormatTime(c.Time), err)
	}
}

// sample returns which segments are read in this audit. The choice moves on with the clock, so that each segment gets
// its turn, also across restarts. A segment that was found damaged is read each time.
func (a *auditor) sample(image *meta.Image, isPeriodic bool) func(meta.PartitionKey, *meta.RemoteObject) bool {
	bytes, segments := int64(0), int64(0)
	for t := range image.Topics() {
		for i := range t.Partitions {
			list := &t.RemoteLog(t.Partitions[i].Index).List
			bytes, segments = bytes+list.Bytes, segments+list.Segments
		}
	}
	turns := 1 + max(bytes/auditBytes, segments/auditSegments)
	turn := a.node.Now.Wall / auditPeriod.Milliseconds() % turns
	return func(p meta.PartitionKey, o *meta.RemoteObject) bool {
		offsets := meta.RemoteDamage{Partition: p, From: o.Base, To: o.End}
		return (isPeriodic && o.Nonce%turns == turn) || slices.ContainsFunc(a.damage, offsets.Overlaps)
	}
}

// report keeps the damage for the next head, and logs what is new.
func (a *auditor) report(damage []meta.RemoteDamage, image *meta.Image) {
	damage = damage[:min(len(damage), maxDamage)]
	for _, d := range damage {
		if !slices.ContainsFunc(a.damage, d.Overlaps) {
			a.node.Out.LogLimited(env.Error, "%s-%d: the object store lacks the records %d to %d: %s. "+
				"The leader uploads those again that it has. For the others see docs/operate/backup.md",
				image.TopicByID(d.Partition.Topic).Name, d.Partition.Index, d.From, d.To-1, d.Cause)
		}
	}
	a.damage = damage
}

// deleteCheckpoints deletes the checkpoints that a head lacks, and older copies of it. Those with its version may be of
// a head that is being written.
func (a *auditor) deleteCheckpoints(t *env.Task, head *Head) error {
	kept := map[string]bool{}
	for _, c := range head.All() {
		kept[c.Key] = true
	}
	for _, dir := range []string{copiesDir, checkpointsDir} {
		err := tier.Retry(func() error {
			names, err := a.requests.ListAll(t, dir)
			var unused []string
			for _, name := range names {
				if n, isOurs := tier.ParseName(name); isOurs && n.Version < head.Version && !kept[dir+name] {
					unused = append(unused, dir+name)
				}
			}
			return cmp.Or(err, a.requests.Delete(t, unused))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// firstKeptVersion returns the version from which on objects of a partition may be named by a later checkpoint than the
// oldest one. If that lacks the topic, it was deleted before, or all its objects are newer.
func firstKeptVersion(p meta.PartitionKey, oldest Checkpoint, images map[string]*meta.Image) int64 {
	if t := images[oldest.Key].TopicByID(p.Topic); t != nil {
		return t.RemoteLog(p.Index).Version
	}
	return oldest.Version + 1
}

// deleteUnused deletes the objects of a partition that are older than its log in the oldest checkpoint, and that no
// root names.
func deleteUnused(
	s tier.Scanner, p meta.PartitionKey, objects []tier.Listed, roots []Checkpoint, images map[string]*meta.Image,
) error {
	keptFrom := firstKeptVersion(p, roots[0], images)
	objects = slices.DeleteFunc(objects, func(o tier.Listed) bool { return o.Version >= keptFrom })
	used := map[int64]bool{} // by nonce
	for _, root := range roots {
		t := images[root.Key].TopicByID(p.Topic)
		if t == nil || len(objects) == 0 {
			continue
		}
		err := s.Walk(p, t.RemoteLog(p.Index).Roots(), func(page *meta.RemoteObject, damage error) error {
			used[page.Nonce] = true
			if damage != nil { // it may be put back, and list any object with its offsets
				mayBeListed := func(o tier.Listed) bool { return page.Base <= o.Base && o.Base < page.End }
				objects = slices.DeleteFunc(objects, mayBeListed)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	var unused []string
	for _, o := range objects {
		if !used[o.Nonce] {
			unused = append(unused, o.Key(p))
		}
	}
	return tier.Retry(func() error { return s.Requests.Delete(s.Task, unused) })
}
