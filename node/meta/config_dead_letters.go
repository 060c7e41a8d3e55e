package meta

// Brokers write the dead letters of a share group on behalf of the client that has named their topic. The controller
// stores that client among the configs of the group, so that its permission can be checked at each write. Clients can
// neither see nor change this entry.

import (
	"slices"
	"strings"

	"odradek/node/wire"
)

const (
	deadLetterTopicConfig  = "errors.deadletterqueue.topic.name"
	deadLetterWriterConfig = "odradek.dead.letter.writer" // host and principal, with a space between them
)

// DeadLetterWriter returns the client that has named the dead-letter topic of a group, or nil if no ACLs applied then.
func (s ConfigSet) DeadLetterWriter() *wire.Sender {
	value, _ := s.Get(deadLetterWriterConfig)
	host, principal, isSet := strings.Cut(value, " ")
	if !isSet {
		return nil
	}
	return &wire.Sender{Principal: principal, Host: host}
}

// IsHidden reports whether the record has an entry of the controller, and not a config that a client has set.
func (r *ConfigRecord) IsHidden() bool {
	return r.ResourceType == ResourceGroup && r.Name == deadLetterWriterConfig
}

// SetConfigClient sets the client of the next changes of configs; nil: no ACLs apply.
func (c *Controller) SetConfigClient(from *wire.Sender) { c.configs.client = from }

// visibleConfigs returns the configs of a resource that clients can change.
func (c *configChanger) visibleConfigs(r resource) ConfigSet {
	all := c.image.Configs(r.kind, r.name)
	if r.kind == ResourceGroup {
		return all.with(deadLetterWriterConfig, nil)
	}
	return all
}

// writerRecords returns the record for a changed writer. A client also takes over if it sets the same name again.
func (c *configChanger) writerRecords(a *configAlteration, next ConfigSet) []Record {
	namesTopic := func(o configOp) bool { return o.Name == deadLetterTopicConfig }
	if a.resource.kind != ResourceGroup || !slices.ContainsFunc(a.ops, namesTopic) {
		return nil
	}
	var writer *string
	if topic, _ := next.Get(deadLetterTopicConfig); topic != "" && c.client != nil {
		writer = new(c.client.Host + " " + c.client.Principal)
	}
	old, ok := c.image.Configs(ResourceGroup, a.resource.name).Get(deadLetterWriterConfig)
	if sameValue(old, ok, writer) {
		return nil
	}
	return []Record{&ConfigRecord{ResourceGroup, a.resource.name, deadLetterWriterConfig, writer}}
}
