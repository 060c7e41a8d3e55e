package metalog

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/quorum"
)

// The accident that damaged the metadata log of this node may have hit all nodes. So the log stays
// where it is until another controller is active, which has all committed records:
//
//	log damaged, or term and vote not restored --> another controller is active? -- no --> advice to recover
//	                                                     | yes
//	                             directory renamed, never deleted --> observer with an empty log

// Topic is the name of the metadata log in DescribeQuorum.
const Topic = "__cluster_metadata"

// recoverAdvice is what to do if no controller has a usable metadata log.
const recoverAdvice = `stop all nodes and run "odradek cluster recover --config FILE" on ONE controller ` +
	`(docs/operate/recovery.md)`

const (
	termsTimeout        = 5 * time.Second // for which a voter without term and vote waits for those of all others
	damageAdviceAfter   = 10 * time.Second
	damageAdvicePeriod  = time.Minute
	activeSearchTimeout = 2 * time.Second // of one request
)

// damagedLog is the state of a node that cannot use its metadata log.
type damagedLog struct {
	reason     error         // nil: the log is intact, and the voter waits for the terms of the others
	searchFrom time.Duration // when to begin to look for an active controller
	adviceAt   time.Duration // when to log the next advice
	attempts   int           // selects the next controller
	isPending  bool          // a request is in progress
}

// damage returns why this node cannot use its metadata log, or nil if it can.
func (r *role) damage() error {
	switch {
	case r.damaged == nil:
		return nil
	case r.damaged.reason != nil:
		return r.damaged.reason
	case len(r.replica.voter.AwaitedVoters()) == 0:
		return nil
	}
	return fmt.Errorf("quorum-state and %s are missing or damaged, and the voters %v have not reported their epochs",
		quorum.StateCopyFile, r.replica.voter.AwaitedVoters())
}

// checkDamage is called at each tick. While the log is damaged, it checks one controller after the other.
func (r *role) checkDamage() {
	d, now := r.damaged, r.node.Now.Mono
	if d == nil || r.node.HasStopped() {
		return
	}
	if r.damage() == nil {
		r.damaged = nil
		return
	}
	if now >= d.adviceAt {
		d.adviceAt = now + damageAdvicePeriod
		r.node.Out.Advisef(env.Advice{Action: env.RecoverCluster}, env.Error,
			"%v. No other controller is active, so %s is left as it is. Start all controllers. "+
				"If they all run and none becomes active, %s", r.damage(), r.replica.path(), recoverAdvice)
	}
	others := r.replica.OtherControllers()
	if d.isPending || now < d.searchFrom || len(others) == 0 {
		return
	}
	d.isPending = true
	d.attempts++
	checkActive(r.node.Machine, others[d.attempts%len(others)], func(isActive bool) {
		d.isPending = false
		if isActive && r.damaged == d && r.damage() != nil && !r.node.HasStopped() {
			r.setDamagedLogAside()
		}
	})
}

// checkActive finds out whether the controller at an address is the active one. Only that one
// describes the quorum.
func checkActive(m *machine.Machine, at string, done func(isActive bool)) {
	topic := kmsg.NewDescribeQuorumRequestTopic()
	topic.Topic = Topic
	topic.Partitions = append(topic.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Topics = append(req.Topics, topic)
	l := m.NewLink(func() string { return at })
	l.Request(req, activeSearchTimeout, func(response kmsg.Response, err error) {
		l.Close()
		resp, _ := response.(*kmsg.DescribeQuorumResponse)
		hasResult := err == nil && resp.ErrorCode == 0 && len(resp.Topics) == 1 && len(resp.Topics[0].Partitions) == 1
		done(hasResult && resp.Topics[0].Partitions[0].ErrorCode == 0)
	})
}

// setDamagedLogAside renames the metadata log, and continues as an observer with an empty one.
func (r *role) setDamagedLogAside() {
	if m := r.replica.monitor; m != nil {
		m.SettingAside()
	}
	reason := r.damage()
	r.damaged = nil
	old := r.beginSwitch()
	r.node.Start(func(t *env.Task) error {
		if old != nil {
			if err := old.Close(t); err != nil && !errors.Is(err, env.ErrNoSpace) {
				return err
			}
		}
		to, err := unusedPath(t, r.dirs.MetadataDir().Path, logdir.DamagedMetadata)
		if err != nil {
			return err
		}
		if err := r.dirs.AwaitSpace(t, func() error { return quorum.MoveAside(t, r.options(), to) }); err != nil {
			return err
		}
		if err := r.dirs.AwaitSpace(t, func() error { return quorum.MakeOutdated(t, r.options()) }); err != nil {
			return err
		}
		t.Out().Logf(env.Error, "%v. The active controller has the metadata, and this node copies them. "+
			"Its own files were moved to %s. "+
			"Keep them until 'odradek cluster describe' shows this node without a lag", reason, to)
		return r.openReplica(t, false)
	}, func(err error) {
		r.isSwitching = false
		if err != nil {
			r.fail(fmt.Errorf("metadata log: %w", err))
			return
		}
		r.start()
		if r.node.Config.IsController() {
			r.watch.adviseLater(r.logOutdatedVoter)
		}
	})
}

// unusedPath returns a path in dir that does not exist: name, or name with a number.
func unusedPath(t *env.Task, dir, name string) (string, error) {
	list := t.Do(env.Disk{Kind: env.List, Path: dir})
	if list.Err != nil {
		return "", fmt.Errorf("list %s: %w", dir, list.Err)
	}
	unused := name
	for n := 2; slices.ContainsFunc(list.Entries, func(e env.Entry) bool { return e.Name == unused }); n++ {
		unused = name + "." + strconv.Itoa(n) // with a dash it would be the name of a partition
	}
	return path.Join(dir, unused), nil
}
