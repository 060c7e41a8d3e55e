package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// groupDescribeCmd prints offsets, members or state of groups.
type groupDescribeCmd struct {
	cluster.Flags
	Group   []string `arg:"" optional:"" help:"Names of the groups; all groups if none is given."`
	Members bool     `xor:"what" help:"Show the members."`
	State   bool     `xor:"what" help:"Show the state."`
	Verbose bool     `help:"With --members: also show epochs and assigned partitions."`
}

// Run prints the groups.
func (c *groupDescribeCmd) Run() error {
	return c.WithClient(c.describe)
}

func (c *groupDescribeCmd) describe(ctx context.Context, cl *kgo.Client) error {
	names := c.Group
	if len(names) == 0 {
		all, err := admin.ListGroups(ctx, cl)
		if err != nil {
			return err
		}
		for _, g := range all {
			names = append(names, g.Group)
		}
	}
	var failed []error
	for i, name := range names {
		if i > 0 {
			fmt.Println()
		}
		failed = append(failed, c.describeGroup(ctx, cl, name))
	}
	return errors.Join(failed...)
}

func (c *groupDescribeCmd) describeGroup(ctx context.Context, cl *kgo.Client, name string) error {
	if err := admin.AwaitCoordinators(ctx, cl, admin.GroupCoordinator, name); err != nil {
		return err
	}
	adm, kind := kadm.NewClient(cl), "Share"
	g, err := admin.FindShareGroup(ctx, adm, name)
	if g == nil && err == nil {
		kind = "Consumer"
		g, err = admin.DescribeGroup(ctx, adm, name)
	}
	if err != nil {
		return err
	}
	if len(g.Members) == 0 && !c.State {
		fmt.Fprintf(os.Stderr, "%s group '%s' has no active members.\n", kind, name)
	}
	switch {
	case c.State:
		return console.PrintGroupState(os.Stdout, g)
	case c.Members:
		return console.PrintMembers(os.Stdout, g, c.Verbose)
	case g.Type == admin.ShareGroup:
		all, err := admin.ShareOffsets(ctx, adm, name)
		if err != nil {
			return err
		}
		return console.PrintShareOffsets(os.Stdout, g, all)
	}
	all, err := admin.FetchPositions(ctx, cl, g)
	if err != nil {
		return err
	}
	return console.PrintPositions(os.Stdout, g, all)
}
