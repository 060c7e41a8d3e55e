package meta

import (
	"maps"
	"slices"

	"odradek/node/access/limit"
)

// Tenants can add topics and the configs of groups to the metadata. All else needs the permissions of an administrator.
// A topic, with its partitions and configs, is charged to the tenant that has last added to it, and so is a group.

// OwnerRecord charges a topic or the configs of a group to a principal (type 20001, not in Kafka). That ends when the
// topic is deleted, or the group has no configs. The record is ignored if that is so already.
type OwnerRecord struct {
	ResourceType int8
	ResourceName string
	Principal    string
}

const ownerType = 20001

func (*OwnerRecord) recordType() recordType { return recordType{ownerType, 0} }

func (r *OwnerRecord) fields(c *codec) {
	c.int8(&r.ResourceType)
	c.string(&r.ResourceName)
	c.string(&r.Principal)
	c.taggedFields()
}

// applyTo replays the record.
func (r *OwnerRecord) applyTo(im *Image) {
	if res := (resource{r.ResourceType, r.ResourceName}); im.exists(res) && r.Principal != limit.NoOwner {
		im.owners.move(res, im.resourceSize(res), r.Principal)
	}
}

// Owners has the principals to which the metadata are charged.
type Owners struct {
	byResource map[resource]string
	usage      limit.Usage
}

// Owners returns the owners of the metadata.
func (im *Image) Owners() *Owners { return &im.owners }

// Of returns the principal to which a topic or the configs of a group are charged, or limit.NoOwner.
func (o *Owners) Of(resourceType int8, name string) string {
	return o.byResource[resource{resourceType, name}]
}

// Usage returns the size of the metadata, by owner.
func (o *Owners) Usage() *limit.Usage { return &o.usage }

// charge counts the growth by a record that was applied to a resource, which may have ceased to exist.
func (o *Owners) charge(res resource, growth int, exists bool) {
	owner := o.byResource[res]
	o.usage.Add(owner, int64(growth))
	if owner != limit.NoOwner && !exists {
		o.usage.Add(owner, -ownerSize(res, owner))
		delete(o.byResource, res)
	}
}

// move gives a resource of a size to another owner.
func (o *Owners) move(res resource, size int64, to string) {
	from := o.byResource[res]
	o.usage.Add(from, -size-ownerSize(res, from))
	o.byResource[res] = to
	o.usage.Add(to, size+ownerSize(res, to))
}

func (o *Owners) records(yield func(Record) bool) bool {
	for _, res := range slices.SortedFunc(maps.Keys(o.byResource), resource.compare) {
		if !yield(&OwnerRecord{res.kind, res.name, o.byResource[res]}) {
			return false
		}
	}
	return true
}

// resourceOf returns the topic or group to whose size a record belongs, or the zero value.
func (im *Image) resourceOf(r Record) resource {
	var topic *Topic
	switch r := r.(type) {
	case *ConfigRecord:
		if r.ResourceType == ResourceTopic || r.ResourceType == ResourceGroup {
			return resource{r.ResourceType, r.ResourceName}
		}
	case *TopicRecord:
		return resource{ResourceTopic, r.Name}
	case *RemoveTopicRecord:
		topic = im.topics[r.TopicID]
	case *PartitionRecord:
		topic = im.topics[r.TopicID]
	case *PartitionChangeRecord:
		topic = im.topics[r.TopicID]
	case *RemoteLogRecord:
		topic = im.topics[r.TopicID]
	}
	if topic == nil {
		return resource{}
	}
	return resource{ResourceTopic, topic.Name}
}

// exists reports whether a resource can have an owner.
func (im *Image) exists(res resource) bool {
	if res.kind == ResourceTopic {
		return im.byName[res.name] != nil
	}
	return res.kind == ResourceGroup && len(im.configs[res]) > 0
}

// resourceSize returns the size of a topic or of the configs of a group, without its OwnerRecord.
func (im *Image) resourceSize(res resource) int64 {
	if res.kind == ResourceTopic {
		return int64(im.topicSize(im.byName[res.name]))
	}
	return int64(im.configs[res].size(res.name))
}

func ownerSize(res resource, owner string) int64 {
	if owner == limit.NoOwner {
		return 0
	}
	return int64(recordBytes + len(res.name) + len(owner))
}

// Charge returns the records of a client's decision, followed by those that make the client the owner of what it adds
// to. It refuses them if they would enlarge the metadata beyond the client's part.
func (c *Controller) Charge(client limit.Client, records []Record) ([]Record, *limit.Refusal) {
	im := c.image
	if refusal := c.checkDeleteDelays(client, records); refusal != nil {
		return records, refusal
	}
	var growth, moved int64
	for _, r := range records {
		if x, ok := r.(*ConfigRecord); ok && x.ResourceType == ResourceBroker && x.Name == limit.Metadata.String() {
			continue // the limit can be raised also if it is exceeded
		}
		growth += int64(im.growth(r))
	}
	for _, res := range im.extendedResources(client, records) {
		if old := im.owners.byResource[res]; old != client.Principal {
			moved += im.resourceSize(res) + ownerSize(res, old)
			growth += ownerSize(res, client.Principal) - ownerSize(res, old)
		}
		// also for the same owner: a group may be without configs between two of the records
		records = append(records, &OwnerRecord{res.kind, res.name, client.Principal})
	}
	rule := limit.NewRule(limit.Metadata, c.settings.effective())
	return records, rule.Check(&im.owners.usage, client, growth, moved)
}

// extendedResources returns the resources to which the records of a tenant add.
func (im *Image) extendedResources(client limit.Client, records []Record) (all []resource) {
	if !client.IsTenant {
		return nil
	}
	isListed := map[resource]bool{{}: true}
	for _, r := range records {
		extends := false
		switch r := r.(type) {
		case *TopicRecord, *PartitionRecord:
			extends = true
		case *ConfigRecord:
			extends = im.configGrowth(r) > 0
		}
		if res := im.resourceOf(r); extends && !isListed[res] {
			isListed[res] = true
			all = append(all, res)
		}
	}
	return all
}
