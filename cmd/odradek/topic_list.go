package main

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
)

// topicListCmd prints the names of topics, sorted.
type topicListCmd struct {
	cluster.Flags
	ExcludeInternal bool `help:"Omit internal topics."`
}

// Run prints the topics.
func (c *topicListCmd) Run() error {
	return c.WithClient(c.list)
}

func (c *topicListCmd) list(ctx context.Context, cl *kgo.Client) error {
	all, err := admin.Topics(ctx, cl)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	for _, t := range all {
		if !c.ExcludeInternal || !t.IsInternal {
			fmt.Println(*t.Topic)
		}
	}
	return nil
}
