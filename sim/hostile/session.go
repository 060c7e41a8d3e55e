package hostile

import (
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/wire"
)

// session has the values that make a request valid. A key is the name of a field in kmsg, or "API.Field" for
// one API only. A value is an int64, a string, []byte, [16]byte, true, or a shape. A field without a key keeps
// its default.
type session map[string]any

// shape is the value of a list or of an optional field.
type shape int

const (
	absent shape = iota // null if the field can be null
	empty
	present // as for a field without a key
)

// synonyms are fields that have the value of another one.
var synonyms = map[string]string{
	"Groups": "Group", "CoordinatorKey": "Group", "CoordinatorKeys": "Group", "MemberEpoch": "Generation",
	"TopicNames": "Topic", "SubscribedTopicNames": "Topic", "Partitions": "Partition", "RackID": "Rack",
	"TransactionID": "TransactionalID", "TransactionalIDs": "TransactionalID", "ProducerIDFilters": "ProducerID",
	"GroupID": "Group", "GroupIDs": "Group",
	"JoinGroup.Name": "Protocol", "ConfigNames": "Name", "ResourceName": "Topic",
	"Replicas": "BrokerID", "NewISR": "BrokerID", "VoterID": "BrokerID", "NodeID": "BrokerID",
}

// commonValues are the values that all sessions begin with.
var commonValues = session{
	"ClientID": "hostile", "ClientSoftwareName": "hostile", "ClientSoftwareVersion": "1", "Rack": "rack",
	"TimeoutMillis": int64(1000), "SessionTimeoutMillis": int64(10_000), "RebalanceTimeoutMillis": int64(100),
	"TransactionTimeoutMillis": int64(10_000), "MaxWaitMillis": int64(5), "MinBytes": int64(1),
	"MaxBytes": int64(1 << 20), "PartitionMaxBytes": int64(1 << 20), "ResponsePartitionLimit": int64(100),
	"NumPartitions": int64(2), "ReplicationFactor": int64(-1), "Count": int64(3), "BrokerID": int64(1),
	"Acks": int64(-1), "Offset": int64(1), "Timestamp": int64(recordTime), "ReplicaID": int64(-1),
	"SessionID": int64(0), "SessionEpoch": int64(0), "ProducerID": int64(-1), "ProducerEpoch": int64(-1),
	"MemberID": "", "Generation": int64(-1), "ProtocolType": "consumer", "Protocol": "range", "Reason": "reason",
	"Metadata": "metadata", "StatesFilter": "Stable", "TypesFilter": "classic", "StateFilters": "Ongoing",
	"TransactionalIDPattern": ".*", "ResourceType": int64(kmsg.ConfigResourceTypeTopic), "ResourceTypes": int64(2),
	"ResourcePatternType": int64(kmsg.ACLResourcePatternTypeLiteral), "Operation": int64(kmsg.ACLOperationAll),
	"PermissionType": int64(kmsg.ACLPermissionTypeAllow), "Principal": "User:own", "Host": "*",
	"Type": "user", "EntityType": "user", "Match": "own", "Key": "producer_byte_rate", "Mechanism": int64(1),
	"Iterations": int64(4096), "Salt": []byte("salt"), "SaltedPassword": make([]byte, 32),
	"Feature": "group.version", "MaxVersionLevel": int64(1), "UpgradeType": int64(1), "Port": int64(1),
	"AlterClientQuotas.Value": int64(1 << 20), "Forwarded.Principal": "User:" + Admin,

	"InstanceID": absent, "SubscribedTopicRegex": absent, "ServerAssignor": absent, "Cursor": absent,
	"ReplicaAssignment": absent, "Assignment": absent, "ForgottenTopics": absent, "Deletions": absent,
	"DeleteTopics.TopicID": absent, "Metadata.TopicID": absent, "ConsumerGroupHeartbeat.Topics": empty,
	"DescribeConfigs.ConfigNames": absent, "CreateTopics.Configs": absent,
}

// newSession returns the values for resources with a name.
func newSession(rng *rand.Rand, name string) session {
	s := commonValues.with(nil)
	s["Topic"], s["Group"], s["TransactionalID"], s["Partition"] = name, name, name, rng.Int64N(2)
	s["Name"], s["Value"] = drawTopicConfig(rng)
	s["DescribeConfigs.ResourceType"] = int64(pick(rng, []kmsg.ConfigResourceType{
		kmsg.ConfigResourceTypeTopic, kmsg.ConfigResourceTypeGroupConfig, kmsg.ConfigResourceTypeClientMetrics,
	}))
	s["UnregisterBroker.BrokerID"] = 1 + rng.Int64N(10) // mostly none: without its brokers the cluster has little state
	s["BrokerEpoch"] = rng.Int64N(16)                   // a new cluster has small ones
	s["JoinGroup.Metadata"] = (&kmsg.ConsumerMemberMetadata{Topics: []string{name}}).AppendTo(nil)
	s["MemberAssignment"] = (&kmsg.ConsumerMemberAssignment{
		Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: name, Partitions: []int32{0}}},
	}).AppendTo(nil)
	return s
}

// drawTopicConfig returns a config of a topic, with an extreme value that is probably valid.
func drawTopicConfig(rng *rand.Rand) (name, value string) {
	name = pick(rng, config.TopicKeys()).Name
	for range 10 {
		value = pick(rng, configValues)
		if new(config.Broker).ValidateTopic(map[string]string{name: value}) == nil {
			break
		}
	}
	return name, value
}

// with returns a copy of the session in which some values are replaced.
func (s session) with(values session) session {
	s = maps.Clone(s)
	maps.Copy(s, values)
	return s
}

// lookup returns the value for a field of an API, or nil.
func (s session) lookup(api, field string) any {
	for _, key := range []string{api + "." + field, synonyms[api+"."+field], field, synonyms[field]} {
		if value, ok := s[key]; ok {
			return value
		}
	}
	return nil
}

// number returns the value of a key, or 0 if it is not a number.
func (s session) number(key string) int64 {
	n, _ := s[key].(int64)
	return n
}

// filler sets the fields of a request to valid values.
type filler struct {
	session
	rng *rand.Rand // for booleans; nil: all are false
	api string
}

// fill sets a field, and all that it contains. A list gets one element.
func (f filler) fill(v reflect.Value, name string) {
	switch f.lookup(f.api, name) {
	case absent:
	case empty:
		v.Set(reflect.MakeSlice(v.Type(), 0, 0))
	default:
		f.fillPresent(v, name)
	}
}

// fillPresent is fill for a field that gets a content, even if it usually has none.
func (f filler) fillPresent(v reflect.Value, name string) {
	switch {
	case v.Kind() == reflect.Struct:
		if withDefaults, ok := v.Addr().Interface().(interface{ Default() }); ok {
			withDefaults.Default()
		}
		eachField(v, f.fill)
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		f.fillPresent(v.Elem(), name)
	case isList(v):
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		f.fillPresent(v.Index(0), name)
	case v.Kind() == reflect.Bool:
		v.SetBool((f.rng != nil && f.rng.IntN(4) == 0) || f.lookup(f.api, name) == true)
	default:
		assign(v, f.lookup(f.api, name))
	}
}

// eachField calls visit for the fields of a struct that are encoded, except for unknown tags.
func eachField(v reflect.Value, visit func(field reflect.Value, name string)) {
	for i := range v.NumField() {
		if f := v.Type().Field(i); f.IsExported() && f.Name != "Version" && f.Name != "UnknownTags" {
			visit(v.Field(i), f.Name)
		}
	}
}

func isList(v reflect.Value) bool {
	return v.Kind() == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8
}

// assign sets a field to a value of a session, if their types fit.
func assign(v reflect.Value, value any) {
	from := reflect.ValueOf(value)
	switch value.(type) {
	case nil, shape:
	case int64:
		if v.CanInt() || v.CanUint() || v.CanFloat() {
			v.Set(from.Convert(v.Type()))
		}
	default:
		if from.CanConvert(v.Type()) {
			v.Set(from.Convert(v.Type()))
		}
	}
}

// learnedFields are the fields of responses whose values later requests need.
var learnedFields = []string{
	"MemberID", "Generation", "MemberEpoch", "ProducerID", "ProducerEpoch", "TopicID", "SessionID", "ClusterID",
}

// learn takes over the ids in a response without an error.
func (s session) learn(resp kmsg.Response) {
	code := wire.ErrorCode(resp)
	if code != 0 && code != kerr.MemberIDRequired.Code {
		return
	}
	epoch := s["ProducerEpoch"]
	s.learnStruct(reflect.ValueOf(resp).Elem())
	switch {
	case s["ProducerEpoch"] != epoch:
		s["Sequence"] = int64(0)
	case resp.Key() == wire.Produce:
		s["Sequence"] = s.number("Sequence") + 1
	case resp.Key() == int16(kmsg.Fetch) && s.number("SessionID") != 0:
		s["SessionEpoch"] = s.number("SessionEpoch") + 1
	case resp.Key() == int16(kmsg.ShareFetch) || resp.Key() == int16(kmsg.ShareAcknowledge):
		s["ShareSessionEpoch"], s["AcknowledgementBatches"] = s.number("ShareSessionEpoch")+1, present
	}
}

// learnStruct takes over the ids in a struct, and in its first topic.
func (s session) learnStruct(v reflect.Value) {
	eachField(v, func(field reflect.Value, name string) {
		field = reflect.Indirect(field)
		switch key := synonymOf(name); {
		case name == "Topics" && field.Len() > 0:
			s.learnStruct(field.Index(0))
		case !slices.Contains(learnedFields, name) || !field.IsValid():
		case field.CanInt() && field.Int() >= 0:
			s[key] = field.Int()
		case !field.CanInt() && !field.IsZero():
			s[key] = field.Interface()
		}
	})
}

func synonymOf(field string) string {
	if key, ok := synonyms[field]; ok {
		return key
	}
	return field
}
