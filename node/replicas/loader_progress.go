package replicas

import (
	"time"

	"odradek/node/env"
)

// progressInterval is how long a shard opens logs before it says so, and the time between further lines.
const progressInterval = 2 * time.Second

// loadProgress is the state of logProgress. It describes a period in which the loader has work at each check.
type loadProgress struct {
	isBusy    bool
	since     time.Duration // the first check that has found work
	nextLine  time.Duration
	hasLogged bool
	started   int // logs whose opening has begun since the last check without work
}

// logProgress is called periodically. It logs how far the shard has come if opening logs takes long, as after a crash.
func (l *loader) logProgress() {
	p, now := &l.progress, l.shard.Now.Mono
	isBusy := l.loading > 0 || len(l.waitingForJournal) > 0
	elapsed := (now - p.since).Round(time.Second)
	switch {
	case !isBusy && p.hasLogged:
		l.shard.Out.Logf(env.Info, "shard %d has finished opening logs: %d in %v", l.shard.Index, p.started, elapsed)
		*p = loadProgress{}
	case !isBusy:
		*p = loadProgress{}
	case !p.isBusy:
		p.isBusy, p.since, p.nextLine = true, now, now+progressInterval
	case now >= p.nextLine:
		p.hasLogged, p.nextLine = true, now+max(progressInterval, elapsed/4)
		l.shard.Out.Logf(env.Info, "shard %d has been opening logs for %v: %d done, %d in progress, %d queued, "+
			"%d waiting for the replay of a journal. Requests for a partition wait until its log is open",
			l.shard.Index, elapsed, p.started-l.loading, l.loading, len(l.urgent)+len(l.queue),
			len(l.waitingForJournal))
	}
}
