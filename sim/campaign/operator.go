package campaign

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/exemption"
	"odradek/sim/workload/driver"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// Operator does what the log messages of the nodes advise (env.Advice), where the faults of the run make it
// necessary.
type Operator struct {
	w          *world.World
	plan       faults.Plan
	clients    *driver.Driver
	sendToAny  driver.Sender
	elects     bool         // electLongestLogs is running
	mustElect  bool         // a recovery of the quorum has announced that partitions stay offline
	inProgress map[int]bool // nodes, by index, whose vote is being restored
	restarts   int          // that wait for the repair of a disk, or for the next process
}

// StartOperator returns an Operator that follows the advice of all nodes from now on.
func StartOperator(w *world.World, plan faults.Plan, clients *driver.Driver) *Operator {
	o := &Operator{
		w: w, plan: plan, clients: clients, sendToAny: clients.NewSender("operator"), inProgress: map[int]bool{},
	}
	w.OnAdvice, w.AddsVoters = o.follow, func() bool { return len(o.inProgress) > 0 }
	return o
}

// operatorTimeout is how long the Operator may take after the faults have ended.
const operatorTimeout = 120 * time.Second

// Wait runs the world until the Operator has nothing left to do.
func (o *Operator) Wait() error {
	if !o.w.RunUntil(operatorTimeout, func() bool { return len(o.inProgress)+o.restarts == 0 }) {
		return errors.New("a voter did not get its vote back, or a node did not restart after the repair of its disk")
	}
	return nil
}

func (o *Operator) follow(n *world.Node, advice env.Advice) {
	isRestore := func(f faults.Fault) bool {
		return f.On == n.Index() && f.Kind == faults.FileDamage && f.File.Action == faults.Restore
	}
	switch advice.Action {
	case env.AddVoter:
		if !o.inProgress[n.Index()] && slices.ContainsFunc(o.plan, faults.Fault.DamagesQuorum) {
			o.inProgress[n.Index()] = true
			o.w.After(0, func() { o.addVoter(n, false) })
		}
	case env.RestartNode:
		o.restarts++
		o.restartAfterRepair(n, advice.Path, n.Incarnation())
	case env.ElectLongestLogs:
		isEverywhere := func(f faults.Fault) bool { return isOnAllNodes(o.plan, f, len(o.w.Nodes())) }
		if !o.elects && (o.mustElect || slices.ContainsFunc(o.plan, isEverywhere)) {
			o.elects = true
			o.w.After(0, o.electLongestLogs)
		}
	case env.DeleteReplica:
		// Only files that were restored under the running node can bring back truncated records. See "Limits" in
		// docs/internals/design.md.
		if o.w.Exempts(exemption.RestoreWhileRunning, slices.ContainsFunc(o.plan, isRestore)) {
			o.w.After(5*time.Second, func() { o.deleteReplica(n, advice.Path) })
		}
	}
}

// restartAfterRepair restarts a process of a node when one of its log directories works again.
func (o *Operator) restartAfterRepair(n *world.Node, dir string, process int) {
	o.w.After(o.w.RestartDelay, func() {
		if n.Incarnation() > process && n.Up() {
			o.restarts--
			return
		}
		if n.Incarnation() == process && !n.Disk().IsFailing(dir) {
			n.Restart()
		}
		o.restartAfterRepair(n, dir, process)
	})
}

// deleteReplica deletes the directory of a replica that is in neither ISR nor ELR.
func (o *Operator) deleteReplica(n *world.Node, dir string) {
	im := o.w.NewestImage()
	if im == nil {
		return
	}
	for t := range im.Topics() {
		for _, p := range t.Partitions {
			isMember := slices.Contains(slices.Concat(p.ISR, p.ELR), int32(n.Index())+1)
			if !isMember && path.Base(dir) == fmt.Sprintf("%s-%d", t.Name, p.Index) {
				n.Kill()
				n.Disk().RemoveAll(dir)
				n.Start()
			}
		}
	}
}

// addVoter restores the vote of a node as "odradek cluster add-voter" does:
// it describes the quorum, removes the node if it is still a voter, and adds it again.
// removed means that the node was already removed.
func (o *Operator) addVoter(n *world.Node, removed bool) {
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Version = 2
	t := kmsg.NewDescribeQuorumRequestTopic()
	t.Topic, t.Partitions = "__cluster_metadata", append(t.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req.Topics = append(req.Topics, t)
	o.send(n, removed, req, func(resp kmsg.Response) {
		quorum := resp.(*kmsg.DescribeQuorumResponse)
		if quorum.ErrorCode != 0 || len(quorum.Topics) == 0 || quorum.Topics[0].Partitions[0].ErrorCode != 0 {
			o.retry(n, removed)
			return
		}
		voters := quorum.Topics[0].Partitions[0].CurrentVoters
		at := slices.IndexFunc(voters, func(v kmsg.DescribeQuorumResponseTopicPartitionReplicaState) bool {
			return v.ReplicaID == int32(n.Index())+1
		})
		switch {
		case at >= 0 && removed:
			delete(o.inProgress, n.Index())
		case at >= 0:
			req := kmsg.NewPtrRemoveRaftVoterRequest()
			req.VoterID, req.VoterDirectoryID = voters[at].ReplicaID, voters[at].ReplicaDirectoryID
			o.send(n, false, req, func(kmsg.Response) { o.retry(n, false) })
		default:
			req := kafka.AddVoterRequest(n, cluster.VoterDirectory(n))
			o.send(n, true, req, func(kmsg.Response) { o.retry(n, true) })
		}
	})
}

// send sends a request to a random broker. After an error it starts again with addVoter.
func (o *Operator) send(n *world.Node, removed bool, req kmsg.Request, done func(kmsg.Response)) {
	o.sendToAny(req, func(resp kmsg.Response, err error) {
		if err != nil {
			o.retry(n, removed)
			return
		}
		done(resp)
	})
}

// retry calls addVoter again after a pause.
func (o *Operator) retry(n *world.Node, removed bool) {
	o.w.After(200*time.Millisecond, func() { o.addVoter(n, removed) })
}
