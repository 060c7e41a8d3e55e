package controller

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"odradek/node/controller/clock"
	"odradek/node/controller/metalog"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/logdir"
	"odradek/node/message"
	"odradek/node/quorum"
	"odradek/node/tier/bucket"
)

// lifecycle starts and stops the node:
//
//	start: directories and metadata log are opened --> the log catches up --> loadIfCaughtUp: journals, manifests
//	   --> startShards --> registration --> clients are accepted --> shutdown (lifecycle_shutdown.go)
type lifecycle struct {
	node         *local.Node
	dirs         *logdir.Manager
	log          *metalog.Log
	registration *registration
	clock        *clock.Check
	store        *bucket.Keeper
	publisher    *publisher
	access       accessRules
	tick         func() // for every quorum.TickInterval

	startup       *logdir.Startup // what was found on disk, while the metadata log catches up; else nil
	shutdownSince time.Duration
}

// start reads what is on disk and joins the metadata quorum. fetchedID is the cluster id that another controller has
// reported; "": none was requested yet.
func (l *lifecycle) start(fetchedID string) {
	var startup *logdir.Startup
	l.node.Start(func(t *env.Task) (err error) {
		startup, err = l.open(t, fetchedID)
		return err
	}, func(err error) {
		switch {
		case errors.Is(err, logdir.ErrClusterUnknown):
			metalog.FetchClusterID(l.node, l.start)
		case err != nil:
			l.node.Stop(err)
		default:
			l.joinQuorum(startup)
		}
	})
}

// open opens the log directories and the metadata log. It first refuses data that this binary cannot read.
func (l *lifecycle) open(t *env.Task, fetchedID string) (*logdir.Startup, error) {
	if err := l.dirs.Set.RefuseKafkaData(t); err != nil {
		return nil, err
	}
	if err := metalog.RefuseNewerFormats(t, l.node.Config, false); err != nil {
		return nil, err
	}
	startup, err := l.dirs.Open(t, func() string { return cmp.Or(l.log.Replica.NewClusterID(), fetchedID) })
	if err != nil {
		return nil, err
	}
	if err := l.log.Open(t); err != nil {
		return nil, err
	}
	return startup, l.store.Check(t)
}

// joinQuorum starts the metadata log and the periodic checks.
func (l *lifecycle) joinQuorum(startup *logdir.Startup) {
	l.startup = startup
	l.node.Every(quorum.TickInterval, l.tick)
	l.node.Every(cmp.Or(l.node.Out.Knobs.DiskSpacePeriod, logdir.SpaceInterval), l.dirs.Space.Check)
	l.log.Start()
	if !l.node.Config.IsBroker() {
		l.node.Out.Emit(env.Ready{})
	}
}

// loadIfCaughtUp loads the log directories and starts the shards, once the metadata are as new as when the previous
// process stopped. With older metadata the shards would recreate deleted topics.
func (l *lifecycle) loadIfCaughtUp() {
	startup := l.startup
	if startup == nil || l.node.HasStopped() || !l.log.Replica.IsCaughtUp() {
		return
	}
	l.startup = nil
	l.dirs.Load(startup, func() { l.startShards(startup) })
}

// startShards sends the metadata and what was found on disk to the shards, and registers the broker.
func (l *lifecycle) startShards(startup *logdir.Startup) {
	if l.node.HasStopped() {
		return
	}
	image := l.node.Image
	startup.ClusterID = image.ClusterID
	startup.Version = image.Version()
	startup.Records = slices.Collect(image.Records())
	startup.Incarnation = l.registration.incarnation
	startup.AbsentDirs = l.dirs.Set.FindAbsent()
	l.node.SetStarted()
	l.access.warnOfSettings()
	warnOfIgnoredConfigs(l.node, startup.Records)
	l.publisher.publishSecurity()
	l.clock.Start()
	l.store.Start()
	l.node.Broadcast(message.Change{Startup: startup})
	l.dirs.Space.Check()
	l.registration.reportOfflineDirs()
	l.dirs.Journals.StartReplays()
	if l.node.Config.IsBroker() {
		l.registration.start()
	}
}
