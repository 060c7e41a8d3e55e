package controller

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/quorum"
)

// The accident that damaged the metadata log of this node may have hit all nodes. So the log stays
// where it is until another controller is active, which has all committed records:
//
//	log damaged, or term and vote not restored --> another controller is active? -- no --> advice to recover
//	                                                     | yes
//	                             directory renamed, never deleted --> observer with an empty log

// damagedMetadata is the name of the first damaged metadata log that is set aside. Later ones get a
// number.
const damagedMetadata = "odradek-damaged-metadata"

// recoverAdvice is what to do if no controller has a usable metadata log.
const recoverAdvice = `stop all nodes and run "odradek cluster recover --config FILE" on ONE controller (docs/recovery.md)`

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
	pending    bool          // a request is in progress
}

// openLog opens the metadata log as a voter or as an observer. If the log is damaged and there are
// other controllers, it stays closed, see checkDamagedLog.
func (c *Controller) openLog(t *env.Task, votes bool) error {
	err := c.openReplica(t, votes)
	now := t.Now().Mono
	switch {
	case err == nil && c.quorum != nil && len(c.quorum.AwaitedVoters()) > 0:
		c.damagedLog = &damagedLog{searchFrom: now + termsTimeout, adviceAt: now + damageAdviceAfter}
	case !errors.Is(err, quorum.ErrLost):
		return err
	case len(c.otherControllers()) == 0:
		return fmt.Errorf("%s: %w. There is no other controller. Restore the directory, or %s", c.quorumOptions().Dir, err, recoverAdvice)
	default:
		t.Out().Logf(env.Error, "%s: %v. Waiting for another controller to become active", c.quorumOptions().Dir, err)
		c.damagedLog = &damagedLog{reason: err, adviceAt: now + damageAdviceAfter}
	}
	return nil
}

// otherControllers returns the addresses of the known controllers, without those of this node.
func (c *Controller) otherControllers() (all []string) {
	for _, v := range c.knownVoters() {
		if v.ID != c.config.NodeID {
			all = append(all, address(v))
		}
	}
	for _, at := range c.config.BootstrapServers {
		if !slices.ContainsFunc(c.config.AdvertisedControllers, func(l config.Listener) bool { return l.Address() == at }) {
			all = append(all, at)
		}
	}
	return all
}

// checkDamagedLog is called at each tick. It checks one controller after the other.
func (c *Controller) checkDamagedLog() {
	d := c.damagedLog
	if d == nil || c.hasStopped {
		return
	}
	if d.reason == nil && len(c.quorum.AwaitedVoters()) == 0 {
		c.damagedLog = nil
		return
	}
	if mutant.On("N2") { // N2: a damaged metadata log is set aside at once
		c.setDamagedLogAside()
		return
	}
	if c.Now.Mono >= d.adviceAt {
		d.adviceAt = c.Now.Mono + damageAdvicePeriod
		c.Out.Advisef(env.Advice{Action: env.RecoverCluster}, env.Error,
			"%v. No other controller is active, so %s is left as it is. Start all controllers. If they all run and none becomes active, %s",
			c.metadataDamage(), c.quorumOptions().Dir, recoverAdvice)
	}
	others := c.otherControllers()
	if d.pending || c.Now.Mono < d.searchFrom || len(others) == 0 {
		return
	}
	d.pending = true
	d.attempts++
	c.checkActive(others[d.attempts%len(others)], func(isActive bool) {
		d.pending = false
		if isActive && c.damagedLog == d && c.metadataDamage() != nil && !c.hasStopped {
			c.setDamagedLogAside()
		}
	})
}

// metadataDamage returns why this node cannot use its metadata log, or nil if it can.
func (c *Controller) metadataDamage() error {
	switch {
	case c.damagedLog == nil:
		return nil
	case c.damagedLog.reason != nil:
		return c.damagedLog.reason
	case len(c.quorum.AwaitedVoters()) == 0:
		return nil
	}
	return fmt.Errorf("quorum-state and %s are missing or damaged, and the voters %v have not reported their epochs",
		quorum.StateCopyFile, c.quorum.AwaitedVoters())
}

// checkActive finds out whether the controller at an address is the active one. Only that one
// describes the quorum.
func (c *Controller) checkActive(at string, done func(isActive bool)) {
	topic := kmsg.NewDescribeQuorumRequestTopic()
	topic.Topic, topic.Partitions = "__cluster_metadata", append(topic.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Topics = append(req.Topics, topic)
	l := c.NewLink(func() string { return at })
	l.Request(req, activeSearchTimeout, func(response kmsg.Response, err error) {
		l.Close()
		resp, _ := response.(*kmsg.DescribeQuorumResponse)
		hasResult := err == nil && resp.ErrorCode == 0 && len(resp.Topics) == 1 && len(resp.Topics[0].Partitions) == 1
		done(hasResult && resp.Topics[0].Partitions[0].ErrorCode == 0)
	})
}

// setDamagedLogAside renames the metadata log, and continues as an observer with an empty one.
func (c *Controller) setDamagedLogAside() {
	reason, old := c.metadataDamage(), c.quorum
	c.damagedLog, c.quorum, c.switchingRole = nil, nil, true
	c.Start(func(t *env.Task) error {
		if old != nil {
			if err := old.Close(t); err != nil {
				return err
			}
		}
		to, err := unusedPath(t, c.metadataDir, damagedMetadata)
		if err != nil {
			return err
		}
		if err := quorum.MoveAside(t, c.quorumOptions(), to); err != nil {
			return err
		}
		t.Out().Logf(env.Error, "%v. The active controller has the metadata, and this node copies them. Its own files were moved to %s. "+
			"Keep them until 'odradek cluster describe' shows this node without a lag", reason, to)
		return c.openReplica(t, false)
	}, func(err error) {
		c.switchingRole = false
		if err != nil {
			c.metadataLogFailed(fmt.Errorf("metadata log: %w", err))
			return
		}
		c.startReplica()
		if c.config.IsController() {
			c.watch.voterAdvice = c.logOutdatedVoter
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
