package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"text/tabwriter"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/node/meta"
	"odradek/node/wire"
)

// clusterUpgradeCmd finalizes an upgrade: it raises the level of odradek.version. See docs/operate/upgrades.md.
type clusterUpgradeCmd struct {
	cluster.Flags
	Level  *int16 `help:"Level of odradek.version to finalize. Default: the highest that a node supports."`
	DryRun bool   `help:"Only check that the level can be finalized."`
}

// Run finalizes the level, or says which nodes prevent that.
func (c *clusterUpgradeCmd) Run() error { return c.WithClient(c.upgrade) }

func (c *clusterUpgradeCmd) upgrade(ctx context.Context, cl *kgo.Client) error {
	quorum, err := admin.DescribeQuorum(ctx, cl)
	if err != nil {
		return fmt.Errorf("describe the quorum: %w", err)
	}
	versions := wire.NodeVersionsIn(quorum)
	if versions == nil {
		return fmt.Errorf("the cluster has no feature %s: it does not run Odradek", meta.LevelFeature)
	}
	finalized, level := highestLevels(versions)
	if c.Level != nil {
		level = *c.Level
	}
	if err := updateLevel(ctx, cl, level, c.DryRun); err != nil {
		return err
	}
	switch {
	case level == finalized:
		fmt.Printf("Level %d of %s is finalized already.\n", level, meta.LevelFeature)
	case c.DryRun:
		fmt.Printf("Level %d of %s can be finalized. Nothing was changed.\n", level, meta.LevelFeature)
	default:
		fmt.Printf("Level %d of %s is finalized. Older versions cannot run any more.\n", level, meta.LevelFeature)
	}
	return nil
}

// highestLevels returns the highest level that a node has seen finalized, and the highest that one supports.
func highestLevels(versions []wire.NodeVersion) (finalized, supported int16) {
	for _, v := range versions {
		finalized, supported = max(finalized, v.Finalized), max(supported, v.Supported)
	}
	return finalized, supported
}

// updateLevel sends UpdateFeatures for odradek.version.
func updateLevel(ctx context.Context, cl *kgo.Client, level int16, validateOnly bool) error {
	const upgradeType = 1 // KIP-778
	req := kmsg.NewPtrUpdateFeaturesRequest()
	req.ValidateOnly = validateOnly
	req.FeatureUpdates = []kmsg.UpdateFeaturesRequestFeatureUpdate{
		{Feature: meta.LevelFeature, MaxVersionLevel: level, UpgradeType: upgradeType},
	}
	err := admin.Do(ctx, cl, req)
	if errors.Is(err, kerr.InvalidUpdateVersion) {
		return errors.New(admin.Message(err))
	}
	if err != nil {
		return fmt.Errorf("finalize level %d of %s: %w", level, meta.LevelFeature, err)
	}
	return nil
}

// printVersions prints the finalized level and the version of each node. The active controller knows them, if there
// is one. Otherwise only the levels of the brokers are known.
func printVersions(w io.Writer, ofController, ofBrokers []wire.NodeVersion) {
	byID := map[int32]wire.NodeVersion{}
	for _, v := range slices.Concat(ofBrokers, ofController) {
		byID[v.NodeID] = v
	}
	finalized, supported := highestLevels(slices.Concat(ofBrokers, ofController))
	fmt.Fprintf(w, "Finalized level of %s: %d", meta.LevelFeature, finalized)
	if finalized < supported {
		fmt.Fprint(w, "; the upgrade is not finalized and can be undone")
	}
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprint(t, "\n\nNODE\tSUPPORTED LEVEL\tVERSION\n")
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		level := fmt.Sprint(byID[id].Supported)
		if byID[id].Supported == wire.UnknownLevel {
			level = "no response"
		}
		fmt.Fprintf(t, "%d\t%s\t%s\n", id, level, cmp.Or(byID[id].Release, "-"))
	}
	t.Flush()
	fmt.Fprintln(w)
}

// brokerVersion returns the levels in a broker's response to ApiVersions.
func brokerVersion(ctx context.Context, broker kmsg.Requestor, id int32) wire.NodeVersion {
	resp, err := client.NewAPIVersionsRequest().RequestWith(ctx, broker)
	if err != nil {
		return wire.NodeVersion{NodeID: id, Supported: wire.UnknownLevel}
	}
	v := wire.NodeVersion{NodeID: id}
	for _, f := range resp.SupportedFeatures {
		if f.Name == meta.LevelFeature {
			v.Supported = f.MaxVersion
		}
	}
	for _, f := range resp.FinalizedFeatures {
		if f.Name == meta.LevelFeature {
			v.Finalized = f.MaxVersionLevel
		}
	}
	return v
}
