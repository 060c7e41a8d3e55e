package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func metadataLog(id int) string { return nodeDir(id) + "/a/__cluster_metadata-0" }

func snapshot(r *recorder) {
	r.start()
	r.begin()
	for i := range 6 {
		r.create(fmt.Sprint("t", i))
	}
	r.await(`rename .*\.checkpoint`, `remove .*\.checkpoint$`)
	r.awaitIdle()
}

// vote has two voters, so that a leader needs the votes of both.
func vote(r *recorder) {
	r.start()
	r.create("before")
	r.kill(1)
	r.kill(2)
	r.begin()
	r.start()
	r.create("after")
	r.retry("describe the quorum", func(ctx context.Context) error {
		request := kmsg.NewPtrDescribeQuorumRequest()
		request.Topics = []kmsg.DescribeQuorumRequestTopic{
			{Topic: "__cluster_metadata", Partitions: []kmsg.DescribeQuorumRequestTopicPartition{{}}},
		}
		response, err := request.RequestWith(ctx, r.client)
		if err != nil || len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
			return errors.Join(errors.New("the quorum is not described"), err)
		}
		p := response.Topics[0].Partitions[0]
		if p.ErrorCode == 0 {
			r.expectBeforeStart("votes", bothHaveVoted(p.LeaderID, p.LeaderEpoch))
		}
		return kerr.ErrorForCode(p.ErrorCode)
	})
}

func bothHaveVoted(leader, epoch int32) claim {
	return func(_ context.Context, c *cluster) error {
		for id := 1; id <= 2; id++ {
			var state struct{ LeaderEpoch, VotedID int32 }
			text, err := os.ReadFile(c.path(metadataLog(id) + "/quorum-state"))
			if err := errors.Join(err, json.Unmarshal(text, &state)); err != nil {
				return err
			}
			if state.LeaderEpoch < epoch || (state.LeaderEpoch == epoch && state.VotedID != leader) {
				return fmt.Errorf("node %d has voted for %d in epoch %d, but its file has %s", id, leader, epoch, text)
			}
		}
		return nil
	}
}

// lostVoter damages the metadata log of a voter, which sets it aside.
func lostVoter(r *recorder) {
	r.start()
	r.produce(r.create("t"), small)
	r.stop(3)
	r.allowAlarms("^node 3")
	r.edit(metadataLog(3)+"/00000000000000000000.log", flipBit)
	r.begin()
	r.start()
	r.create("after")
	r.awaitIdle()
}

// hasISR returns an error unless a topic has a leader, and an ISR of some size.
func (c *cluster) hasISR(ctx context.Context, topic string, leader int32, size int) error {
	described, err := c.describe(ctx, topic)
	if err != nil {
		return err
	}
	if got := described.Partitions[0]; got.Leader != leader || len(got.ISR) != size {
		return fmt.Errorf("the leader is %d, and the ISR %v", got.Leader, got.ISR)
	}
	return nil
}

func (r *recorder) awaitISR(p *partition, leader int32, size int) {
	r.retry("wait for the ISR", func(ctx context.Context) error { return r.hasISR(ctx, p.topic, leader, size) })
}

// node2CanLead returns the claim that node 2, the preferred leader, can be elected, and then has the same records.
func node2CanLead(p *partition) claim {
	want := *p
	want.records = slices.Clone(p.records)
	return func(ctx context.Context, c *cluster) error {
		_, err := c.admin.ElectLeaders(ctx, kadm.ElectPreferredReplica, kadm.TopicsSet{want.topic: {0: {}}})
		if err := errors.Join(err, c.hasISR(ctx, want.topic, 2, 2)); err != nil {
			return err
		}
		return want.verify(ctx, c)
	}
}

// truncation lets node 2 lead, write records that node 1 never gets, and return as a follower.
func truncation(r *recorder) {
	r.start()
	p := r.createOn([]int32{2, 1}, "t", threePerSegment)
	r.produce(p, small)
	r.awaitISR(p, 2, 2)
	r.withClient(func(client *kgo.Client) {
		r.send(client, p, small, unknown) // the client learns of the leader
		r.kill(1)
		for _, size := range []int{small, large, small} {
			r.send(client, p, size, hidden)
		}
	}, kgo.SeedBrokers(r.nodes[1].Addr), kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
	r.awaitIdle()
	r.kill(2)
	r.do("start node 1", func(ctx context.Context) error { return start(ctx, r.nodes[0]) })
	r.awaitISR(p, 1, 1)
	r.produce(p, small)
	r.begin()
	r.start()
	r.await(`truncate .*node2/a/t-0/0+\.log`)
	r.awaitISR(p, 1, 2)
	r.expectBeforeStart("truncated records", filesLack(nodeDir(2)+"/a/t-0/*.log", slices.Clone(p.records[2:5])))
	r.produce(p, large, small)
	r.expect("when node 2 leads", node2CanLead(p))
	r.awaitIdle()
}

// repair damages one replica of a topic, and removes a segment of another.
func repair(r *recorder) {
	r.start()
	both := []int32{1, 2}
	damaged, shortened := r.createOn(both, "damaged", threePerSegment), r.createOn(both, "shortened", threePerSegment)
	r.produce(damaged, small, small, small, small)
	r.produce(shortened, small, small, small, small)
	r.stop(2)
	r.allowAlarms("^node 2|broker 2")
	r.edit(nodeDir(2)+"/a/damaged-0/00000000000000000000.log", flipBit)
	r.edit(nodeDir(2)+"/a/shortened-0/00000000000000000003.log", os.Remove)
	r.failOnce(".mend.tmp")
	r.begin()
	r.start()
	r.await(`rename .*damaged-0/0+\.log`)
	r.awaitISR(damaged, 1, 2)
	r.awaitISR(shortened, 1, 2)
	r.produce(shortened, large)
	r.produce(damaged, large)
	for _, p := range []*partition{damaged, shortened} {
		files := nodeDir(2) + "/a/" + p.topic + "-0/*.log"
		r.expectBeforeStart("files of "+p.topic, filesHave(files, p))
	}
	r.awaitIdle()
}
