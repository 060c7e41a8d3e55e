package wire

// Entity says what a string or UUID in a request names. Kafka's message schemas classify only some of
// them ("entityType"). A test fails for a field without an Entity, so that access control, quotas
// and tenants cannot miss one.
//
// Names inside of bytes have no Entity: JoinGroup and SyncGroup contain topics that way.
type Entity uint8

// Entities to which access can be granted.
const (
	unclassified Entity = iota
	TopicName
	TopicID
	TopicPattern // regular expression for topic names
	GroupID
	TransactionalID
	CoordinatorKey // group or transactional id; another field says which
	ConfigResource // topic, group, broker or client metrics resource; another field says which
	ACLResource    // topic, group, transactional id or other resource of an ACL; another field says which
)

// Entities without access control of their own: uncheckedReasons says why.
const (
	MemberID Entity = iota + 100
	ConfigEntry
	ClusterID
	NodeProperty
	Principal
	FeatureName
	QuotaEntity
	Filter
	ClientText
)

// entityNames describe the entities to which access can be granted. They are only looked up, never
// ranged over.
var entityNames = map[Entity]string{
	TopicName:       "topic name",
	TopicID:         "topic id",
	TopicPattern:    "pattern of topic names",
	GroupID:         "group",
	TransactionalID: "transactional id",
	CoordinatorKey:  "group or transactional id",
	ConfigResource:  "config resource",
	ACLResource:     "resource of an ACL",
}

// uncheckedReasons say why an entity needs no access control of its own. They are only looked up,
// never ranged over.
var uncheckedReasons = map[Entity]string{
	MemberID:     "a member exists only in the group that the request names",
	ConfigEntry:  "a config belongs to the resource that the request names",
	ClusterID:    "it is only compared with the cluster's own id",
	NodeProperty: "address, rack or log directory of a node: the whole request is for those who may act on the cluster",
	Principal: "a principal or host that an ACL or a credential is about: " +
		"the whole request is for those who may act on the cluster",
	FeatureName: "features belong to the cluster",
	QuotaEntity: "a user, client id or address with a quota, or its key: quotas belong to the cluster",
	Filter:      "a state or type that limits a list",
	ClientText:  "what a client says of itself: software, rack, protocol, reason, metadata",
}

func (e Entity) String() string {
	if name, ok := entityNames[e]; ok {
		return name
	}
	return "none: " + uncheckedReasons[e]
}

// HasAccessControl reports whether access can be granted to an entity.
func (e Entity) HasAccessControl() bool { return e > unclassified && e < MemberID }
