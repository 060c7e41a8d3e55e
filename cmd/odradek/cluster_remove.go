package main

import (
	"context"

	"odradek/admin/scale"
	"odradek/cmd/odradek/internal/cluster"
)

// removeCmd ends the membership of a node, as a voter and as a broker.
type removeCmd struct {
	cluster.Flags
	Node int32 `arg:"" help:"The node.id. A broker must have no replicas, and be stopped."`
}

// Run removes the node.
func (c *removeCmd) Run() error {
	return withScaleClient(c.Flags, operationsToMove, func(ctx context.Context, cl *scale.Client) error {
		return cl.Remove(ctx, c.Node)
	})
}
