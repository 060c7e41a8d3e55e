package tools

import (
	"cmp"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
	"odradek/node/config"
)

func addController(c *call) error {
	req, err := newVoter(c)
	if err == nil && !c.Has("dry-run") {
		err = c.admin.Do(req)
	}
	if err == nil {
		c.printf("%s controller %d with directory id %s and endpoints: %s\n",
			choose(c.Has("dry-run"), "DRY RUN of adding", "Added"),
			req.VoterID, console.FormatUUID(req.VoterDirectoryID),
			join(mapped(req.Listeners, console.FormatListener), ", "))
	}
	return err
}

// newVoter returns the request for the controller whose configuration is --command-config.
func newVoter(c *call) (*kmsg.AddRaftVoterRequest, error) {
	node, err := loadControllerConfig(c)
	if err != nil {
		return nil, err
	}
	p, err := readMetaProperties(node.MetadataDir())
	req := kmsg.NewPtrAddRaftVoterRequest()
	req.VoterID, req.VoterDirectoryID, req.TimeoutMillis = node.NodeID, p.DirectoryID, 30_000
	req.Listeners = mapped(node.AdvertisedControllers, func(l config.Listener) kmsg.AddRaftVoterRequestListener {
		return kmsg.AddRaftVoterRequestListener{Name: l.Name, Host: l.Host, Port: uint16(l.Port)}
	})
	return req, failIf(err != nil, "Unable to read meta.properties from %s", node.MetadataDir())
}

func loadControllerConfig(c *call) (*config.Broker, error) {
	const hint = " in configuration file. Is this a valid controller configuration file?"
	all, err := client.ReadProperties(c.Text("command-config"))
	if err := cmp.Or(err, failIf(all["node.id"] == "", "node.id not found"+hint),
		failIf(!strings.Contains(all["process.roles"], "controller"),
			"process.roles did not contain 'controller'"+hint)); err != nil {
		return nil, err
	}
	return c.LoadConfig(c.Text("command-config"))
}

func removeController(c *call) error {
	id, isDry := c.Int("controller-id"), c.Has("dry-run")
	dir, err := java.ParseUUID(c.Text("controller-directory-id"))
	if err != nil {
		return failf("Failed to parse --controller-directory-id: %v", err)
	}
	if !isDry {
		err = c.admin.Do(&kmsg.RemoveRaftVoterRequest{VoterID: id, VoterDirectoryID: dir})
	}
	if err != nil {
		return choose(c.Has("unregister"), unregisterHint("remove KRaft voter", id, err), err)
	}
	c.printf("%s KRaft controller %d with directory id %s\n",
		choose(isDry, "DRY RUN of removing", "Removed"), id, console.FormatUUID(dir))
	if c.Has("unregister") {
		return unregisterRemovedVoter(c, id)
	}
	return nil
}

func unregisterRemovedVoter(c *call, id int32) error {
	if !c.Has("dry-run") {
		if err := c.admin.Do(&kmsg.UnregisterControllerRequest{ControllerID: id}); err != nil {
			return unregisterHint("unregister controller", id, err)
		}
	}
	c.printf("%s KRaft controller %d\n", choose(c.Has("dry-run"), "DRY RUN of unregistering", "Unregistered"), id)
	return nil
}

func unregisterHint(operation string, id int32, err error) error {
	return failf("Failed to %s %d: %s. To unregister the controller from the cluster, "+
		"run `kafka-cluster.sh unregister-controller --id %[2]d`.", operation, id, java.Message(err))
}
