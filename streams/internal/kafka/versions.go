package kafka

import (
	"cmp"
	"errors"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/streams/internal/core"
)

// checkUpgrade compares the plan with the versions that have run. It does not wait for open transactions:
// each task repeats the check with its stable offsets.
func (c *Client) checkUpgrade(m *manifest) (accepted []string, err error) {
	var offsets kadm.OffsetResponses
	err = c.retry(func() error {
		offsets, err = c.admin.FetchOffsets(c.ctx, c.plan.Name)
		return cmp.Or(err, offsets.Error())
	})
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		return nil, c.failure("fetch committed offsets", err)
	}
	commits := core.Commits{}
	hasOffsets := false
	offsets.Each(func(o kadm.OffsetResponse) {
		hasOffsets = hasOffsets || o.At > 0
		commits[core.Partition{Topic: o.Topic, Index: o.Partition}] = core.Commit{Offset: o.At, Metadata: o.Metadata}
	})
	if err := m.refresh(); err != nil { // after the offsets, so that it has the versions that they name
		return nil, err
	}
	c.plan.Earlier = m.versions
	c.plan.Version.InheritsOffsets = m.versions.InheritOffsets() || (len(m.versions) == 0 && hasOffsets)
	return c.plan.CheckUpgrade(commits)
}

// recordVersion must be called before the first task starts. All members of the group then have this version,
// so an instance that was refused, or only waited for older ones, has not changed the list of versions.
func (c *Client) recordVersion() error {
	m, err := c.openManifest()
	if err != nil {
		return err
	}
	defer m.client.Close()
	accepted, err := c.checkUpgrade(m)
	if err != nil {
		return err
	}
	for _, change := range accepted {
		c.Log.Warn("a change that affects results was accepted", "change", change)
	}
	version := c.plan.Version
	if len(m.versions) == 0 && version.InheritsOffsets {
		c.Log.Warn("continuing at the offsets that another program has committed: tables of topics are filled, " +
			"but other stores lack the earlier records. To read all input, use another application name")
	}
	c.plan.Earlier = m.versions.With(version)
	if last := m.versions.Last(); last != nil && last.ID == version.ID {
		return nil
	}
	c.Log.Info("this version of the topology takes over", "version", version.ID)
	return m.write(versionPrefix+version.ID, version)
}
