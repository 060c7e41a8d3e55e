package workload

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/sim/hostile"
	"odradek/sim/world"
)

// In a run with moves a client sends replicas to random log directories of their brokers, which also cancels and
// redirects moves. The other workloads and the invariants check the records. When the faults have ended, all moves
// must end, and one more must reach its directory.

// moveParams are drawn for the moves between log directories.
type moveParams struct {
	Pause time.Duration // between two requests, at most
	Rate  string        `json:",omitzero"` // of the copies, in bytes per second; "": no limit
}

func (moveParams) define() definition {
	return definition{
		help: "replicas that move between log directories",
		draw: drawMoves,
		phases: func(e *environment) phases {
			m := &dirMoves{client: e.newClient("moves")}
			return phases{start: func() { m.script = e.startScript(m.run) }, beforeRestart: m.finish}
		},
	}
}

// drawMoves adds moves to half of the runs with several log directories, and to a few with one.
func drawMoves(k *Params, seed uint64, c Conditions, always bool) {
	rng := env.RandStream(seed, 0, "moves between log directories")
	if n := rng.IntN(10); always || n == 0 || (n < 5 && c.Cluster.LogDirs > 1) {
		k.Moves.Pause = k.Length / world.OneOf[time.Duration](rng, 5, 20, 50)
		k.Moves.Rate = world.OneOf(rng, "", "", "3000", "30000")
	}
}

// dirMoves is the client that requests moves.
type dirMoves struct {
	*client
	script *script
}

// moveErrors are the possible results of a valid request.
var moveErrors = []error{
	nil, kerr.ReplicaNotAvailable, kerr.UnknownTopicOrPartition, kerr.KafkaStorageError, kerr.InvalidReplicaAssignment,
}

func (m *dirMoves) run(s *script) {
	if rate := m.params.Moves.Rate; rate != "" {
		m.setRate(s, configOp{Op: kmsg.IncrementalAlterConfigOpSet, Value: &rate})
	}
	for !m.stopped {
		s.sleep(m.params.Moves.Pause)
		node := m.randomNode()
		req := m.moveRequest(m.randomPartition(), world.OneOf(m.w.Rand, m.nodes[node].Disk().LogDirs()...))
		m.send(node, req, false, func(resp kmsg.Response, err error) {
			if err == nil && !slices.Contains(moveErrors, moveError(resp)) {
				m.reportError("dir-move: node %d responds to %s with %v", node, asJSON(req), moveError(resp))
			}
		})
	}
	if m.params.Moves.Rate != "" {
		m.setRate(s, configOp{Op: kmsg.IncrementalAlterConfigOpDelete})
	}
}

// setRate changes the limit for all brokers.
func (m *dirMoves) setRate(s *script, op configOp) {
	op.Name = "replica.alter.log.dirs.io.max.bytes.per.second"
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeBroker, Configs: []configOp{op}},
	}
	for {
		resp, err := s.call(m.client, m.randomNode(), req)
		if err == nil && len(errorCodes(resp)) == 0 {
			return
		}
		s.sleep(10 * retryAfter)
	}
}

// randomPartition returns a shared partition, or one of any other workload or coordinator.
func (m *dirMoves) randomPartition() topicPartition {
	if im := m.w.NewestImage(); im != nil && m.oneIn(2) {
		all := slices.DeleteFunc(slices.Collect(im.Topics()), func(t *meta.Topic) bool {
			isTooLong := len(logdir.DirName(t.Name, 0)) > logdir.MaxMovableName
			return isTooLong || len(t.Partitions) == 0 || strings.HasPrefix(t.Name, hostile.OwnPrefix)
		})
		if len(all) > 0 {
			t := world.OneOf(m.w.Rand, all...)
			return topicPartition{t.Name, t.ID, m.w.Rand.Int32N(int32(min(len(t.Partitions), 4)))}
		}
	}
	return world.OneOf(m.w.Rand, m.partitions...)
}

func (m *dirMoves) moveRequest(t topicPartition, dir string) kmsg.Request {
	req := logDirsRequest(t.topic, t.index, dir)
	req.Version = m.randomVersion(&req, 1)
	return &req
}

func logDirsRequest(topic string, partition int32, dir string) kmsg.AlterReplicaLogDirsRequest {
	topics := []kmsg.AlterReplicaLogDirsRequestDirTopic{{Topic: topic, Partitions: []int32{partition}}}
	return kmsg.AlterReplicaLogDirsRequest{Dirs: []kmsg.AlterReplicaLogDirsRequestDir{{Dir: dir, Topics: topics}}}
}

func moveError(resp kmsg.Response) error {
	return kerr.ErrorForCode(resp.(*kmsg.AlterReplicaLogDirsResponse).Topics[0].Partitions[0].ErrorCode)
}

// finish waits for the end of all moves, and checks that a last one has its effect.
func (m *dirMoves) finish() error {
	if !m.w.RunUntil(phaseTimeout, func() bool { return m.script.isDone }) {
		return errors.New("the limit of moves could not be removed")
	}
	const timeout = 60 * time.Second
	m.eventually(timeout, m.findMove)
	t := m.partitions[0]
	p := m.newestPartition(t)
	if p == nil || p.Leader < 0 || !m.keepsAllFiles() {
		return nil
	}
	broker, disk := p.Leader, m.nodes[nodeIndex(p.Leader, 0)].Disk()
	dir := world.OneOf(m.w.Rand, disk.LogDirs()...)
	if resp := m.call(nodeIndex(broker, 0), m.moveRequest(t, dir)); resp == nil || moveError(resp) != nil {
		return nil
	}
	m.w.RunFor(10 * retryAfter)
	m.eventually(timeout, func() string {
		if p := m.newestPartition(t); p != nil {
			if id, isKnown := p.DirOf(broker); isKnown && id != disk.DirectoryID(dir, false) {
				return fmt.Sprintf("dir-move: broker %d has not moved %s-%d to %s", broker, t.topic, t.index, dir)
			}
		}
		return m.findMove()
	})
	return nil
}

// findMove describes a future replica of a broker, or a file that a move has left; "" if there is none.
func (m *dirMoves) findMove() string {
	for node, n := range m.nodes {
		resp, _ := m.call(node, &kmsg.DescribeLogDirsRequest{Version: 4}).(*kmsg.DescribeLogDirsResponse)
		if resp == nil {
			continue
		}
		for _, d := range resp.Dirs {
			isLeftOver := func(file string) bool {
				work := path.Dir(path.Dir(file))
				return path.Dir(work) == d.Dir && logdir.IsMoveDir(path.Base(work))
			}
			hasFiles := d.ErrorCode == 0 && len(m.plan) == 0 && slices.ContainsFunc(n.Disk().Paths(), isLeftOver)
			if hasFiles || slices.ContainsFunc(d.Topics, hasFutureReplica) {
				return fmt.Sprintf("dir-move: a move on node %d does not end: %s", node, asJSON(d))
			}
		}
	}
	return ""
}

func hasFutureReplica(t kmsg.DescribeLogDirsResponseDirTopic) bool {
	isFuture := func(p kmsg.DescribeLogDirsResponseDirTopicPartition) bool { return p.IsFuture }
	return slices.ContainsFunc(t.Partitions, isFuture)
}
