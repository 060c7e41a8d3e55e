package controller

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/meta"
)

// maxConfigWarnings limits the warnings for one batch of records. Brokers accept configs of any name.
const maxConfigWarnings = 100

// warnOfIgnoredConfigs logs the dynamic configs in records that have no effect on this node. A key is logged
// once for each call, with the first resource that has it.
func warnOfIgnoredConfigs(node *local.Node, records []meta.Record) {
	logged := map[string]bool{}
	for _, r := range records {
		set, ok := r.(*meta.ConfigRecord)
		if !ok || set.Value == nil || set.IsHidden() || isOfOtherBroker(set, node.ID()) {
			continue
		}
		text := node.Config.IgnoredDynamic(kmsg.ConfigResourceType(set.ResourceType), set.Name)
		if text != "" && !logged[text] && len(logged) < maxConfigWarnings {
			logged[text] = true
			node.Out.Logf(env.Warn, "%s: the config %s", set.Resource(), text)
		}
	}
}

func isOfOtherBroker(r *meta.ConfigRecord, id int32) bool {
	isOwn := r.ResourceName == "" || r.ResourceName == strconv.Itoa(int(id))
	return r.ResourceType == meta.ResourceBroker && !isOwn
}
