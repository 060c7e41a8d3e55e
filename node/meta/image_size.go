package meta

import (
	"odradek/node/access"
	"odradek/node/access/quota"
	"odradek/node/env"
)

// The size of the metadata is limited (odradek.limit.metadata.bytes, at most 64 MiB), because a snapshot has to fit in
// one message of the quorum (68 MiB). Otherwise the log could not be shortened, and no node could join.

// Estimates for a snapshot, in bytes. They are above the usual sizes.
const (
	recordBytes    = 48 // a record without its strings
	partitionBytes = 64 // a partition without its replicas
	replicaBytes   = 32 // its directory, and its id in up to four lists
)

// growth returns by how many bytes a record changes the size of a snapshot. Only what clients can add counts.
func (im *Image) growth(r Record) int {
	switch r := r.(type) {
	case *TopicRecord:
		return recordBytes + len(r.Name)
	case *RemoveTopicRecord:
		return -im.topicSize(im.topics[r.TopicID])
	case *PartitionRecord:
		return partitionSize(r.Replicas) - im.Partition(PartitionKey{r.TopicID, r.PartitionID}).size()
	case *PartitionChangeRecord:
		if r.Replicas != nil {
			return partitionSize(r.Replicas) - im.Partition(PartitionKey{r.TopicID, r.PartitionID}).size()
		}
	case *RemoteLogRecord:
		if t := im.topics[r.TopicID]; t != nil && t.remoteLogs[r.PartitionID] == nil {
			return remoteLogBytes
		}
	case *ConfigRecord:
		return im.configGrowth(r)
	}
	return im.accessGrowth(r)
}

func partitionSize(replicas []int32) int { return partitionBytes + replicaBytes*len(replicas) }

// size returns the size of a partition, or 0 for nil.
func (p *Partition) size() int {
	if p == nil {
		return 0
	}
	return partitionSize(p.Replicas)
}

// topicSize returns the size of a topic with its partitions and configs. t may be nil.
func (im *Image) topicSize(t *Topic) int {
	if t == nil {
		return 0
	}
	size := recordBytes + len(t.Name) + remoteLogBytes*len(t.remoteLogs)
	for i := range t.Partitions {
		size += partitionSize(t.Partitions[i].Replicas)
	}
	return size + im.Configs(ResourceTopic, t.Name).size(t.Name)
}

// size returns the size of the configs of a resource with a name.
func (s ConfigSet) size(resource string) (size int) {
	for _, c := range s {
		size += configSize(resource, c.Name, c.Value)
	}
	return size
}

func configSize(resource, name, value string) int {
	return recordBytes + len(resource) + len(name) + len(value)
}

func (im *Image) configGrowth(r *ConfigRecord) (growth int) {
	if old, exists := im.Configs(r.ResourceType, r.ResourceName).Get(r.Name); exists {
		growth -= configSize(r.ResourceName, r.Name, old)
	}
	if r.Value != nil {
		growth += configSize(r.ResourceName, r.Name, *r.Value)
	}
	return growth
}

// accessGrowth is growth for ACLs, quotas, limits and credentials.
func (im *Image) accessGrowth(r Record) int {
	switch r := r.(type) {
	case *AccessControlEntryRecord:
		return aclSize(r.ACL)
	case *RemoveAccessControlEntryRecord:
		if e := im.acls.Get(r.ID); e != nil {
			return -aclSize(e.ACL)
		}
	case *ClientQuotaRecord:
		return im.quotaGrowth(r)
	case *PrefixLimit:
		return r.size() - im.PrefixLimits().Get(r.Prefix).size()
	case *CredentialRecord:
		return credentialSize(r.Credential) - im.storedCredentialSize(r.User, r.Mechanism)
	case *RemoveCredentialRecord:
		return -im.storedCredentialSize(r.User, r.Mechanism)
	}
	return 0
}

func aclSize(a access.ACL) int { return recordBytes + len(a.Name) + len(a.Principal) + len(a.Host) }

func (im *Image) quotaGrowth(r *ClientQuotaRecord) (growth int) {
	e, err := quota.NewEntity(r.Entity)
	kind, isKnown := quota.ParseKind(r.Key)
	if err != nil || !isKnown {
		return 0
	}
	size := recordBytes + len(r.Key) + len(e.User.Value) + len(e.ClientID.Value) + len(e.IP.Value)
	if im.quotas.Rates(e)[kind] > 0 {
		growth -= size
	}
	if !r.Remove && r.Value > 0 {
		growth += size
	}
	return growth
}

func credentialSize(c env.Credential) int {
	return recordBytes + len(c.User) + len(c.Salt) + len(c.StoredKey) + len(c.ServerKey)
}

// storedCredentialSize returns the size of a credential, or 0 if it does not exist.
func (im *Image) storedCredentialSize(user string, mechanism int8) int {
	for _, c := range im.credentials[user] {
		if c.Mechanism == mechanism {
			return credentialSize(c)
		}
	}
	return 0
}
