package main

import (
	"context"
	"fmt"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// groupListCmd prints the names of all groups, sorted.
type groupListCmd struct {
	cluster.Flags
	State bool `help:"Also show the state of each group."`
	Type  bool `help:"Also show the type of each group."`
}

// Run prints the groups.
func (c *groupListCmd) Run() error {
	return c.WithClient(c.list)
}

func (c *groupListCmd) list(ctx context.Context, cl *kgo.Client) error {
	all, err := admin.ListGroups(ctx, cl)
	if err != nil {
		return err
	}
	if !c.State && !c.Type {
		for _, g := range all {
			fmt.Println(g.Group)
		}
		return nil
	}
	head := []string{"GROUP"}
	if c.Type {
		head = append(head, "TYPE")
	}
	if c.State {
		head = append(head, "STATE")
	}
	var rows [][]string
	for _, g := range all {
		row := []string{g.Group}
		if c.Type {
			row = append(row, g.Type)
		}
		if c.State {
			row = append(row, g.State)
		}
		rows = append(rows, row)
	}
	return console.PrintTable(os.Stdout, head, rows)
}
