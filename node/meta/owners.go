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

// Owner returns the principal to which a topic or the configs of a group are charged, or limit.NoOwner.
func (im *Image) Owner(resourceType int8, name string) string {
	return im.owners[resource{resourceType, name}]
}

// Usage returns the size of the metadata, by owner.
func (im *Image) Usage() *limit.Usage { return &im.usage }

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

// resourceSize returns the size of a topic or of the configs of a group, with its OwnerRecord.
func (im *Image) resourceSize(res resource) int64 {
	size := im.configsSize(res)
	if res.kind == ResourceTopic {
		size = im.topicSize(im.byName[res.name])
	}
	return int64(size) + ownerSize(res, im.owners[res])
}

func ownerSize(res resource, owner string) int64 {
	if owner == limit.NoOwner {
		return 0
	}
	return int64(recordBytes + len(res.name) + len(owner))
}

// charge counts the growth by a record that was applied to a resource.
func (im *Image) charge(res resource, growth int) {
	owner := im.owners[res]
	im.usage.Add(owner, int64(growth))
	if owner != limit.NoOwner && !im.exists(res) {
		im.usage.Add(owner, -ownerSize(res, owner))
		delete(im.owners, res)
	}
}

// setOwner moves a resource to another owner.
func (im *Image) setOwner(r *OwnerRecord) {
	res := resource{r.ResourceType, r.ResourceName}
	if !im.exists(res) || r.Principal == limit.NoOwner {
		return
	}
	im.usage.Add(im.owners[res], -im.resourceSize(res))
	im.owners[res] = r.Principal
	im.usage.Add(r.Principal, im.resourceSize(res))
}

func (im *Image) ownerRecords(yield func(Record) bool) bool {
	for _, res := range slices.SortedFunc(maps.Keys(im.owners), resource.compare) {
		if !yield(&OwnerRecord{res.kind, res.name, im.owners[res]}) {
			return false
		}
	}
	return true
}

// Charge returns the records of a client's decision, followed by those that make the client the owner of what it adds
// to. It refuses them if they would enlarge the metadata beyond the client's part.
func (c *Controller) Charge(client limit.Client, records []Record) ([]Record, *limit.Refusal) {
	im := c.image
	var growth, moved int64
	for _, r := range records {
		growth += int64(im.growth(r))
	}
	for _, res := range im.extendedResources(client, records) {
		if old := im.owners[res]; old != client.Principal {
			moved += im.resourceSize(res)
			growth += ownerSize(res, client.Principal) - ownerSize(res, old)
		}
		// also for the same owner: a group may be without configs between two of the records
		records = append(records, &OwnerRecord{res.kind, res.name, client.Principal})
	}
	rule := limit.NewRule(limit.Metadata, c.settings.effective())
	return records, rule.Check(&im.usage, client, growth, moved)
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
