package moves

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/sim/exemption"
	"odradek/sim/hostile"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// Phases returns what the clients do in a run.
func Phases(e *client.Env) client.Phases {
	m := &dirMoves{Client: e.NewClient("moves")}
	return client.Phases{Start: func() { m.script = e.StartScript(m.run) }, BeforeRestart: m.finish}
}

// dirMoves is the client that requests moves.
type dirMoves struct {
	*client.Client
	script *client.Script
}

// moveErrors are the possible results of a valid request.
var moveErrors = []error{
	nil, kerr.ReplicaNotAvailable, kerr.UnknownTopicOrPartition, kerr.KafkaStorageError, kerr.InvalidReplicaAssignment,
}

func (m *dirMoves) run(s *client.Script) {
	if rate := m.Params.Moves.Rate; rate != "" {
		m.setRate(s, kafka.ConfigOp{Op: kmsg.IncrementalAlterConfigOpSet, Value: &rate})
	}
	for !m.Stopped {
		s.Sleep(m.Params.Moves.Pause)
		node := m.RandomNode()
		req := m.moveRequest(m.randomPartition(), world.OneOf(m.World.Rand, m.Nodes[node].Disk().LogDirs()...))
		m.Send(node, req, false, func(resp kmsg.Response, err error) {
			if err == nil && !slices.Contains(moveErrors, moveError(resp)) {
				m.ReportError("dir-move: node %d responds to %s with %v", node, kafka.AsJSON(req), moveError(resp))
			}
		})
	}
	if m.Params.Moves.Rate != "" {
		m.setRate(s, kafka.ConfigOp{Op: kmsg.IncrementalAlterConfigOpDelete})
	}
}

// setRate changes the limit for all brokers.
func (m *dirMoves) setRate(s *client.Script, op kafka.ConfigOp) {
	op.Name = "replica.alter.log.dirs.io.max.bytes.per.second"
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeBroker, Configs: []kafka.ConfigOp{op}},
	}
	for {
		resp, err := s.Call(m.Client, m.RandomNode(), req)
		if err == nil && len(kafka.ErrorCodes(resp)) == 0 {
			return
		}
		s.Sleep(10 * client.RetryAfter)
	}
}

// randomPartition returns a shared partition, or one of any other workload or coordinator.
func (m *dirMoves) randomPartition() kafka.Partition {
	if im := m.World.NewestImage(); im != nil && m.OneIn(2) {
		all := slices.DeleteFunc(slices.Collect(im.Topics()), func(t *meta.Topic) bool {
			isTooLong := len(logdir.DirName(t.Name, 0)) > logdir.MaxMovableName
			return isTooLong || len(t.Partitions) == 0 || strings.HasPrefix(t.Name, hostile.OwnPrefix)
		})
		if len(all) > 0 {
			t := world.OneOf(m.World.Rand, all...)
			index := m.World.Rand.Int32N(int32(min(len(t.Partitions), 4)))
			return kafka.Partition{Topic: t.Name, TopicID: t.ID, Index: index}
		}
	}
	return world.OneOf(m.World.Rand, m.Partitions...)
}

func (m *dirMoves) moveRequest(t kafka.Partition, dir string) kmsg.Request {
	req := kafka.LogDirsRequest(t.Topic, t.Index, dir)
	req.Version = m.RandomVersion(&req, 1)
	return &req
}

func moveError(resp kmsg.Response) error {
	return kerr.ErrorForCode(resp.(*kmsg.AlterReplicaLogDirsResponse).Topics[0].Partitions[0].ErrorCode)
}

// finish waits for the end of all moves, and checks that a last one has its effect.
func (m *dirMoves) finish() error {
	if !m.World.RunUntil(client.PhaseTimeout, func() bool { return m.script.IsDone }) {
		return errors.New("the limit of moves could not be removed")
	}
	const timeout = 60 * time.Second
	m.Eventually(timeout, m.findMove)
	t := m.Partitions[0]
	p := m.NewestPartition(t)
	if p == nil || p.Leader < 0 {
		return nil
	}
	broker, disk := p.Leader, m.Nodes[kafka.NodeIndex(p.Leader, 0)].Disk()
	dir := world.OneOf(m.World.Rand, disk.LogDirs()...)
	if resp := m.Call(kafka.NodeIndex(broker, 0), m.moveRequest(t, dir)); resp == nil || moveError(resp) != nil {
		return nil
	}
	m.World.RunFor(10 * client.RetryAfter)
	m.Eventually(timeout, func() string {
		if p := m.NewestPartition(t); p != nil {
			if id, isKnown := p.DirOf(broker); isKnown && id != disk.DirectoryID(dir, false) {
				return fmt.Sprintf("dir-move: broker %d has not moved %s-%d to %s", broker, t.Topic, t.Index, dir)
			}
		}
		return m.findMove()
	})
	return nil
}

// findMove describes a future replica of a broker, or a file that a move has left; "" if there is none.
func (m *dirMoves) findMove() string {
	for node, n := range m.Nodes {
		resp, _ := m.Call(node, &kmsg.DescribeLogDirsRequest{Version: 4}).(*kmsg.DescribeLogDirsResponse)
		if resp == nil {
			continue
		}
		for _, d := range resp.Dirs {
			isLeftOver := func(file string) bool {
				return path.Dir("/"+file) == d.Dir && logdir.IsMoveDir(path.Base(file))
			}
			hasFiles := d.ErrorCode == 0 && slices.ContainsFunc(n.Disk().Paths(), isLeftOver) &&
				!m.Exempts(exemption.RestoreWhileRunning, m.RunsOnRestoredFiles(n))
			if hasFiles || slices.ContainsFunc(d.Topics, hasFutureReplica) {
				return fmt.Sprintf("dir-move: a move on node %d does not end: %s", node, kafka.AsJSON(d))
			}
		}
	}
	return ""
}

func hasFutureReplica(t kmsg.DescribeLogDirsResponseDirTopic) bool {
	isFuture := func(p kmsg.DescribeLogDirsResponseDirTopicPartition) bool { return p.IsFuture }
	return slices.ContainsFunc(t.Partitions, isFuture)
}
