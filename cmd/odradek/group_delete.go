package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/admin"
	"odradek/cmd/odradek/internal/cluster"
)

// groupDeleteCmd deletes groups, or committed offsets of groups.
type groupDeleteCmd struct {
	cluster.Flags
	Group []string `arg:"" help:"Names of the groups."`
	Topic []string `help:"Delete only the offsets of this topic, or of some partitions: topic:0,1. Repeatable." placeholder:"TOPIC[:P,P]" sep:"none"`
}

// Run deletes the groups or offsets, and returns the errors of those that could not be deleted.
func (c *groupDeleteCmd) Run() error {
	return c.WithClient(c.delete)
}

func (c *groupDeleteCmd) delete(ctx context.Context, cl *kgo.Client) error {
	if err := admin.AwaitCoordinators(ctx, cl, admin.GroupCoordinator, c.Group...); err != nil {
		return err
	}
	adm := kadm.NewClient(cl)
	var failed []error
	if len(c.Topic) > 0 {
		set, err := admin.ParsePartitions(ctx, adm, c.Topic)
		if err != nil {
			return err
		}
		for _, name := range c.Group {
			resp, err := adm.DeleteOffsets(ctx, name, set)
			if err == nil {
				err = resp.Error()
			}
			failed = append(failed, groupError(name, err))
		}
		return errors.Join(failed...)
	}
	for _, name := range c.Group {
		_, err := adm.DeleteGroup(ctx, name)
		failed = append(failed, groupError(name, err))
	}
	return errors.Join(failed...)
}

func groupError(name string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("group %s: %w", name, err)
}
