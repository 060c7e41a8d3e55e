package acls

import (
	"odradek/node/env"
	"odradek/sim/workload/client"
)

// Phases returns what the clients do in a run.
func Phases(e *client.Env) client.Phases {
	r := &aclRounds{Env: e, topicIDs: map[string]env.UUID{}, produced: map[string]int64{}}
	start := func() {
		if e.Params.ACLs.Interval > 0 {
			e.StartScript(func(s *client.Script) { changeACLs(e, s) })
		}
		r.script = e.StartScript(r.run)
	}
	return client.Phases{Setup: r.createTopics, Start: start, Check: r.check}
}
