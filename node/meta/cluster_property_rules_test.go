package meta

import "slices"

// permission is what only some steps may do.
type permission struct {
	unclean     bool // elect a leader that lacks committed records
	storageLoss bool // remove replicas from ISR and ELR because their storage is lost
}

// checkRules checks the image after a step that wrote records.
func (m *clusterModel) checkRules(was map[PartitionKey]Partition, records []Record, allowed permission) {
	again := NewImage()
	for _, r := range allRecords(m.image) {
		replay(m.t, again, r)
	}
	if !slices.Equal(encodeImage(m.image), encodeImage(again)) {
		m.t.Fatal("the snapshot is another image")
	}
	for t := range m.image.Topics() {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			old, ok := was[PartitionKey{t.ID, p.Index}]
			m.checkMembers(t, p)
			if !ok {
				continue
			}
			m.checkEpochs(t, &old, p, records)
			m.checkLeader(t, &old, p, allowed)
			m.checkEligibleCount(t, &old, p, allowed)
			m.checkCompleteReplicas(t, p)
		}
	}
}

// checkEpochs checks that each change increases the partition epoch, and each leader in a
// record the leader epoch.
func (m *clusterModel) checkEpochs(t *Topic, old, p *Partition, records []Record) {
	parts, leaders := old.PartitionEpoch, old.LeaderEpoch
	for _, r := range records {
		switch r := r.(type) {
		case *PartitionChangeRecord:
			if r.TopicID != t.ID || r.PartitionID != p.Index {
				continue
			}
			parts++
			if r.Leader != LeaderUnchanged {
				leaders++
			}
		case *ClearELRRecord:
			if (r.TopicName == "" || r.TopicName == t.Name) && len(old.ELR)+len(old.LastKnownELR) > 0 {
				parts++
			}
		}
	}
	if p.PartitionEpoch != parts || p.LeaderEpoch != leaders ||
		(p.Leader != old.Leader && p.LeaderEpoch == old.LeaderEpoch) {
		m.t.Fatalf("%s: epochs of %+v after %+v", t.Name, p, old)
	}
}

func (m *clusterModel) checkMembers(t *Topic, p *Partition) {
	all := slices.Concat(p.ISR, p.ELR)
	if len(toSet(all)) != len(all) || len(difference(all, p.Replicas)) > 0 ||
		len(toSet(p.Replicas)) != len(p.Replicas) {
		m.t.Fatalf("%s: ISR, ELR or replicas overlap: %+v", t.Name, p)
	}
	d := m.c.draft()
	for _, id := range p.ISR {
		if !d.isAvailable(stateOf(p), id) {
			m.t.Fatalf("%s: broker %d, which is not in service, is in the ISR of %+v", t.Name, id, p)
		}
	}
	for _, id := range all {
		if p.Leader == NoLeader && d.isAvailable(stateOf(p), id) {
			m.t.Fatalf("%s: broker %d could lead %+v", t.Name, id, p)
		}
	}
}

// checkLeader checks that a leader without all committed records is elected only where that
// is allowed.
func (m *clusterModel) checkLeader(t *Topic, old, p *Partition, permitted permission) {
	if p.Leader == NoLeader {
		return
	}
	if !slices.Contains(p.ISR, p.Leader) {
		m.t.Fatalf("%s: %+v is led from outside its ISR", t.Name, p)
	}
	key := PartitionKey{t.ID, p.Index}
	clean := m.completeReplicas[key][p.Leader] &&
		(p.LeaderRecoveryState == recovered || slices.Contains(slices.Concat(old.ISR, old.ELR), p.Leader))
	if p.LeaderEpoch == old.LeaderEpoch || clean {
		return
	}
	allowed := permitted.unclean ||
		m.c.settings.effective().Topic(m.image.Configs(ResourceTopic, t.Name).Map()).UncleanElection
	if !allowed || p.LeaderRecoveryState != recovering || len(p.ISR) != 1 || len(p.ELR) > 0 {
		m.t.Fatalf("%s: %+v was elected after %+v, holders %v", t.Name, p, old, m.completeReplicas[key])
	}
	// what it has counts as committed from now on
	m.completeReplicas[key], m.uncleanEpochs[key] = toSet(p.ISR), p.LeaderEpoch
}

// checkEligibleCount checks that ISR and ELR do not become smaller than the number of
// replicas that is needed to commit.
func (m *clusterModel) checkEligibleCount(t *Topic, old, p *Partition, allowed permission) {
	minISR := m.c.draft().minISR(t, p.Replicas)
	if allowed.storageLoss || !slices.Equal(old.Replicas, p.Replicas) || p.LeaderRecoveryState == recovering {
		return
	}
	if len(p.ISR)+len(p.ELR) < min(minISR, len(old.ISR)+len(old.ELR)) {
		m.t.Fatalf("%s: too few are left of %+v in %+v", t.Name, old, p)
	}
}

// checkCompleteReplicas checks that all members of ISR and ELR have all committed records.
func (m *clusterModel) checkCompleteReplicas(t *Topic, p *Partition) {
	for _, id := range slices.Concat(p.ISR, p.ELR) {
		dir, _ := p.DirOf(id)
		b := m.image.Broker(id)
		if b != nil && slices.Contains(b.MissingDirs, dir) && !slices.Contains(p.ISR, id) {
			continue // its disk may only be unmounted: it stays in the ELR, and is not elected
		}
		if !m.completeReplicas[PartitionKey{t.ID, p.Index}][id] {
			m.t.Fatalf("%s: broker %d lacks committed records in %+v", t.Name, id, p)
		}
	}
}
