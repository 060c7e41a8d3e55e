package hostile

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// NeighborTopic is the topic of Neighbor, and the prefix of all its names.
const NeighborTopic = "neighbor"

// routine is what another user does again and again. Each pass gets a session with names that are new.
type routine struct {
	user, check string
	pause       time.Duration
	run         func(*otherUsers, *actor, session) error
}

var routines = []routine{
	{Admin, "administrator-not-served", 2 * time.Second, (*otherUsers).administer},
	{Neighbor, "neighbor-not-served", 200 * time.Millisecond, (*otherUsers).writeAndRead},
	{Neighbor, "neighbor-not-served", 2 * time.Second, (*otherUsers).storeState},
	{Neighbor, "neighbor-not-served", time.Second, (*otherUsers).takeJob},
}

// otherUsers are the administrator and a well-behaved tenant, who must be served all the time.
type otherUsers struct {
	cluster MeteredCluster
	timeout time.Duration
	actors  []*actor

	isPrepared  bool
	topicID     any // of NeighborTopic
	passes      int
	served      int // routines that have completed a pass since the start
	longestWait time.Duration
	err         error
}

func newOtherUsers(cluster MeteredCluster, timeout time.Duration) *otherUsers {
	o := &otherUsers{cluster: cluster, timeout: timeout}
	o.start()
	return o
}

// start starts the routines.
func (o *otherUsers) start() {
	o.actors, o.served = nil, 0
	for _, r := range routines {
		o.actors = append(o.actors, newActor(o.cluster, r.user, o.timeout, func(a *actor) { o.repeat(a, r) }))
	}
}

func (o *otherUsers) stop() {
	for _, a := range o.actors {
		a.stop()
	}
}

// isReady reports whether each routine has completed a pass.
func (o *otherUsers) isReady() bool { return o.served == len(o.actors) }

// repeat runs a routine until it fails or is stopped.
func (o *otherUsers) repeat(a *actor, r routine) {
	var err error
	if r.user == Admin && !o.isPrepared {
		err = o.prepare(a)
	}
	for !o.isPrepared && err == nil && !a.isStopped {
		a.sleep(tick)
	}
	for pass := 0; err == nil && !a.isStopped; pass++ {
		o.passes++
		err = r.run(o, a, o.newSession(fmt.Sprintf("%s-%d", NeighborTopic, o.passes)))
		if err == nil && pass == 0 {
			o.served++
		}
		if err == nil {
			a.sleep(r.pause)
		}
	}
	if !a.isStopped && o.err == nil {
		o.err = fmt.Errorf("%s: %w", r.check, err)
	}
}

// newSession returns the values for NeighborTopic, and for a group and a transaction with a name.
func (o *otherUsers) newSession(name string) session {
	return newSession(rand.New(rand.NewPCG(0, 0)), name).with(session{
		"ClientID": NeighborTopic, "Topic": NeighborTopic, "TopicID": o.topicID, "Partition": int64(0),
		"NumPartitions": int64(1), "TimeoutMillis": o.timeout.Milliseconds(),
		"TransactionTimeoutMillis": int64(900_000),
	})
}

// prepare creates the permissions and quotas of both tenants, the neighbor's topic, and the internal topics.
func (o *otherUsers) prepare(a *actor) error {
	s, acls := o.newSession(NeighborTopic), Tenant.ACLs()
	for _, c := range slices.Clone(acls.Creations) {
		c.Principal, c.ResourceName = "User:"+Neighbor, NeighborTopic
		acls.Creations = append(acls.Creations, c)
	}
	for _, req := range []kmsg.Request{acls, tenantQuotas()} {
		if _, err := a.callWith(s, req); err != nil {
			return err
		}
	}
	_, err := a.call(s, createTopic)
	for deadline := o.cluster.Now().Add(o.timeout); errors.Is(err, kerr.InvalidReplicationFactor) && a.wait(deadline); {
		_, err = a.call(s, createTopic) // some brokers have not registered yet
	}
	if err == nil {
		err = a.callAll(s, setGroupConfig.with(session{"ResourceName": NeighborTopic}))
	}
	if err == nil {
		err = a.callAll(s, findCoordinators...)
	}
	a.sleep(time.Second) // all nodes replay the changes
	o.topicID, o.isPrepared = s["TopicID"], err == nil
	return err
}

// call sends steps, and notes how long each one takes. An earlier attempt may have created or deleted something.
func (o *otherUsers) call(a *actor, s session, steps ...step) (resp kmsg.Response, err error) {
	for _, r := range steps {
		start, wasReady := o.cluster.Now(), o.isReady()
		resp, err = a.call(s, r)
		if wasReady && !a.isStopped {
			o.longestWait = max(o.longestWait, o.cluster.Now().Sub(start))
		}
		if err != nil && !errors.Is(err, kerr.TopicAlreadyExists) && !errors.Is(err, kerr.GroupIDNotFound) {
			return nil, err
		}
	}
	return resp, nil
}

// administer creates a topic, a quota and an ACL, and deletes the topic.
func (o *otherUsers) administer(a *actor, s session) error {
	name := s["Group"].(string)
	s["Topic"], s["Name"], s["Principal"] = name, name, "User:"+name
	_, err := o.call(a, s, createTopic,
		step{kmsg.AlterClientQuotas, 1, nil}, step{kmsg.CreateACLs, 3, nil}, deleteTopic)
	return err
}

// writeAndRead produces a record and fetches it.
func (o *otherUsers) writeAndRead(a *actor, s session) error {
	s["Records"] = o.newBatch(s)
	resp, err := o.call(a, s, produce.with(session{"TransactionalID": absent}))
	if err != nil {
		return err
	}
	s["FetchOffset"] = resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].BaseOffset
	_, err = o.call(a, s, step{kmsg.Fetch, 10, session{"SessionEpoch": int64(-1)}})
	return err
}

func (o *otherUsers) newBatch(s session) []byte {
	r := validRecord("value")
	r.Timestamp = o.cluster.Now().UnixMilli()
	return batchOf(s.newBuilder(nil), r, 1)
}

// storeState needs a part of each shared limit: for a transaction, an offset, a member, a config and a topic.
func (o *otherUsers) storeState(a *actor, s session) error {
	if _, err := o.call(a, s, initProducer, addPartition); err != nil {
		return err
	}
	s["Records"] = o.newBatch(s)
	ownTopic := session{"Topic": s["Group"]}
	_, err := o.call(a, s, produce, endTransaction, commitOffset,
		joinConsumerGroup, joinConsumerGroup.with(session{"Generation": int64(-1)}), step{kmsg.DeleteGroups, 2, nil},
		setGroupConfig.with(session{"ResourceName": s["Group"]}),
		createTopic.with(ownTopic), deleteTopic.with(ownTopic))
	return err
}

// takeJob acquires records as a member of a share group, and accepts them. Like a client, it waits for its
// assignment, and opens a new session after an error that may pass.
func (o *otherUsers) takeJob(a *actor, s session) error {
	s["Group"] = NeighborTopic
	failure := errors.New("its share group gets no records")
	for deadline := o.cluster.Now().Add(o.timeout); a.wait(deadline); a.sleep(retryPause) {
		resp, err := o.call(a, s, joinShareGroup)
		if err != nil {
			return err
		}
		if to := resp.(*kmsg.ShareGroupHeartbeatResponse).Assignment; to == nil || len(to.TopicPartitions) == 0 {
			continue
		}
		resp, err = o.call(a, s, fetchShared.with(session{"ShareSessionEpoch": int64(0)}))
		if err != nil {
			return err
		}
		if len(acquiredIn(resp)) == 0 {
			continue
		}
		node := a.nodes[routeOfKey(resp.Key())]
		req := acknowledgement(s.with(session{"ShareSessionEpoch": int64(-1)}), acquiredIn(resp), accept)
		a.send(node, NeighborTopic, []kmsg.Request{req})
		_, failure = a.receive(node, 0, req, o.cluster.Now().Add(o.timeout))
		if !mayPass(failure) && !errors.Is(failure, kerr.InvalidRecordState) { // or the lock has expired
			break
		}
	}
	return failure
}
