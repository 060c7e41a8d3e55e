package meta

import (
	"fmt"
	"slices"

	"odradek/node/access/limit"
	"odradek/node/wire"
)

const deleteDelayKey = "file.delete.delay.ms"

// checkDeleteDelays refuses records with which a tenant would keep the files of a topic for longer than the brokers do
// by default, if its prefix has a limit for bytes. The files of a deleted topic do not count for that limit.
func (c *Controller) checkDeleteDelays(client limit.Client, records []Record) *limit.Refusal {
	if !client.IsTenant {
		return nil
	}
	for _, r := range records {
		x, ok := r.(*ConfigRecord)
		if !ok || x.ResourceType != ResourceTopic || x.Name != deleteDelayKey || x.Value == nil {
			continue
		}
		limits := c.image.PrefixLimits().Of(x.ResourceName)
		at := slices.IndexFunc(limits, func(l PrefixLimit) bool { return l.StoredBytes > 0 })
		if old, _ := c.image.Configs(ResourceTopic, x.ResourceName).Get(x.Name); at < 0 || old == *x.Value {
			continue
		}
		settings := c.settings.effective()
		longest := settings.Topic(nil).FileDeleteDelayMs
		if settings.Topic(map[string]string{x.Name: *x.Value}).FileDeleteDelayMs > longest {
			return &limit.Refusal{Limit: wire.MaxStoredBytes, Message: fmt.Sprintf(
				"the topics that begin with %q have the limit %s, so only an administrator can set %s above "+
					"log.segment.delete.delay.ms (%d)", limits[at].Prefix, wire.MaxStoredBytes, x.Name, longest)}
		}
	}
	return nil
}
