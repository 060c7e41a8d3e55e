package meta

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access"
	"odradek/node/wire"
)

func TestAMessageThatQuotesALongNameIsShort(t *testing.T) {
	_, c := newTestController(t, "")
	topic := newTopic(strings.Repeat("\x00", wire.MaxStringBytes), 1, 1)
	_, resp := c.CreateTopics(createRequest(topic, topic))
	if n := len(*resp.Topics[0].ErrorMessage); n > 2*maxMessageBytes {
		t.Errorf("a message of %d bytes", n)
	}
}

func TestRequestsWithTooManyChangesAreRefused(t *testing.T) {
	im, c := newTestController(t, "", "")
	records, _ := c.CreateTopics(createRequest(newTopic("t", 1, 1)))
	replay(t, im, records...)
	topics, configs := createRequest(), kmsg.NewPtrIncrementalAlterConfigsRequest()
	moves := kmsg.AlterPartitionAssignmentsRequestTopic{Topic: "t"}
	for i := range int32(2 * maxItemsPerRequest) {
		topics.Topics = append(topics.Topics, newTopic(fmt.Sprint(i), 0, 1))
		configs.Resources = append(configs.Resources,
			setConfigRequest(ResourceGroup, fmt.Sprint(i), "a", "b").Resources...)
		moves.Partitions = append(moves.Partitions,
			kmsg.AlterPartitionAssignmentsRequestTopicPartition{Replicas: []int32{1 + i%2, 2 - i%2}})
	}
	_, created := c.CreateTopics(topics)
	_, altered := c.IncrementalAlterConfigs(configs)
	for _, resp := range []kmsg.Response{created, altered} {
		if code := wire.ErrorCode(resp); code != kerr.PolicyViolation.Code {
			t.Errorf("%T: %v", resp, kerr.ErrorForCode(code))
		}
	}
	reassign := &kmsg.AlterPartitionAssignmentsRequest{Topics: []kmsg.AlterPartitionAssignmentsRequestTopic{moves}}
	if records, _ := c.AlterPartitionReassignments(reassign); len(records) != maxItemsPerRequest {
		t.Errorf("%d reassignments", len(records))
	}
}

func TestErrorsOfPartitionsShareTheirMessages(t *testing.T) {
	_, c := newTestController(t, "")
	req := &kmsg.ElectLeadersRequest{Topics: []kmsg.ElectLeadersRequestTopic{{Partitions: make([]int32, 1000)}}}
	if n := testing.AllocsPerRun(1, func() { c.ElectLeaders(req) }); n > 100 {
		t.Errorf("%v allocations", n)
	}
}

func TestTheFiltersOfARequestSearchABoundedNumberOfACLs(t *testing.T) {
	im, c := newTestController(t, "")
	const count = 2000
	broad, exact := kmsg.NewPtrDeleteACLsRequest(), kmsg.NewPtrDeleteACLsRequest()
	for i := range count {
		acl := access.ACL{Type: kmsg.ACLResourceTypeTopic, Name: "t", Pattern: kmsg.ACLResourcePatternTypeLiteral,
			Principal: fmt.Sprint("User:", i), Host: "*",
			Operation: kmsg.ACLOperationRead, Permission: kmsg.ACLPermissionTypeAllow}
		replay(t, im, &AccessControlEntryRecord{testTopicID(i), acl})
		filter := kmsg.DeleteACLsRequestFilter{ResourceType: acl.Type, ResourceName: &acl.Name,
			ResourcePatternType: acl.Pattern, Operation: kmsg.ACLOperationWrite, PermissionType: acl.Permission}
		broad.Filters = append(broad.Filters, filter)
		filter.Principal, filter.Operation = &acl.Principal, acl.Operation
		exact.Filters = append(exact.Filters, filter)
	}
	if _, resp := c.DeleteACLs(broad); resp.Results[0].ErrorCode != 0 || resp.Results[count-1].ErrorCode == 0 {
		t.Errorf("first %+v, last %+v", resp.Results[0], resp.Results[count-1])
	}
	if records, _ := c.DeleteACLs(exact); len(records) != count {
		t.Errorf("exact filters delete %d ACLs", len(records))
	}
}

func TestAHugeSaltIsRefused(t *testing.T) {
	u := kmsg.AlterUserSCRAMCredentialsRequestUpsertion{Name: "a", Mechanism: 1, Iterations: MinSCRAMIterations,
		Salt: make([]byte, maxSaltBytes+1), SaltedPassword: []byte("a")}
	if upsertCredential(u).err == nil {
		t.Error("it is accepted")
	}
}

func TestARegistrationWithExtremeValuesIsRefused(t *testing.T) {
	_, c := newTestController(t)
	var dirs [][16]byte
	for i := range maxBrokerItems + 1 {
		dirs = append(dirs, testTopicID(i))
	}
	for _, req := range []*kmsg.BrokerRegistrationRequest{
		{BrokerID: -1, LogDirs: dirs[:1]}, {BrokerID: 1, LogDirs: dirs},
	} {
		req.ClusterID = c.image.ClusterID
		if err := c.checkRegistration(req); err != kerr.InvalidRegistration {
			t.Errorf("broker %d: %v", req.BrokerID, err)
		}
	}
}

func TestItemsAreAppendedOnceAndSubtractedOnce(t *testing.T) {
	list := appendMissing(strings.Fields("a b a"), strings.Fields("b c c"))
	if got := subtract(list, strings.Fields("a d")); !slices.Equal(got, strings.Fields("b a c")) {
		t.Error(got)
	}
}
