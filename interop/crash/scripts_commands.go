package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// store uploads segments, removes the local ones, restores a copy of the topic, and deletes the topic.
func store(r *recorder) {
	createStore := func(_ context.Context, c *cluster) error { return os.MkdirAll(c.path(storeDir), 0o755) }
	r.do("create the store", func(ctx context.Context) error { return createStore(ctx, r.cluster) })
	r.expectBeforeStart("store", createStore)
	r.do("leave an old temporary file", func(context.Context) error {
		path := r.path(storeDir + "/.odradek-temp~old")
		return errors.Join(os.WriteFile(path, nil, 0o644), os.Chtimes(path, time.Unix(1, 0), time.Unix(1, 0)))
	})
	r.begin()
	r.start()
	p := r.create("t", threePerSegment, "remote.storage.enable=true", "local.retention.ms=1000")
	r.produce(p, small, small, large, small)
	r.odradek(1, "backup flush -b {broker}")
	r.expectBeforeStart("store", succeeds(1, "backup verify {store}"))
	r.expect("backup", canBeRestored(p, "--from {store} --source t"))
	r.await(`remove .*t-0/0+\.log`)
	r.expect("backup", nil)
	r.deleteTopic(p)
	r.await(`remove backup/store/.*/.*/`)
	r.awaitIdle()
}

// canBeRestored returns the claim that "topic restore" copies all records of a partition.
func canBeRestored(p *partition, arguments string) claim {
	copied := &partition{topic: "copy", records: slices.Clone(p.records)}
	return func(ctx context.Context, c *cluster) error {
		if _, err := c.describe(ctx, copied.topic); err != nil {
			if err := succeeds(1, "topic restore copy -b {broker} "+arguments)(ctx, c); err != nil {
				return err
			}
		}
		return copied.verify(ctx, c)
	}
}

func format(r *recorder) {
	const command = "format --config {config} --standalone --cluster-id b2RyYWRlay1vcmFjbGUtMQ"
	r.expectBeforeStart("format", succeeds(1, command+" --ignore-formatted"))
	r.begin()
	r.odradek(1, command)
	r.expectBeforeStart("format", nil)
	r.start()
	r.produce(r.create("t"), small)
}

// kafkaFormat starts on the result of "kafka-storage format", which has a user.
func kafkaFormat(r *recorder) {
	const source, dir = "cmd/odradek/testdata/kafka_storage", "disk/node1/a"
	r.edit(dir, func(path string) error { return os.CopyFS(path, os.DirFS(source)) })
	r.do("sync the copy", func(context.Context) error {
		return filepath.WalkDir(r.path(dir), func(path string, _ fs.DirEntry, err error) error {
			return errors.Join(err, syncIfExists(path))
		})
	})
	r.expect("user", func(ctx context.Context, c *cluster) error {
		users, err := c.admin.DescribeUserSCRAMs(ctx, "alice")
		return errors.Join(err, users.Error())
	})
	r.begin()
	r.start()
}

// adopt gives a node to Kafka, adopts it, and does both again. An interrupted command is repeated, or undone.
func adopt(r *recorder) {
	const command, undo = "adopt --config {config}", "adopt --config {config} --undo"
	r.start()
	p, empty := r.create("t", threePerSegment), r.create("empty")
	r.produce(p, small, small, large, small)
	r.produce(empty, small)
	r.deleteRecords(p, 1)
	r.stop(1)
	r.begin()
	r.expectBeforeStart("adopt", succeeds(1, undo, command))
	r.odradek(1, undo)
	r.expectBeforeStart("a complete undo", hasFilesOf("Kafka", undo))
	r.expectBeforeStart("a complete undo", nil) // the removal of a claim is a moment for a power cut
	r.expectBeforeStart("adopt", succeeds(1, command))
	r.odradek(1, command)
	r.expectBeforeStart("adopt", nil)
	r.start()
	r.produce(p, small)
}

// hasFilesOf returns the claim that a command finds nothing to do.
func hasFilesOf(broker, command string) claim {
	return func(ctx context.Context, c *cluster) error {
		output, err := c.command(ctx, 1, command).CombinedOutput()
		if err != nil || !bytes.Contains(output, []byte("has the files of "+broker)) {
			return fmt.Errorf("the node does not have the files of %s: %s", broker, output)
		}
		return nil
	}
}

// recoverQuorum rebuilds the quorum with all three steps. An interrupted step is repeated.
func recoverQuorum(r *recorder) {
	const command = "cluster recover --config {config} "
	r.start()
	p := r.createOn([]int32{1, 2}, "t")
	r.produce(p, small, large)
	r.kill(1)
	r.kill(2)
	r.begin()
	steps := []struct {
		node int
		line string
	}{
		{2, command + "--save {dir}/saved/node2"},
		{1, command + "--from {dir}/saved/node2 --yes --force"},
		{2, command + "--join --yes"},
	}
	for i, step := range steps {
		r.expectBeforeStart(fmt.Sprint("step ", i+1), succeeds(step.node, step.line))
	}
	for i, step := range steps {
		r.odradek(step.node, step.line)
		r.expectBeforeStart(fmt.Sprint("step ", i+1), nil)
	}
	r.odradek(1, command+"--from {dir}/saved/node2 --yes") // there is nothing left to do
	r.start()
	r.produce(p, small)
}

// topicRestore restores a deleted topic from the files that the node keeps for a while.
func topicRestore(r *recorder) {
	kept := nodeDir(1) + "/a/t-0.*-delete"
	r.start()
	p := r.create("t")
	r.produce(p, small, large, small)
	r.begin()
	r.deleteTopic(p)
	r.await(`^sync .*-delete/0+\.log`)
	r.expectBeforeStart("kept files", filesHave(kept+"/*.log", p))
	copied := r.create("copy")
	copied.records = slices.Clone(p.records)
	r.setOutcome(copied, len(p.records), unknown)
	dirs, _ := filepath.Glob(r.path(kept)) // the command fails without one
	r.odradek(1, "topic restore copy -b {broker} "+strings.Join(dirs, " "))
	r.setOutcome(copied, len(p.records), committed)
}
