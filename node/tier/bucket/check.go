package bucket

import (
	"errors"
	"fmt"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/tier"
)

// checkTimeout limits each request at the start of a node.
const checkTimeout = 3 * time.Second

// Check returns an error if the node must not start with its store: the settings are wrong, or another cluster owns
// it. A store that does not answer is no reason.
func (k *Keeper) Check(t *env.Task) error {
	if !k.node.Config.HasStore() {
		return nil
	}
	err := k.check(t, tier.Requests{Timeout: min(k.requests.Timeout, checkTimeout)})
	switch {
	case err == nil || errors.Is(err, env.ErrCancelled):
		return err
	case errors.Is(err, env.ErrStoreDenied) || errors.Is(err, env.ErrStoreSetup) || errors.Is(err, ErrNotOwned):
		return fmt.Errorf("%v=%s: %w", config.OdradekRemoteURL, k.url(), err)
	}
	k.report(err)
	return nil
}

func (k *Keeper) check(t *env.Task, r tier.Requests) error {
	head, err := ReadHead(t, r)
	// A new one of several voters may still take over the id of the others.
	knowsCluster := k.history.End() > 0 || k.node.Config.ClusterID != "" || len(k.node.Config.Voters) <= 1
	switch {
	case err != nil:
		return err
	case head == nil:
		return k.checkConditions(t, r)
	case head.ClusterID != k.node.Image.ClusterID && knowsCluster:
		return head.errOtherCluster()
	}
	return nil // its owner has checked the conditions, and a trial must not write
}

// checkConditions tests that the store refuses a write whose condition does not hold.
func (k *Keeper) checkConditions(t *env.Task, r tier.Requests) error {
	key := fmt.Sprint("checks/", k.node.Rand.Int64())
	if err := r.Create(t, key, []byte("test")); err != nil {
		return err
	}
	for _, etag := range []string{`"0123456789abcdef0123456789abcdef"`, ""} {
		_, err := r.Do(t, env.Store{Kind: env.PutObject, Key: key, ETag: etag, Data: []byte("replaced")})
		if err == nil {
			err = fmt.Errorf("%w: it ignores the conditions If-Match or If-None-Match, with which two clusters are "+
				"kept apart. Use a store, or a version of it, that has conditional writes", env.ErrStoreSetup)
		}
		if !errors.Is(err, env.ErrCondition) {
			return errors.Join(err, r.Delete(t, []string{key}))
		}
	}
	return r.Delete(t, []string{key})
}
