package scale

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
)

const cordonedLogDirs = "cordoned.log.dirs"

// SetCordon closes a broker for new replicas (KIP-1066), or opens it again, and waits until that has taken effect. If
// the broker is stopped or does not comply, it notifies the operator and reports false.
func (c *Client) SetCordon(ctx context.Context, l *Layout, id int32, isCordoned bool) (bool, error) {
	if err := l.checkKnown(id); err != nil {
		return false, err
	}
	change := admin.ConfigChange{Kind: kmsg.ConfigResourceTypeBroker, Name: fmt.Sprint(id)}
	if isCordoned {
		change.Set = map[string]string{cordonedLogDirs: "*"}
	} else {
		change.Delete = []string{cordonedLogDirs}
	}
	if !l.brokers[id].isUp {
		c.notifyf("Broker %d is stopped, so its %s stays as it is.", id, cordonedLogDirs)
		return false, nil
	}
	if err := c.retry(ctx, func(ctx context.Context) error { return c.alterConfigs(ctx, change) }); err != nil {
		return false, fmt.Errorf("change %s of broker %d: %w", cordonedLogDirs, id, err)
	}
	hasEffect := c.await(ctx, func(ctx context.Context) bool {
		storage := c.storage(ctx, []int32{id}, admin.NoPartition)[id]
		return storage.Err == nil && storage.IsCordoned() == isCordoned
	})
	switch {
	case hasEffect || ctx.Err() != nil:
	case isCordoned:
		c.notifyf("Broker %d does not report a cordon; its version may be too old. New topics can get replicas on it.",
			id)
	default:
		c.notifyf("Broker %d stays cordoned. Remove %s from its configuration file, and restart it.",
			id, cordonedLogDirs)
	}
	return hasEffect, ctx.Err()
}

// voter is a voter of the metadata quorum.
type voter = kmsg.DescribeQuorumResponseTopicPartitionReplicaState

// voters returns the voters; none if the cluster has no metadata quorum of Kafka's kind.
func (c *Client) voters(ctx context.Context) (all []voter, _ error) {
	err := c.retry(ctx, func(ctx context.Context) error {
		resp, err := admin.DescribeQuorum(ctx, c.kafka)
		if err == nil {
			all = resp.Topics[0].Partitions[0].CurrentVoters
		}
		return err
	})
	if err != nil && !admin.IsUnsupported(err) {
		return nil, fmt.Errorf("describe the quorum: %w", err)
	}
	return all, nil
}

func voterIDs(voters []voter) (ids []int32) {
	for _, v := range voters {
		ids = append(ids, v.ReplicaID)
	}
	return ids
}

// Remove ends the membership of a node without replicas: it removes its vote, and then the registration of its broker.
// It notifies the operator of each step. A broker that is running loses only its vote, and the result is an error.
func (c *Client) Remove(ctx context.Context, id int32) error {
	l, err := c.Load(ctx)
	if err != nil {
		return err
	}
	voters, err := c.voters(ctx)
	if err != nil {
		return err
	}
	if err := l.checkKnown(id, voterIDs(voters)...); err != nil {
		return err
	}
	if n := l.replicasOn(id); n > 0 {
		return fmt.Errorf(`broker %d has %d replicas. Move them first with "odradek cluster drain %[1]d"`, id, n)
	}
	if i := slices.Index(voterIDs(voters), id); i >= 0 {
		if err := c.removeVoter(ctx, voters, i); err != nil {
			return err
		}
	}
	b, isRegistered := l.brokers[id]
	switch {
	case !isRegistered:
		return nil
	case b.isUp:
		return fmt.Errorf("broker %d is running, and would register again. Stop it, and run the command again", id)
	}
	if err := c.Send(ctx, &kmsg.UnregisterBrokerRequest{BrokerID: id}, kerr.BrokerIDNotRegistered); err != nil {
		return fmt.Errorf("unregister broker %d: %w", id, err)
	}
	c.notifyf("Removed broker %d.", id)
	return nil
}

func (c *Client) removeVoter(ctx context.Context, voters []voter, i int) error {
	id := voters[i].ReplicaID
	if len(voters) == 1 {
		return fmt.Errorf(`node %d is the only voter. Add another one first with "odradek cluster add-voter"`, id)
	}
	req := &kmsg.RemoveRaftVoterRequest{VoterID: id, VoterDirectoryID: voters[i].ReplicaDirectoryID}
	if err := c.Send(ctx, req, kerr.VoterNotFound); err != nil {
		return fmt.Errorf("remove voter %d: %w", id, err)
	}
	c.notifyf("Removed voter %d. The quorum has %d voters now.", id, len(voters)-1)
	return nil
}

// Send repeats a request until it succeeds. isDone is its error if an earlier attempt has had the effect.
func (c *Client) Send(ctx context.Context, req kmsg.Request, isDone error) error {
	err := c.retry(ctx, func(ctx context.Context) error { return admin.Do(ctx, c.kafka, req) })
	if errors.Is(err, isDone) {
		return nil
	}
	return err
}
