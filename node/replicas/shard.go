package replicas

import (
	"cmp"
	"math/rand/v2"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
)

// shard is what all parts of a Set work with: the machine in whose steps they run, the configuration, and the
// replayed metadata. It knows no replica.
type shard struct {
	*machine.Machine
	staticConfig *config.Broker // configuration of the node, without dynamic configs
	config       *config.Broker // configuration of the node with the dynamic configs of brokers
	image        *meta.Image
	rand         *rand.Rand
	incarnation  env.UUID      // id of this process in the broker registration
	stopping     bool          // no more background work is started
	brokerLinks  []*brokerLink // all connections to other brokers
	observer     Observer      // nil: there is none

	reassignedBytes struct{ in, out int64 } // copied for reassignments
}

// nodeID returns the broker id of this node.
func (s *shard) nodeID() int32 { return s.staticConfig.NodeID }

// isRegistered reports whether the metadata has the registration of this process. Until then it
// names leaders for the previous process: this one must not lead in their epochs, nor acknowledge
// anything.
func (s *shard) isRegistered() bool {
	b := s.image.Broker(s.staticConfig.NodeID)
	return b != nil && b.Incarnation == s.incarnation
}

// brokerStatus returns the epoch of a broker, and whether it is active.
func (s *shard) brokerStatus(id int32) (epoch int64, active bool) {
	b := s.image.Broker(id)
	if b == nil {
		return -1, false
	}
	return b.Epoch, b.Active()
}

// sendToController implements Set.SendToController.
func (s *shard) sendToController(req kmsg.Request, done func(kmsg.Response)) {
	machine.SendRequest(s.Machine, machine.ControllerIndex, 0, message.ForwardRequest{Req: req}, done)
}

// reportDir reports a failed log directory to the controller, which takes it offline in all shards.
func (s *shard) reportDir(d *logdir.Dir, err error) {
	s.Out.Send(machine.ControllerIndex, message.DirFailed{Path: d.Path, Reason: err.Error()})
}

// sendManifestEntries adds encoded entries to the manifest of a log directory, and does not wait for that.
func (s *shard) sendManifestEntries(dir string, entries []byte) {
	s.Out.Send(machine.ControllerIndex, message.ManifestEntries{Dir: dir, Entries: entries})
}

// awaitManifestEntry waits until an encoded entry is durable in the manifest of a log directory. It returns
// env.ErrNoSpace if the disk is full.
func (s *shard) awaitManifestEntry(t *env.Task, dir string, entry []byte) error {
	var failure error
	responded := false
	req := message.OpenLogRequest{Dir: dir, Entries: entry}
	machine.SendRequest(s.Machine, machine.ControllerIndex, machine.NoVersion, req, func(err error) {
		responded, failure = true, err
	})
	return cmp.Or(t.Await(func() bool { return responded }), failure)
}
