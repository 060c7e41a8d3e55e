package health

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/admin/diagnosis"
	"odradek/node/meta"
	"odradek/node/wire"
	"odradek/sim/exemption"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/world"
)

// Source is the diagnosis.Source of a simulated cluster. Its requests run the world, one after the other.
type Source struct {
	World     *world.World
	Conns     []*client.Conn // by node index
	Bootstrap int            // node index
}

// defaultTimeout is the default of --request-timeout.
const defaultTimeout = 10 * time.Second

// Request sends a request in its newest version.
func (s Source) Request(to *admin.Node, req kmsg.Request, timeout time.Duration) (resp kmsg.Response, err error) {
	node := s.Bootstrap
	if to != nil {
		node = int(to.NodeID) - 1
	}
	if node < 0 || node >= len(s.Conns) {
		return nil, errors.New("no such node")
	}
	req.SetVersion(wire.APIForKey(req.Key()).Max)
	conn, isDone := s.Conns[node], false
	conn.Timeout = cmp.Or(timeout, defaultTimeout)
	conn.Send(req, false, func(got kmsg.Response, failure error) { resp, err, isDone = got, failure, true })
	if !s.World.RunUntil(2*conn.Timeout, func() bool { return isDone }) {
		return nil, client.ErrTimeout
	}
	return resp, err
}

// Each calls do with the numbers below n in turn.
func (Source) Each(n int, do func(i int)) {
	for i := range n {
		do(i)
	}
}

// A diagnosis is repeated for a while, because nodes check their disks only every second, and fence each other later.
const (
	diagnosisPause   = 500 * time.Millisecond
	diagnosisTimeout = 20 * time.Second
)

// CheckDiagnosis checks what "odradek cluster describe" says about a cluster that was healed and stable before an
// outage began. Without an outage it must find no failure. What it says about the settings of a run is no failure.
func CheckDiagnosis(e *client.Env, o workload.Outage) error {
	faulty := o.Node % len(e.Nodes)
	source := Source{
		World:     e.World,
		Conns:     e.NewClient("diagnosis").NodeClients,
		Bootstrap: (faulty + 1) % len(e.Nodes),
	}
	unexpected := func(c *diagnosis.Cluster) []diagnosis.Problem {
		return slices.DeleteFunc(failures(c), func(p diagnosis.Problem) bool { return isLasting(e, p) })
	}
	for end := e.World.Now() + diagnosisTimeout; ; e.World.RunFor(diagnosisPause) {
		c, err := diagnosis.Collect(source)
		switch {
		case err != nil && o.Dir != 0 && len(e.Nodes) == 1: // the only broker has stopped
			return nil
		case err != nil:
			err = fmt.Errorf("the cluster cannot be described: %w", err)
		case o.Dir == 0:
			err = checkHealthy(unexpected(c))
		default:
			err = checkOutage(c, unexpected(c), int32(faulty)+1)
		}
		if err == nil || e.World.Now() >= end || e.World.Crash() != nil || e.World.Violation() != nil {
			return err
		}
	}
}

func failures(c *diagnosis.Cluster) []diagnosis.Problem {
	return slices.DeleteFunc(c.Problems(), func(p diagnosis.Problem) bool { return p.Cause == diagnosis.CauseSetting })
}

func checkHealthy(all []diagnosis.Problem) error {
	if len(all) > 0 {
		return fmt.Errorf("a healthy cluster reports a problem: %s", all[0].Text)
	}
	return nil
}

// isLasting reports whether the faults confirm a problem that only an operator can end: a voter has lost its
// directory, or a partition all its replicas.
func isLasting(e *client.Env, p diagnosis.Problem) bool {
	switch p.Cause {
	case diagnosis.CauseLostVote:
		return e.Nodes[p.Node-1].HasLostFiles() || e.Nodes[p.Node-1].HadDiskFailure()
	case diagnosis.CauseNoLeader:
		for t := range e.World.NewestImage().Topics() {
			isLost := func(p meta.Partition) bool { return e.IsLost(&p) || awaitsLostDisk(e, &p) }
			if strings.Contains(p.Text, t.Name) && slices.ContainsFunc(t.Partitions, isLost) {
				return true
			}
		}
	}
	return false
}

// awaitsLostDisk reports whether a partition has no leader because its eligible replicas have lost their directories.
// They stay eligible, since nodes cannot tell an emptied disk from one that is not mounted.
func awaitsLostDisk(e *client.Env, p *meta.Partition) bool {
	mayLead := func(id int32) bool {
		return !e.Nodes[id-1].HasLostFiles() || !p.IsInOfflineDir(e.World.NewestImage().Broker(id))
	}
	isWaiting := p.Leader == meta.NoLeader && len(p.ELR) > 0
	return e.Exempts(exemption.NoCopyLeft, isWaiting && !slices.ContainsFunc(p.ELR, mayLead))
}

// nodeFaults are the causes that blame the process or the disk of a node.
var nodeFaults = []wire.Cause{
	wire.CauseDisk, wire.CauseLogFailed, wire.CauseBrokerDown, diagnosis.CauseBrokerFails, diagnosis.CauseLostVote,
}

// checkOutage returns an error if the diagnosis blames another node than the one whose disk has the outage, or if a
// partition lacks a replica or its leader, and the diagnosis does not blame that node.
func checkOutage(c *diagnosis.Cluster, all []diagnosis.Problem, faulty int32) error {
	isNamed := false
	for _, p := range all {
		isNodeFault := slices.Contains(nodeFaults, p.Cause)
		if isNodeFault && p.Node != faulty {
			return fmt.Errorf("the diagnosis blames the wrong node: not %d, but: %s", faulty, p.Text)
		}
		isNamed = isNamed || isNodeFault
	}
	for _, t := range c.Topics {
		for _, p := range t.Partitions {
			if !isNamed && (p.LeaderID < 0 || len(p.ISR) < len(p.Replicas)) {
				return fmt.Errorf("the diagnosis misses a fault: node %d keeps %s-%d at the ISR %v: %v",
					faulty, admin.TopicName(t), p.Partition, p.ISR, all)
			}
		}
	}
	return nil
}
