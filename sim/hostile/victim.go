package hostile

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// victim is the name of a topic, a group and a transaction that the hostile client may not use.
const victim = "victim"

// secret is in the victim's records, offsets and assignment. No response to the hostile client may have it.
const secret = "a secret of the victim"

// victimData is the data of an ordinary user, who sends valid requests as Admin.
type victimData struct {
	client  *client
	session session
}

// victimSetup creates a topic with a committed record, a member of a group with an offset, and an open
// transaction.
var victimSetup = []step{
	{kmsg.CreateTopics, 7, session{"CreateTopics.Configs": present, "Name": "retention.ms", "Value": "-1"}},
	findCoordinators[0], findCoordinators[1], findCoordinators[2],
	{kmsg.Produce, 9, session{"TransactionalID": absent}},
	{kmsg.JoinGroup, 3, session{"SessionTimeoutMillis": int64(1_800_000), "RebalanceTimeoutMillis": int64(60_000)}},
	{kmsg.SyncGroup, 3, session{"MemberAssignment": []byte(secret)}},
	{kmsg.OffsetCommit, 8, nil},
	{kmsg.InitProducerID, 4, session{"TransactionTimeoutMillis": int64(900_000)}},
	{kmsg.AddPartitionsToTxn, 3, nil},
	{kmsg.Produce, 9, nil},
	{kmsg.AlterClientQuotas, 1, session{"Name": victim}},
	{kmsg.AlterUserSCRAMCredentials, 0, session{"Name": victim}},
}

// victimProbe shows that the victim is served, and that its group has not rebalanced.
var victimProbe = []step{
	{kmsg.OffsetCommit, 8, nil},
	{kmsg.Produce, 9, session{"TransactionalID": absent, "Partition": int64(1), "ProducerID": int64(-1)}},
}

// protectedState are the requests whose responses the hostile client must not be able to change.
var protectedState = []step{
	{kmsg.Fetch, 10, session{"SessionEpoch": int64(-1)}}, // only the leader serves this version
	{kmsg.OffsetFetch, 7, session{"Topics": absent}},
	{kmsg.DescribeGroups, 5, nil},
	{kmsg.DescribeTransactions, 0, nil},
	{kmsg.DescribeConfigs, 4, nil},
	{kmsg.DescribeConfigs, 4, session{"ResourceName": "__consumer_offsets"}},
	{kmsg.DescribeConfigs, 4, session{"ResourceType": int64(kmsg.ConfigResourceTypeGroupConfig)}},
	{kmsg.DescribeConfigs, 4, session{"ResourceType": int64(kmsg.ConfigResourceTypeBroker), "ResourceName": ""}},
	{kmsg.DescribeACLs, 3, session{"ResourceType": int64(1), "ResourcePatternType": int64(1), "Operation": int64(1),
		"PermissionType": int64(1), "ResourceName": absent, "Principal": absent, "Host": absent}},
	{kmsg.DescribeClientQuotas, 1, session{"Components": empty}},
	{kmsg.DescribeUserSCRAMCredentials, 0, session{"Users": absent}},
	{kmsg.ListPartitionReassignments, 0, session{"Topics": absent}},
}

// newVictim creates the victim's data.
func newVictim(c *client) (*victimData, error) {
	v := &victimData{client: c, session: newSession(rand.New(rand.NewPCG(0, 0)), victim)}
	delete(v.session, "DescribeConfigs.ResourceType")
	v.session["Partition"], v.session["Metadata"] = int64(0), secret
	for _, r := range victimSetup {
		resp, err := v.send(r, c.allNodes()...)
		if err != nil {
			return nil, fmt.Errorf("create the victim's data: %w", err)
		}
		v.session.learn(resp)
	}
	return v, nil
}

// send sends a request to some nodes in turn, until one succeeds.
func (v *victimData) send(r step, nodes ...int) (kmsg.Response, error) {
	s := v.session.with(r.values)
	s["Records"] = batchOf(s.newBuilder(nil), validRecord(secret), 1)
	return v.client.call(s.request(r), nodes...)
}

// sendAll sends requests, and returns their responses as text.
func (v *victimData) sendAll(requests []step) (responses []string, err error) {
	for _, r := range requests {
		resp, err := v.send(r, v.client.allNodes()...)
		if err != nil {
			return nil, err
		}
		text, err := json.Marshal(resp)
		if err != nil {
			return nil, err
		}
		responses = append(responses, wire.KeyName(resp.Key())+" "+string(text))
	}
	return responses, nil
}

// metadata returns all topics.
func (v *victimData) metadata() ([]kmsg.MetadataResponseTopic, error) {
	resp, err := v.send(step{kmsg.Metadata, 12, session{"Topics": absent}}, 0)
	if err != nil {
		return nil, err
	}
	return resp.(*kmsg.MetadataResponse).Topics, nil
}

// leaders returns the epochs of the leaders of the quorum, and of the partitions that the victim needs.
func (v *victimData) leaders() ([]string, error) {
	resp, err := v.send(step{kmsg.DescribeQuorum, 2, session{"Topic": "__cluster_metadata"}}, 0)
	if err != nil {
		return nil, err
	}
	quorum := resp.(*kmsg.DescribeQuorumResponse).Topics[0].Partitions[0]
	epochs := []string{fmt.Sprintf("the quorum has epoch %d", quorum.LeaderEpoch)}
	topics, err := v.metadata()
	mayBeCreated := func(t kmsg.MetadataResponseTopic) bool { return AnyName.mayCreate(*t.Topic) }
	for _, t := range slices.DeleteFunc(topics, mayBeCreated) {
		for _, p := range t.Partitions {
			epochs = append(epochs, fmt.Sprintf("%s-%d has epoch %d", *t.Topic, p.Partition, p.LeaderEpoch))
		}
	}
	return epochs, err
}

// names returns those of all topics, groups and transactions. Every coordinator must have loaded its log.
func (v *victimData) names() (names []string, err error) {
	topics, err := v.metadata()
	if err != nil {
		return nil, err
	}
	for _, t := range topics {
		names = append(names, *t.Topic)
	}
	for _, node := range v.client.allNodes() {
		groups, err := v.client.call(kmsg.NewPtrListGroupsRequest(), node)
		if err != nil {
			return nil, err
		}
		for _, g := range groups.(*kmsg.ListGroupsResponse).Groups {
			names = append(names, g.Group)
		}
		transactions, err := v.client.call(kmsg.NewPtrListTransactionsRequest(), node)
		if err != nil {
			return nil, err
		}
		for _, t := range transactions.(*kmsg.ListTransactionsResponse).TransactionStates {
			names = append(names, t.TransactionalID)
		}
	}
	return names, nil
}
