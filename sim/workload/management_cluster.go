package workload

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/wire"
	"odradek/sim/world"
)

// changeCluster takes one of the actions that concern the whole cluster.
func (m *management) changeCluster(s *metadataSession, then func()) {
	actions := []func(*metadataSession, func()){m.changeFeatures, m.takeProducerIDs, m.startMonitoring}
	if m.params.Management.ToggleELR {
		actions = append(actions, m.changeFeatures)
	}
	if m.params.Management.Nodes && len(m.conditions.Cluster.Voters()) > 1 && !m.undisturbed() {
		actions = append(actions, m.changeVoters, m.changeVoters, m.changeVoters)
	}
	if m.params.Management.Nodes && !m.undisturbed() && len(m.nodes) > 1 {
		actions = append(actions, m.unregisterBroker, m.unregisterBroker)
	}
	world.OneOf(m.w.Rand, actions...)(s, then)
}

// elrFeature enables eligible leader replicas (KIP-966). The object with this name has a property while it is disabled.
const elrFeature = "eligible.leader.replicas.version"

// Values of UpgradeType in UpdateFeatures.
const (
	upgradeFeature   = 1
	downgradeFeature = 2
)

// changeFeatures disables or enables eligible leader replicas. If that is not to happen in this run, the request
// only validates, or has an invalid update beside it.
func (m *management) changeFeatures(s *metadataSession, then func()) {
	type update = kmsg.UpdateFeaturesRequestFeatureUpdate
	c := newChange(m.sharedObject(elrFeature, describeELR))
	req := &kmsg.UpdateFeaturesRequest{TimeoutMillis: probeTimeout}
	req.Version = m.randomVersion(req, 1)
	u := update{Feature: elrFeature, MaxVersionLevel: 1, UpgradeType: upgradeFeature}
	c.next = properties{}
	if len(c.want) == 0 && !c.isUncertain {
		u.MaxVersionLevel, u.UpgradeType, c.next = 0, downgradeFeature, properties{"disabled": "true"}
		c.tolerated = []int16{kerr.InvalidUpdateVersion.Code} // a partition has only eligible replicas
	}
	req.FeatureUpdates = []update{u}
	switch {
	case m.params.Management.ToggleELR && !m.oneIn(4):
	case m.oneIn(2):
		req.ValidateOnly = true
	default:
		c.code = kerr.InvalidUpdateVersion.Code
		req.FeatureUpdates = append(req.FeatureUpdates, world.OneOf(m.w.Rand,
			update{Feature: "unknown.version", MaxVersionLevel: 1, UpgradeType: upgradeFeature},
			update{Feature: "group.version", MaxVersionLevel: missingID, UpgradeType: upgradeFeature},
			update{Feature: "group.version", MaxVersionLevel: 0, UpgradeType: upgradeFeature},
			update{Feature: "group.version", MaxVersionLevel: 1},
			update{Feature: "metadata.version", MaxVersionLevel: 25, UpgradeType: downgradeFeature}))
	}
	m.apply(s, req, []*objectChange{c}, then)
}

func describeELR(s *metadataSession, _ *managed, done func(properties)) {
	s.send(new(apiVersionsRequest), func(resp kmsg.Response) {
		if finalizedLevel(resp, elrFeature) == 0 {
			done(properties{"disabled": "true"})
			return
		}
		done(properties{})
	})
}

// finalizedLevel returns the level of a feature in a response to ApiVersions; 0 if it has none.
func finalizedLevel(resp kmsg.Response, feature string) int16 {
	for _, f := range resp.(*kmsg.ApiVersionsResponse).FinalizedFeatures {
		if f.Name == feature {
			return f.MaxVersionLevel
		}
	}
	return 0
}

// takeProducerIDs requests some producer ids. None may have been given before, or be outside the committed blocks.
func (m *management) takeProducerIDs(s *metadataSession, then func()) {
	s.send(&kmsg.InitProducerIDRequest{Version: 4, ProducerID: -1, ProducerEpoch: -1}, func(resp kmsg.Response) {
		got, im := resp.(*kmsg.InitProducerIDResponse), m.committedImage()
		if got.ErrorCode != 0 {
			then()
			return
		}
		m.noteProducerID(got.ProducerID, fmt.Sprintf("the administrator at %v", m.w.Now()))
		if im != nil && got.ProducerID >= im.NextProducerID() {
			m.reportError("producer id %d was given, but only those below %d are used",
				got.ProducerID, im.NextProducerID())
		}
		if m.oneIn(8) {
			then()
			return
		}
		m.takeProducerIDs(s, then)
	})
}

// unregisterBroker unregisters a broker, if possible one that is down. It must register again with a new epoch.
func (m *management) unregisterBroker(s *metadataSession, then func()) {
	index := slices.IndexFunc(m.nodes, (*world.Node).Down)
	if index < 0 {
		index = m.randomNode()
	}
	id, version := int32(index+1), m.w.MetadataVersion()
	if im := m.w.NewestImage(); im == nil || hasUnreportedDir(im, id) {
		then()
		return
	}
	s.send(&kmsg.UnregisterBrokerRequest{BrokerID: id}, func(resp kmsg.Response) {
		im := m.committedImage()
		if wire.ErrorCode(resp) == 0 && im != nil {
			if b := im.Broker(id); b != nil && b.Epoch <= version {
				m.reportError("admin-change: broker %d was unregistered, and has its old epoch %d", id, b.Epoch)
			}
		}
		then()
	})
}

// hasUnreportedDir reports whether the metadata lack the log directory of one of a broker's replicas. Without the
// broker's registration nothing shows that such a replica has kept its files, and it is no longer eligible.
func hasUnreportedDir(im *meta.Image, broker int32) bool {
	for t := range im.Topics() {
		for _, p := range t.Partitions {
			if _, isKnown := p.DirOf(broker); !isKnown && slices.Contains(p.Replicas, broker) {
				return true
			}
		}
	}
	return false
}

// voterChanges is the state of the removals of voters. Only one voter is ever removed.
type voterChanges struct {
	voter       *voterState // nil: none was chosen yet
	isUncertain bool        // a request had an unknown outcome
}

type (
	quorumState = kmsg.DescribeQuorumResponseTopicPartition
	voterState  = kmsg.DescribeQuorumResponseTopicPartitionReplicaState
)

// describeQuorum requests the state of the quorum, and whether it has the chosen voter.
func (m *management) describeQuorum(s *metadataSession, done func(q quorumState, hasVoter bool)) {
	req := describeQuorumRequest
	req.Version = 2
	s.send(&req, func(resp kmsg.Response) {
		topics := resp.(*kmsg.DescribeQuorumResponse).Topics
		if len(topics) == 0 || len(topics[0].Partitions[0].CurrentVoters) == 0 {
			s.fail()
			return
		}
		q := topics[0].Partitions[0]
		if m.voters.voter == nil {
			m.voters.voter = new(world.OneOf(m.w.Rand, q.CurrentVoters...))
		}
		isChosen := func(v voterState) bool { return v.ReplicaID == m.voters.voter.ReplicaID }
		done(q, slices.ContainsFunc(q.CurrentVoters, isChosen))
	})
}

// changeVoters removes the chosen voter, which may be the active controller, or adds it again.
func (m *management) changeVoters(s *metadataSession, then func()) {
	m.describeQuorum(s, func(before quorumState, hadVoter bool) {
		wasUncertain := m.voters.isUncertain
		m.voters.isUncertain = true
		s.send(m.voterRequest(hadVoter), func(resp kmsg.Response) {
			m.voters.isUncertain = wasUncertain
			m.describeQuorum(s, func(after quorumState, hasVoter bool) {
				isChanged := hasVoter != hadVoter
				isComparable := !wasUncertain && after.LeaderEpoch == before.LeaderEpoch
				if isComparable && isChanged != (wire.ErrorCode(resp) == 0) {
					m.reportError("admin-change: the voters were %s, and are %s after %T %s",
						asJSON(before.CurrentVoters), asJSON(after.CurrentVoters), resp, asJSON(resp))
				}
				then()
			})
		})
	})
}

func (m *management) voterRequest(removes bool) kmsg.Request {
	v := m.voters.voter
	if removes {
		return &kmsg.RemoveRaftVoterRequest{VoterID: v.ReplicaID, VoterDirectoryID: v.ReplicaDirectoryID}
	}
	return AddVoterRequest(m.w.Nodes()[v.ReplicaID-1], v.ReplicaDirectoryID)
}

// AddVoterRequest returns a request that makes a node a voter with the id of its metadata directory.
func AddVoterRequest(n *world.Node, directory [16]byte) kmsg.Request {
	req := kmsg.NewPtrAddRaftVoterRequest()
	req.TimeoutMillis, req.VoterID, req.VoterDirectoryID = 5000, int32(n.Index())+1, directory
	host, _, _ := strings.Cut(n.Addr(world.Controller), ":")
	req.Listeners = []kmsg.AddRaftVoterRequestListener{{Name: world.Controller, Host: host, Port: 9093}}
	return req
}

// lateRequestTime is how long after the faults a request with an unknown outcome may take effect.
const lateRequestTime = 3 * time.Second

// restoreVoters adds the voter again. The later phases assume that the quorum has all.
func (m *management) restoreVoters() error {
	if m.voters.voter == nil || !m.awaitEnd() {
		return nil
	}
	if m.voters.isUncertain {
		m.w.RunFor(lateRequestTime)
	}
	isRestored := false
	var attempt func()
	attempt = func() {
		s := m.newMetadataSession(m.nodes[m.randomNode()], attempt)
		s.conn.timeout = setupTimeout
		s.catchUp(func() {
			m.describeQuorum(s, func(_ quorumState, hasVoter bool) {
				isRestored = hasVoter
				if !hasVoter {
					s.send(m.voterRequest(false), func(kmsg.Response) { s.fail() })
				}
			})
		})
	}
	attempt()
	m.w.RunUntil(inSyncTimeout, func() bool { return isRestored })
	return errorUnless(isRestored, "a voter could not be added again")
}
