package meta

// minInsyncReplicas has special rules while eligible leader replicas are enabled (KIP-966),
// because the ELR depends on its value.
const minInsyncReplicas = "min.insync.replicas"

// elrEnabled reports whether eligible leader replicas (KIP-966) are enabled.
func (im *Image) elrEnabled() bool { return im.FeatureLevel(elrFeature) > 0 }

// clearELRRecords returns the records that must follow changes of configs. If
// min.insync.replicas changes, the ELR is cleared, as in Kafka. Unlike Kafka, the controller
// restores the ELR of partitions whose ISR is still too small to commit records: their eligible
// replicas have missed none. Otherwise such a partition would lose its last eligible replica
// while that is offline.
func (c *configChanger) clearELRRecords(records []Record) (more []Record) {
	if !c.image.elrEnabled() {
		return nil
	}
	for _, r := range records {
		cfg, ok := r.(*ConfigRecord)
		if !ok || cfg.Name != minInsyncReplicas {
			continue
		}
		clear := &ClearELRRecord{}
		if cfg.ResourceType == ResourceTopic {
			clear.TopicName = cfg.ResourceName
		}
		more = append(more, clear)
	}
	if more == nil {
		return nil
	}
	return append(more, c.restoreELRRecords(records, more)...)
}

// restoreELRRecords returns records that write the ELR again where it stays valid after the
// configs in records.
func (c *configChanger) restoreELRRecords(records, cleared []Record) (kept []Record) {
	after := c.configsAfter(records)
	broker := c.settings.static.WithDynamic(after(resource{ResourceBroker, ""}).Map(),
		after(c.settings.ownResource()).Map())
	clearedTopics := map[string]bool{}
	for _, r := range cleared {
		clearedTopics[r.(*ClearELRRecord).TopicName] = true
	}
	for t := range c.image.Topics() {
		if !clearedTopics[""] && !clearedTopics[t.Name] {
			continue
		}
		for i := range t.Partitions {
			p := &t.Partitions[i]
			elr := difference(p.ELR, p.ISR)
			if len(elr) == 0 {
				continue
			}
			minISR := broker.Topic(after(resource{ResourceTopic, t.Name}).Map()).MinInsyncReplicas
			if len(p.ISR) < min(minISR, len(p.Replicas)) {
				kept = append(kept, &PartitionChangeRecord{
					PartitionID: p.Index, TopicID: t.ID, Leader: LeaderUnchanged, LeaderRecoveryState: -1,
					ELR: elr, LastKnownELR: p.LastKnownELR,
				})
			}
		}
	}
	return kept
}

// configsAfter returns a function that looks up the configs of a resource as they are after
// the records.
func (c *configChanger) configsAfter(records []Record) func(resource) ConfigSet {
	next := map[resource]ConfigSet{}
	get := func(res resource) ConfigSet {
		if set, ok := next[res]; ok {
			return set
		}
		return c.image.configs[res]
	}
	for _, r := range records {
		if cfg, ok := r.(*ConfigRecord); ok {
			res := resource{cfg.ResourceType, cfg.ResourceName}
			next[res] = get(res).with(cfg.Name, cfg.Value)
		}
	}
	return get
}
