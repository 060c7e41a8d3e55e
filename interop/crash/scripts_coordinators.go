package main

import (
	"cmp"
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func offsets(r *recorder) {
	r.start()
	p := r.create("t")
	r.begin()
	for offset := range int64(4) {
		r.commit(p, offset, offset+1)
	}
	r.stop(1)
}

func transactions(r *recorder) {
	r.start()
	a, b := r.create("a", fewPerSegment), r.create("b")
	r.begin()
	r.withClient(func(client *kgo.Client) {
		for _, end := range []kgo.TransactionEndTry{kgo.TryCommit, kgo.TryAbort, kgo.TryCommit, kgo.TryAbort} {
			r.transact(client, end, a, b)
		}
	}, kgo.TransactionalID("writer"))
	r.stop(1)
}

// share accepts records one by one. None may be delivered again.
func share(r *recorder) {
	r.start()
	p := r.create("t")
	r.do("configure the group", func(ctx context.Context) error {
		const group = 32 // the type of the resource
		request := kmsg.NewPtrIncrementalAlterConfigsRequest()
		request.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
			ResourceType: group, ResourceName: "workers",
			Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{
				{Name: "share.auto.offset.reset", Value: kadm.StringPtr("earliest")},
			},
		}}
		_, err := request.RequestWith(ctx, r.client)
		return err
	})
	r.begin()
	r.withClient(func(client *kgo.Client) {
		for offset := range int64(3) {
			r.produce(p, small)
			r.do("accept a record", func(ctx context.Context) error {
				fetches := client.PollFetches(ctx)
				client.MarkAcks(kgo.AckAccept, fetches.Records()...)
				return cmp.Or(fetches.Err(), client.FlushAcks(ctx))
			})
			r.expect("share group", shareStartIsAtLeast(offset+1))
		}
	}, kgo.ShareGroup("workers"), kgo.ConsumeTopics("t"), kgo.FetchMaxWait(10*pollInterval))
}

func shareStartIsAtLeast(lowest int64) claim {
	return func(ctx context.Context, c *cluster) error {
		request := kmsg.NewPtrDescribeShareGroupOffsetsRequest()
		request.Groups = []kmsg.DescribeShareGroupOffsetsRequestGroup{{
			GroupID: "workers",
			Topics:  []kmsg.DescribeShareGroupOffsetsRequestGroupTopic{{Topic: "t", Partitions: []int32{0}}},
		}}
		response, err := request.RequestWith(ctx, c.client)
		if err != nil {
			return err
		}
		groups := response.Groups
		if len(groups) != 1 || len(groups[0].Topics) != 1 || len(groups[0].Topics[0].Partitions) != 1 {
			return fmt.Errorf("the response lacks the partition: %+v", response)
		}
		p := groups[0].Topics[0].Partitions[0]
		if p.ErrorCode == 0 && p.StartOffset < lowest {
			return fmt.Errorf("%w start offset %d, instead of %d", errWrong, p.StartOffset, lowest)
		}
		return kerr.ErrorForCode(p.ErrorCode)
	}
}
