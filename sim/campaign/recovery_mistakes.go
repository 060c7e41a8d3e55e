package campaign

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/recovery"
	"odradek/sim/world"
)

// errAccepted means that "odradek cluster recover" has not refused a mistake of the operator.
var errAccepted = errors.New("cluster recover has accepted")

// checkRefusals tries mistakes of an operator. Each changes a correct request, and must be refused.
func checkRefusals(correct recovery.Request) error {
	other := *correct.Own
	other.NodeID, other.ClusterID = MaxNodes+1, "another cluster"
	hasClusterID := slices.ContainsFunc(append([]*recovery.Survey{correct.Own}, correct.Others...),
		func(s *recovery.Survey) bool { return s.ClusterID != "" })
	for _, mistake := range []struct {
		name    string
		applies bool
		make    func(*recovery.Request)
	}{
		{"the file of the node itself", true, func(q *recovery.Request) { q.Others = append(q.Others, q.Own) }},
		{"the file of another cluster", hasClusterID, func(q *recovery.Request) {
			q.Others = append(q.Others, &other)
		}},
		{"the metadata of an unknown node", true, func(q *recovery.Request) { q.MetadataOf = &other.NodeID }},
		{"an empty node without any file", correct.Own.IsEmpty(), func(q *recovery.Request) { q.Others = nil }},
	} {
		if !mistake.applies {
			continue
		}
		wrong := correct
		wrong.Others = slices.Clone(correct.Others)
		mistake.make(&wrong)
		if _, err := recovery.Decide(wrong); err == nil {
			return fmt.Errorf("%w %s", errAccepted, mistake.name)
		}
	}
	return nil
}

// checkTruncatedFile returns an error if a part of the file of --save is taken for a whole one.
func checkTruncatedFile(file []byte) error {
	if _, err := recovery.Decode(file[:len(file)/2], meta.TestLevel); err == nil {
		return fmt.Errorf("%w half of a file", errAccepted)
	}
	return nil
}

// checkAdvice returns an error unless the command looks whether each other voter is stopped, and says how it gets its
// vote back.
func (r *Recovery) checkAdvice(req recovery.Request, plan *recovery.Plan) error {
	for _, i := range r.Params.Cluster.Voters() {
		address := world.Addr(i, world.Controller)
		if i != r.chosen.Index() &&
			!(slices.Contains(req.ControllerAddresses(), address) && strings.Contains(plan.NextSteps(), address)) {
			return fmt.Errorf("%w a plan without the voter at %s", errAccepted, address)
		}
	}
	return nil
}

// checkJoinIsRefused returns an error if --join would set aside the log that was just rebuilt.
func checkJoinIsRefused(t *env.Task, req recovery.Request) error {
	rebuilt, err := recovery.Read(t, req.Config)
	if err != nil {
		return err
	}
	if recovery.CheckJoin(rebuilt) == nil {
		return fmt.Errorf("%w --join on the only voter", errAccepted)
	}
	return nil
}
