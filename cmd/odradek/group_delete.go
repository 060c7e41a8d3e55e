package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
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
			failed = append(failed, groupError(name, c.deleteOffsets(ctx, cl, name, set)))
		}
		return errors.Join(failed...)
	}
	for _, name := range c.Group {
		_, err := adm.DeleteGroup(ctx, name)
		failed = append(failed, groupError(name, err))
	}
	return errors.Join(failed...)
}

func (c *groupDeleteCmd) deleteOffsets(ctx context.Context, cl *kgo.Client, name string, set kadm.TopicsSet) error {
	adm := kadm.NewClient(cl)
	share, err := admin.FindShareGroup(ctx, adm, name)
	if err != nil {
		return err
	}
	if share == nil {
		resp, err := adm.DeleteOffsets(ctx, name, set)
		return cmp.Or(err, resp.Error())
	}
	if strings.Contains(strings.Join(c.Topic, ""), ":") {
		return errors.New("the offsets of a share group are deleted for whole topics: leave out the partitions")
	}
	return admin.Do(ctx, cl, admin.DeleteShareOffsetsRequest(name, set.Topics()))
}

func groupError(name string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("group %s: %w", name, err)
}
