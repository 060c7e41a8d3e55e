package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
)

// streamsResetCmd deletes the group and the internal topics of an application. The keys of the topic
// APP-topology name these topics, and the versions of the application. A prefix would also match the topics
// of APP-v2.
type streamsResetCmd struct {
	cluster.Flags
	App    string `arg:"" help:"Name of the application."`
	DryRun bool   `help:"Only print what would be deleted."`
}

// Run resets the application. If it is interrupted, it can be repeated.
func (c *streamsResetCmd) Run() error { return c.WithClient(c.reset) }

func (c *streamsResetCmd) reset(ctx context.Context, cl *kgo.Client) error {
	if err := admin.AwaitCoordinators(ctx, cl, admin.GroupCoordinator, c.App); err != nil {
		return err
	}
	adm, manifest := kadm.NewClient(cl), c.App+"-topology"
	topics, err := c.internalTopics(ctx, adm, manifest)
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		return errors.Join(c.printUnlisted(ctx, adm, nil), fmt.Errorf(
			"there is no topic %s: it was deleted, or application %s has not run since its last reset, "+
				"or does not use the Go library", manifest, c.App))
	} else if err != nil {
		return fmt.Errorf("read topic %s: %w", manifest, err)
	}
	err = c.delete("group "+c.App, func() error {
		_, err := adm.DeleteGroup(ctx, c.App)
		return err
	})
	if errors.Is(err, kerr.NonEmptyGroup) {
		return fmt.Errorf("application %s is running: stop all instances; "+
			"one that was killed counts until its timeout, by default 10 s", c.App)
	}
	if err == nil {
		err = c.printUnlisted(ctx, adm, topics)
	}
	for topics = append(topics, manifest); err == nil && len(topics) > 0; topics = topics[1:] {
		err = c.delete("topic "+topics[0], func() error {
			_, err := adm.DeleteTopic(ctx, topics[0])
			return err
		})
	}
	return err
}

// printUnlisted prints the topics that are named like internal ones of the application, but are neither listed nor
// named like those of another application. They remain if APP-topology was deleted by hand.
func (c *streamsResetCmd) printUnlisted(ctx context.Context, adm *kadm.Client, listed []string) error {
	all, err := adm.ListTopics(ctx)
	names := all.Names()
	for _, topic := range names {
		isOwner := func(manifest string) bool {
			app, ok := strings.CutSuffix(manifest, "-topology")
			return ok && len(app) > len(c.App) && isInternalTopic(app, topic)
		}
		if isInternalTopic(c.App, topic) && !slices.Contains(listed, topic) && !slices.ContainsFunc(names, isOwner) {
			fmt.Printf(
				"Kept topic %s, which %s-topology does not list. If it belongs to %[2]s: odradek topic delete %[1]s\n",
				topic, c.App)
		}
	}
	return err
}

// isInternalTopic reports whether a topic is named like an internal one of an application.
func isInternalTopic(app, topic string) bool {
	rest, ok := strings.CutPrefix(topic, app+"-")
	return ok && (rest == "progress" || strings.HasSuffix(rest, "-changelog") || strings.HasSuffix(rest,
		"-repartition"))
}

func (c *streamsResetCmd) delete(name string, do func() error) error {
	if c.DryRun {
		fmt.Printf("Would delete %s.\n", name)
		return nil
	}
	if err := do(); err == nil {
		fmt.Printf("Deleted %s.\n", name)
	} else if !errors.Is(err, kerr.GroupIDNotFound) && !errors.Is(err, kerr.UnknownTopicOrPartition) {
		return fmt.Errorf("delete %s: %w", name, err)
	}
	return nil
}

// internalTopics returns the topics that the manifest lists, in order.
func (c *streamsResetCmd) internalTopics(
	ctx context.Context, adm *kadm.Client, manifest string,
) (topics []string, err error) {
	ends, err := adm.ListEndOffsets(ctx, manifest)
	if err = errors.Join(err, ends.Error()); err != nil {
		return nil, err
	}
	reader, err := c.Dial(ctx, kgo.ConsumeTopics(manifest))
	if err != nil {
		return nil, err
	}
	defer reader.Close()
	for next := int64(0); next < ends[manifest][0].Offset && err == nil; {
		fetches := reader.PollFetches(ctx)
		for r := range fetches.RecordsAll() {
			next = r.Offset + 1
			if strings.HasPrefix(string(r.Key), "version ") {
				continue
			}
			if !isInternalTopic(c.App, string(r.Key)) {
				return nil, fmt.Errorf("key %q is not an internal topic of %s, so nothing was deleted", r.Key, c.App)
			}
			topics = append(topics, string(r.Key))
		}
		err = fetches.Err()
	}
	slices.Sort(topics)
	return slices.Compact(topics), err
}
