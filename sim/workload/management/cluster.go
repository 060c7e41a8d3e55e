package management

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/wire"
	"odradek/sim/cluster"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// changeCluster takes one of the actions that concern the whole cluster.
func (m *management) changeCluster(s *client.Session) {
	actions := []func(*client.Session){m.changeFeatures, m.takeProducerIDs, m.startMonitoring}
	if m.Params.Management.ToggleELR {
		actions = append(actions, m.changeFeatures)
	}
	if m.Params.Management.Nodes && len(m.Conditions.Cluster.Voters()) > 1 && !m.HasStableLeaders() {
		actions = append(actions, m.changeVoters, m.changeVoters, m.changeVoters)
	}
	if m.Params.Management.Nodes && !m.HasStableLeaders() && len(m.Nodes) > 1 {
		actions = append(actions, m.unregisterBroker, m.unregisterBroker)
	}
	world.OneOf(m.World.Rand, actions...)(s)
}

// elrFeature enables eligible leader replicas (KIP-966). The object with this name has a property while it is disabled.
const elrFeature = "eligible.leader.replicas.version"

// changeFeatures disables or enables eligible leader replicas. If that is not to happen in this run, the request
// only validates, or has an invalid update beside it.
func (m *management) changeFeatures(s *client.Session) {
	type update = kmsg.UpdateFeaturesRequestFeatureUpdate
	c := newChange(m.sharedObject(elrFeature, describeELR))
	req := &kmsg.UpdateFeaturesRequest{TimeoutMillis: kafka.ProbeTimeout}
	req.Version = m.RandomVersion(req, 1)
	u := update{Feature: elrFeature, MaxVersionLevel: 1, UpgradeType: kafka.UpgradeFeature}
	c.next = properties{}
	if len(c.want) == 0 && !c.isUncertain {
		u.MaxVersionLevel, u.UpgradeType, c.next = 0, kafka.DowngradeFeature, properties{"disabled": "true"}
		c.tolerated = []int16{kerr.InvalidUpdateVersion.Code} // a partition has only eligible replicas
	}
	req.FeatureUpdates = []update{u}
	switch {
	case m.Params.Management.ToggleELR && !m.OneIn(4):
	case m.OneIn(2):
		req.ValidateOnly = true
	default:
		c.code = kerr.InvalidUpdateVersion.Code
		req.FeatureUpdates = append(req.FeatureUpdates, world.OneOf(m.World.Rand,
			update{Feature: "unknown.version", MaxVersionLevel: 1, UpgradeType: kafka.UpgradeFeature},
			update{Feature: "group.version", MaxVersionLevel: kafka.MissingID, UpgradeType: kafka.UpgradeFeature},
			update{Feature: "group.version", MaxVersionLevel: 0, UpgradeType: kafka.UpgradeFeature},
			update{Feature: "group.version", MaxVersionLevel: 1},
			update{Feature: "metadata.version", MaxVersionLevel: 25, UpgradeType: kafka.DowngradeFeature}))
	}
	m.apply(s, req, []*objectChange{c})
}

func describeELR(s *client.Session, _ *managed) properties {
	resp := s.Call(new(kafka.APIVersionsRequest))
	if kafka.FinalizedLevel(resp, elrFeature) == 0 {
		return properties{"disabled": "true"}
	}
	return properties{}
}

// takeProducerIDs requests some producer ids. None may have been given before, or be outside the committed blocks.
func (m *management) takeProducerIDs(s *client.Session) {
	for {
		resp := s.Call(&kmsg.InitProducerIDRequest{Version: 4, ProducerID: -1, ProducerEpoch: -1})
		got, im := resp.(*kmsg.InitProducerIDResponse), m.CommittedImage()
		if got.ErrorCode != 0 {
			return
		}
		m.NoteProducerID(got.ProducerID, fmt.Sprintf("the administrator at %v", m.World.Now()))
		if im != nil && got.ProducerID >= im.NextProducerID() {
			m.ReportError("producer id %d was given, but only those below %d are used",
				got.ProducerID, im.NextProducerID())
		}
		if m.OneIn(8) {
			return
		}
	}
}

// unregisterBroker unregisters a broker, if possible one that is down. It must register again with a new epoch.
func (m *management) unregisterBroker(s *client.Session) {
	index := slices.IndexFunc(m.Nodes, (*world.Node).Down)
	if index < 0 {
		index = m.RandomNode()
	}
	id, version := int32(index+1), m.World.MetadataVersion()
	if im := m.World.NewestImage(); im == nil || hasUnreportedDir(im, id) {
		return
	}
	resp := s.Call(&kmsg.UnregisterBrokerRequest{BrokerID: id})
	im := m.CommittedImage()
	if wire.ErrorCode(resp) == 0 && im != nil {
		if b := im.Broker(id); b != nil && b.Epoch <= version {
			m.ReportError("admin-change: broker %d was unregistered, and has its old epoch %d", id, b.Epoch)
		}
	}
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
	voter       *kafka.VoterState // nil: none was chosen yet
	isUncertain bool              // a request had an unknown outcome
}

// describeQuorum requests the state of the quorum, and whether it has the chosen voter.
func (m *management) describeQuorum(s *client.Session) (q kafka.QuorumState, hasVoter bool) {
	req := kafka.DescribeQuorumRequest
	req.Version = 2
	resp := s.Call(&req)
	topics := resp.(*kmsg.DescribeQuorumResponse).Topics
	if len(topics) == 0 || len(topics[0].Partitions[0].CurrentVoters) == 0 {
		s.Fail()
	}
	q = topics[0].Partitions[0]
	if m.voters.voter == nil {
		m.voters.voter = new(world.OneOf(m.World.Rand, q.CurrentVoters...))
	}
	isChosen := func(v kafka.VoterState) bool { return v.ReplicaID == m.voters.voter.ReplicaID }
	return q, slices.ContainsFunc(q.CurrentVoters, isChosen)
}

// changeVoters removes the chosen voter, which may be the active controller, or adds it again.
func (m *management) changeVoters(s *client.Session) {
	before, hadVoter := m.describeQuorum(s)
	wasUncertain := m.voters.isUncertain
	m.voters.isUncertain = true
	resp := s.Call(m.voterRequest(hadVoter))
	m.voters.isUncertain = wasUncertain
	after, hasVoter := m.describeQuorum(s)
	isChanged := hasVoter != hadVoter
	isComparable := !wasUncertain && after.LeaderEpoch == before.LeaderEpoch
	if isComparable && isChanged != (wire.ErrorCode(resp) == 0) {
		m.ReportError("admin-change: the voters were %s, and are %s after %T %s",
			kafka.AsJSON(before.CurrentVoters), kafka.AsJSON(after.CurrentVoters), resp, kafka.AsJSON(resp))
	}
}

func (m *management) voterRequest(removes bool) kmsg.Request {
	v := m.voters.voter
	if removes {
		return &kmsg.RemoveRaftVoterRequest{VoterID: v.ReplicaID, VoterDirectoryID: v.ReplicaDirectoryID}
	}
	return kafka.AddVoterRequest(m.World.Nodes()[v.ReplicaID-1], v.ReplicaDirectoryID)
}

// restoreVoters adds the voter again. The later phases assume that the quorum has all.
func (m *management) restoreVoters() error {
	if m.voters.voter == nil || !m.awaitEnd() {
		return nil
	}
	if m.voters.isUncertain {
		m.World.RunFor(client.LateRequestTime)
	}
	isRestored := m.RunScript(client.InSyncTimeout, func(script *client.Script) {
		for hasVoter := false; !hasVoter; {
			s := m.NewSession(script, m.Nodes[m.RandomNode()])
			s.Conn.Timeout = client.SetupTimeout
			s.Try(func() {
				_, hasVoter = m.describeQuorum(s)
				if !hasVoter {
					n := m.World.Nodes()[m.voters.voter.ReplicaID-1] // it may have lost its disk since its removal
					s.Call(kafka.AddVoterRequest(n, cluster.VoterDirectory(n)))
					s.Fail() // the next session shows the result
				}
			})
		}
	})
	return client.ErrorUnless(isRestored, "a voter could not be added again")
}
