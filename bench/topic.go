package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

// newTopicName returns a name that no earlier round has used.
func newTopicName() string { return fmt.Sprint("round", time.Now().UnixMilli()) }

// makeTopic creates a topic unless it exists, and waits until it is visible. Kafka responds before.
func (b *broker) makeTopic(ctx context.Context, name string, partitions int32) error {
	client, err := b.newClient()
	if err != nil {
		return err
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	_, err = admin.CreateTopic(ctx, partitions, -1, nil, name)
	if err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return fmt.Errorf("create topic %s: %w", name, err)
	}
	return retry(ctx, 50*time.Millisecond, func() error {
		ends, err := admin.ListEndOffsets(ctx, name)
		if err == nil && len(ends[name]) != int(partitions) {
			err = fmt.Errorf("topic %s has %d of %d partitions", name, len(ends[name]), partitions)
		}
		return errors.Join(err, ends.Error())
	})
}

// deleteTopic deletes a topic, and waits until its disk space is free.
func (b *broker) deleteTopic(ctx context.Context, name string) error {
	client, err := b.newClient()
	if err != nil {
		return err
	}
	defer client.Close()
	if _, err := kadm.NewClient(client).DeleteTopic(ctx, name); err != nil {
		return fmt.Errorf("delete topic %s: %w", name, err)
	}
	return retry(ctx, 50*time.Millisecond, func() error {
		if b.hasFiles(name) {
			return fmt.Errorf("the files of the deleted topic %s remain", name)
		}
		return nil
	})
}
