package main

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/admin/scale"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// addVoterCmd adds a controller to the voters of the metadata quorum (KIP-853). A controller that
// is a voter already, under any directory id, is removed first. This is what a voter needs after
// it lost its storage, or after an older copy of it was restored.
type addVoterCmd struct {
	cluster.Flags
	Node     int32    `arg:"" help:"The controller's node.id. The controller must be running."`
	Listener []string `help:"Listener of the controller for other controllers; required if it is not a voter now. Repeatable." placeholder:"NAME://HOST:PORT"`
}

// Run removes the voter if necessary, and adds it with its current directory id.
func (c *addVoterCmd) Run() error { return c.WithClient(c.add) }

func (c *addVoterCmd) add(ctx context.Context, cl *kgo.Client) error {
	resp, err := admin.DescribeQuorum(ctx, cl)
	if err != nil {
		return fmt.Errorf("describe the quorum: %w", err)
	}
	add := kmsg.NewPtrAddRaftVoterRequest()
	add.VoterID = c.Node
	add.Listeners, err = c.voterListeners(resp.Nodes)
	if err != nil {
		return err
	}
	p := &resp.Topics[0].Partitions[0]
	known := false
	for _, v := range append(p.CurrentVoters, p.Observers...) { // observers last: they have the newer directory id
		if v.ReplicaID == c.Node {
			add.VoterDirectoryID, known = v.ReplicaDirectoryID, true
		}
	}
	if !known {
		return fmt.Errorf("node %d does not follow the metadata quorum: start it first", c.Node)
	}
	// A change of the voters can end a term or a connection, and voters update their listeners at any time. So a
	// request may have to be repeated, and each attempt has its own timeout.
	changes, ctx := scale.NewClient(cl, c.RequestTimeout, nil), context.WithoutCancel(ctx)
	for _, v := range p.CurrentVoters {
		if v.ReplicaID != c.Node {
			continue
		}
		remove := &kmsg.RemoveRaftVoterRequest{VoterID: v.ReplicaID, VoterDirectoryID: v.ReplicaDirectoryID}
		if err := changes.Send(ctx, remove, kerr.VoterNotFound); err != nil {
			return fmt.Errorf("remove voter %d: %s", c.Node, admin.Message(err))
		}
		fmt.Printf("Removed voter %d.\n", c.Node)
	}
	add.TimeoutMillis = int32(c.RequestTimeout.Milliseconds())
	if err := changes.Send(ctx, add, kerr.DuplicateVoter); err != nil {
		return fmt.Errorf("add voter %d: %w. Run the command again with --listener; this attempt had %s",
			c.Node, err, console.FormatListener(add.Listeners[0]))
	}
	fmt.Printf("Added voter %d.\n", c.Node)
	return nil
}

// voterListeners returns the listeners given by flag, or those that the quorum knows for the
// controller.
func (c *addVoterCmd) voterListeners(
	nodes []kmsg.DescribeQuorumResponseNode,
) (all []kmsg.AddRaftVoterRequestListener, err error) {
	l := kmsg.NewAddRaftVoterRequestListener()
	for _, text := range c.Listener {
		name, address, _ := strings.Cut(text, "://")
		host, port, err := net.SplitHostPort(address)
		if err != nil {
			return nil, fmt.Errorf("--listener %s: %w", text, err)
		}
		number, err := strconv.ParseUint(port, 10, 16)
		if err != nil {
			return nil, fmt.Errorf("--listener %s: %w", text, err)
		}
		l.Name, l.Host, l.Port = name, host, uint16(number)
		all = append(all, l)
	}
	if len(all) > 0 {
		return all, nil
	}
	for _, n := range nodes {
		for _, x := range n.Listeners {
			l.Name, l.Host, l.Port = x.Name, x.Host, x.Port
			if n.NodeID == c.Node {
				all = append(all, l)
			}
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("node %d is not a voter now: pass the listener where other controllers reach it, "+
			"--listener CONTROLLER://HOST:PORT", c.Node)
	}
	return all, nil
}
