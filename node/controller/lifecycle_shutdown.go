package controller

import (
	"errors"

	"odradek/node/env"
	"odradek/node/message"
)

// shutdown stops the node cleanly: other brokers take over its partitions, the shards close their
// logs, and the metadata log is closed last.
func (l *lifecycle) shutdown() {
	if l.node.IsEnding() {
		return
	}
	l.node.Out.Logf(env.Info, "this node is shutting down")
	l.node.BeginShutdown()
	l.shutdownSince = l.node.Now.Mono
	l.dirs.Stalls.StopWaiting()
	if !l.node.HasStarted() {
		l.abortStart()
		return
	}
	l.registration.shutdown(l.closeShards)
}

// abortStart stops a node whose shards have not started. While it waits for the quorum it changes no log, so
// directories that were closed cleanly still are. Without a quorum no later start could close them again.
func (l *lifecycle) abortStart() {
	if l.startup == nil {
		l.node.Stop(nil)
		return
	}
	l.startup = nil
	l.node.Start(l.dirs.Set.RestoreCleanShutdownFiles, func(err error) {
		if err != nil {
			l.node.Out.Logf(env.Warn, "the next start treats this as an unclean shutdown: %v", err)
		}
		l.node.Stop(nil)
	})
}

// closeShards stops the shards. It first waits for the replay of old journals, but not longer than
// saving the logs may take.
func (l *lifecycle) closeShards() {
	switch {
	case l.dirs.Journals.HasPending() && l.node.Now.Mono < l.shutdownSince+message.MaxSaveTime:
		l.node.After(retryDelay, l.closeShards)
	case l.node.Shards == 0:
		l.closeFiles(nil)
	default:
		requestAll(l.node, message.StopRequest{}, l.closeFiles)
	}
}

// closeFiles closes the log directories and the metadata log, and stops the node.
func (l *lifecycle) closeFiles(reports []message.StopReport) {
	all := message.StopReport{ManifestEntries: message.EntriesByDir{}}
	for _, r := range reports {
		all = all.Add(r)
	}
	l.log.Replica.Resign() // saves the others an election timeout
	closeLog := l.log.Closer()
	if closeLog == nil { // it is being reopened in the other role
		l.node.Stop(all.Err)
		return
	}
	l.node.Start(func(t *env.Task) error {
		l.dirs.Close(t, all.ManifestEntries, all.Err == nil && all.UnsavedLogs == 0, l.registration.epoch)
		return closeLog(t)
	}, func(err error) { l.node.Stop(errors.Join(all.Err, err)) })
}
