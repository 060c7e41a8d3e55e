package conformance

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"sync"

	"odradek/internal/ports"
)

// StartCluster starts n Kafka nodes, each a broker and a controller, with ids from 1 and a
// subdirectory of setup.Dir each. It returns when all of them answer requests. The processes end
// with StopAll, or when ctx is done.
func StartCluster(ctx context.Context, setup Setup, n int) ([]*Kafka, error) {
	jars, err := FetchKafka(ctx)
	if err != nil {
		return nil, err
	}
	addrs, err := ports.ReserveAddrs(2 * n)
	if err != nil {
		return nil, err
	}
	var voters []string
	for i := range n {
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, addrs[n+i]))
	}
	quorum := map[string]string{"controller.quorum.voters": strings.Join(voters, ",")}
	nodes, failed := make([]*Kafka, n), make([]error, n)
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() {
			one := setup
			one.Dir = filepath.Join(setup.Dir, fmt.Sprint(i+1))
			one.Overrides = maps.Clone(setup.Overrides)
			if one.Overrides == nil {
				one.Overrides = map[string]string{}
			}
			one.Overrides["node.id"] = fmt.Sprint(i + 1)
			nodes[i], failed[i] = one.run(ctx, jars, i+1, addrs[i], addrs[n+i], quorum)
			if failed[i] == nil {
				failed[i] = nodes[i].node.AwaitReady(ctx)
			}
		})
	}
	all.Wait()
	if err := errors.Join(failed...); err != nil {
		return nil, errors.Join(err, StopAll(nodes))
	}
	return nodes, nil
}

// StopAll kills the nodes; nil stands for one that was never started. With SIGTERM the last
// nodes would wait for a quorum that no longer exists (controlled shutdown).
func StopAll(nodes []*Kafka) error {
	var failed []error
	for _, k := range nodes {
		if k != nil {
			failed = append(failed, k.Kill())
		}
	}
	return errors.Join(failed...)
}
