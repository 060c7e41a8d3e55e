package metalog

import (
	"errors"
	"fmt"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/logdir"
	"odradek/node/quorum"
)

// role opens the log as that of a voter or of an observer, and opens it again when that has to change:
//
//	voter ------ removed, directory new or restored, joins a running cluster ------> observer
//	observer --- added to the voters ----------------------------------------------> voter
//	either ----- log damaged (role_damaged.go), directory offline (role_dir.go) ---> observer with a new log
//
// Invariant: puller is set if and only if the replica is an observer.
type role struct {
	node      *local.Node
	dirs      *logdir.Set
	replica   *Replica
	history   *history
	guard     *Guard
	watch     *watch
	owner     quorum.Owner
	newPuller func() *puller
	onStarted func() // a log was opened and started

	puller      *puller
	isSwitching bool        // the log is being opened again
	hasLostVote bool        // the node was a voter; its log may still name it
	damaged     *damagedLog // nil: the log can be used
}

// options returns the options for opening the log.
func (r *role) options() quorum.Options {
	return quorum.Options{
		Dir: r.replica.path(), ClusterID: r.node.Image.ClusterID,
		Self: r.replica.self(), Voters: r.replica.configuredVoters(), History: &r.history.known,
		Owner: r.owner, Tasks: &r.node.Tasks, Rand: r.node.Rand, CheckRecord: recordCheck(r.node.Config),
		SegmentBytes: segmentBytes(r.node.Config),
	}
}

// segmentBytes returns metadata.log.segment.bytes, unless a test has set a size that this does not allow.
func segmentBytes(c *config.Broker) int64 {
	if size, _ := c.OptionalInt(config.InternalMetadataLogSegmentBytes); size > 0 {
		return size
	}
	return c.Int(config.MetadataLogSegmentBytes)
}

// startsAsVoter reports whether this node starts as a voter. In a dynamic quorum it must already
// be one; other controllers start as observers until they are added. A damaged log counts as that
// of a voter; open handles it.
func (r *role) startsAsVoter(t *env.Task) (votes bool, err error) {
	settings := r.node.Config
	switch {
	case !settings.IsController():
		return false, nil
	case settings.HasDynamicQuorum(), r.dirs.MetadataDir().Path != settings.MetadataDir():
		votes, err = quorum.HasVote(t, r.options())
	default:
		votes, err = quorum.MayVote(t, r.options())
	}
	if errors.Is(err, quorum.ErrLost) {
		return true, nil
	}
	return votes, err
}

// open opens the log. If it is damaged and there are other controllers, it stays closed, see checkDamage.
func (r *role) open(t *env.Task, asVoter bool) error {
	err := r.openReplica(t, asVoter)
	now := t.Now().Mono
	switch {
	case err == nil && asVoter && len(r.replica.voter.AwaitedVoters()) > 0:
		r.damaged = &damagedLog{searchFrom: now + termsTimeout, adviceAt: now + damageAdviceAfter}
	case !errors.Is(err, quorum.ErrLost):
		return err
	case len(r.replica.OtherControllers()) == 0:
		return fmt.Errorf("%s: %w. There is no other controller. Restore the directory, or %s",
			r.replica.path(), err, recoverAdvice)
	default:
		t.Out().Logf(env.Error, "%s: %v. Waiting for another controller to become active", r.replica.path(), err)
		r.damaged = &damagedLog{reason: err, adviceAt: now + damageAdviceAfter}
	}
	return nil
}

// openReplica opens the replica, and gives an observer its puller.
func (r *role) openReplica(t *env.Task, asVoter bool) error {
	err := r.dirs.AwaitSpace(t, func() error { return r.replica.open(t, r.options(), asVoter) })
	if err == nil && !asVoter {
		r.puller = r.newPuller()
	}
	return err
}

// join starts the log for the first time.
func (r *role) join() {
	r.start()
	r.searchRunningCluster(0)
	if r.node.Config.IsController() && r.puller != nil && !r.replica.observer.MayVote() {
		r.watch.adviseLater(r.logOutdatedVoter)
	}
}

// start starts the voter or the puller after the log was opened.
func (r *role) start() {
	if r.replica.voter != nil {
		r.replica.voter.Start(r.node.Now, r.node.Out)
	} else if r.puller != nil {
		r.puller.pull()
	}
	r.onStarted()
}

// beginSwitch stops using the log, and returns it; nil if it is not open.
func (r *role) beginSwitch() openLog {
	if r.puller != nil {
		r.puller.stop()
	}
	r.isSwitching, r.puller = true, nil
	return r.replica.detach()
}

// switchIfDue changes the role of this node if necessary.
func (r *role) switchIfDue() {
	voter, observer := r.replica.voter, r.replica.observer
	if r.replica.hasReachedTarget() {
		observer.ResolveOutdated()
	}
	switch {
	case r.isSwitching || r.node.IsEnding():
	case r.isDirOffline():
		r.leaveDir()
	case voter != nil && voter.Outdated() && voter.ShouldObserve():
		r.watch.adviseLater(r.logOutdatedVoter)
		r.reopen(false)
	case voter != nil && voter.ShouldObserve():
		r.becomeObserver()
	case !r.replica.hasReachedTarget():
	case observer.MayVote() && r.replica.HasVoter(r.replica.self()):
		r.node.Out.Logf(env.Info, "this node is a voter of the metadata quorum now")
		r.hasLostVote = false
		r.watch.adviseLater(nil)
		r.reopen(true)
	case r.hasLostVote && len(observer.Voters()) > 0: // a quorum that is being created has no voters in its log yet
		r.hasLostVote = false
		r.watch.adviseLater(r.logNotVoter)
	}
}

// becomeObserver gives up the vote of a node that the quorum does not count as a voter.
func (r *role) becomeObserver() {
	r.hasLostVote = true
	r.reopen(false)
}

// reopen closes the log and opens it again in the other role.
func (r *role) reopen(asVoter bool) {
	old := r.beginSwitch()
	r.node.Start(func(t *env.Task) error {
		if q, ok := old.(*quorum.Quorum); ok {
			if err := r.dirs.AwaitSpace(t, func() error { return q.PrepareObserving(t) }); err != nil {
				return err
			}
		}
		// On a full disk the log is closed without a checkpoint, and is recovered as after a crash.
		if err := old.Close(t); err != nil && !errors.Is(err, env.ErrNoSpace) {
			return err
		}
		convertFiles := quorum.MakeObserver
		if asVoter {
			convertFiles = quorum.MakeVoter
		}
		if err := r.dirs.AwaitSpace(t, func() error { return convertFiles(t, r.options()) }); err != nil {
			return err
		}
		return r.open(t, asVoter)
	}, func(err error) {
		r.isSwitching = false
		if err != nil {
			r.fail(fmt.Errorf("metadata log: %w", explainHistory(r.replica.path(), err)))
			return
		}
		r.start()
	})
}

// logNotVoter informs the operator that this controller is not a voter.
func (r *role) logNotVoter() {
	r.node.Out.Advisef(env.Advice{Action: env.AddVoter}, env.Warn,
		"node %d is not a voter of the metadata quorum: it was removed, or its directory is new. "+
			"It continues as an observer, and its broker keeps serving. To make it a voter, run on any node: %s",
		r.node.ID(), r.replica.addVoterCommand())
}

// logOutdatedVoter informs the operator that the metadata log of this voter is an older copy.
func (r *role) logOutdatedVoter() {
	r.node.Out.Advisef(env.Advice{Action: env.AddVoter}, env.Error,
		"the metadata log in %s is older than what this voter had acknowledged: the directory was restored "+
			"from a backup, or lost files. Its vote could undo committed changes, so node %d continues as an "+
			"observer; its broker keeps serving. The quorum has one voter less. "+
			"To make it a voter again, run on any node: %s. If other files of the directory may be older, too: "+
			"stop the node, delete odradek-manifest in its log directories, and start it",
		r.replica.path(), r.node.ID(), r.replica.addVoterCommand())
}
