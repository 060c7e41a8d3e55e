package share

import (
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/models"
	"odradek/node/record"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

const (
	heldTopic   = "held-key"
	heldBatches = 12 // together they exceed the window of locks
	heldEvery   = 10 // records in a batch; the first has the held key
	heldBackoff = time.Second
)

// heldKeyProbe is a consumer of a group with key order:
//
//	hold the first record, and accept all other keys -> leave -> come back briefly, until the record is retried
//
// After an error it begins again with a new group and new records.
type heldKeyProbe struct {
	*shareAdmin
	first int64 // offset of the held record
	next  *kmsg.ShareFetchRequest
}

// checkHeldKey runs a probe to its end, when the faults have ended.
func (x *shareWorkload) checkHeldKey() error {
	problem := errors.New("its topic was not created")
	isDone := !x.Administers || x.play("held-key", func(c *shareClient) {
		x.OwnTopics = append(x.OwnTopics, heldTopic)
		t := x.CreateTopicWith(c.script, heldTopic, 1, x.Params.ConfigsWithoutRetention(x.Conditions.Cluster))[0]
		c.repeat(func() error {
			c.coordinator = -1
			a := &shareAdmin{shareClient: c, group: fmt.Sprint("held-", c.NewProcess()), partition: t}
			problem = (&heldKeyProbe{shareAdmin: a}).run()
			return problem
		})
	})
	return client.ErrorUnless(isDone, fmt.Sprint("share-liveness: a group with a held key: ", problem))
}

// backoff returns that of the group. Only some runs have one, because it alone removes the window of locks.
func (p *heldKeyProbe) backoff() time.Duration {
	if p.Group.Backoff == 0 {
		return 0
	}
	return heldBackoff
}

func (p *heldKeyProbe) run() error {
	err := p.setConfigs("odradek.share.ordering", "key", "share.partition.max.record.locks", "100",
		"share.record.lock.duration.ms", "60000",
		"odradek.share.retry.backoff.ms", fmt.Sprint(p.backoff().Milliseconds()))
	for _, step := range []func() error{p.produce, p.acceptOtherKeys, p.awaitRetry} {
		if err == nil {
			err = step()
		}
	}
	return err
}

// produce writes the records, and lets the group begin with them.
func (p *heldKeyProbe) produce() error {
	for i := range int64(heldBatches) {
		records := make([]record.Record, heldEvery)
		for key := range records {
			records[key] = record.Record{Timestamp: p.WallClock(), Key: []byte{byte(int(i+1) * key)}}
		}
		part := kmsg.ProduceRequestTopicPartition{Records: kafka.BuildBatch(record.NewBuilder(nil), records)}
		resp, err := p.callLeader(p.partition, &kmsg.ProduceRequest{
			Version: 12, Acks: -1, TimeoutMillis: 900, Topics: []kmsg.ProduceRequestTopic{
				{Topic: heldTopic, Partitions: []kmsg.ProduceRequestTopicPartition{part}},
			},
		})
		if err != nil {
			return err
		}
		base := resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].BaseOffset
		if i == 0 {
			p.first = base
		}
	}
	_, err := p.send(p.alterRequest(p.first))
	p.noteVersion()
	return err
}

// open lets the next fetch begin a session.
func (p *heldKeyProbe) open() {
	p.next = p.fetchRequest(fmt.Sprint("member-", p.NewProcess()))
	p.next.MaxWaitMillis, p.next.MaxRecords, p.next.MaxBytes = int32(heldBackoff.Milliseconds()/4), 500, 1<<20
}

// fetch returns the acquired offsets. It accepts them in the next request, except for the held one.
func (p *heldKeyProbe) fetch() (offsets []int64, err error) {
	resp, err := p.callLeader(p.partition, p.next)
	if err != nil {
		return nil, err
	}
	p.next.ShareSessionEpoch++
	acks := &p.next.Topics[0].Partitions[0].AcknowledgementBatches
	*acks = nil
	for _, t := range resp.(*kmsg.ShareFetchResponse).Topics {
		err = kerr.ErrorForCode(t.Partitions[0].AcknowledgeErrorCode)
		for _, r := range t.Partitions[0].AcquiredRecords {
			for offset := r.FirstOffset; offset <= r.LastOffset; offset++ {
				offsets = append(offsets, offset)
			}
		}
	}
	for _, offset := range offsets {
		if offset != p.first {
			*acks = append(*acks, kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{
				FirstOffset: offset, LastOffset: offset, AcknowledgeTypes: []int8{int8(models.Accept)},
			})
		}
	}
	return offsets, err
}

// close ends the session, which releases the held record.
func (p *heldKeyProbe) close() error {
	p.next.ShareSessionEpoch = -1
	_, err := p.fetch()
	return err
}

func (p *heldKeyProbe) acceptOtherKeys() error {
	const want, maxEmpty = 1 + heldBatches*(heldEvery-1), 12
	p.open()
	for got, empty := 0, 0; got != want; {
		offsets, err := p.fetch()
		got += len(offsets)
		if len(offsets) == 0 {
			empty++
			p.script.SleepFor(client.RetryAfter << (empty / 2))
		}
		if err != nil || empty == maxEmpty || got > want {
			return errors.Join(fmt.Errorf("it gets %d records instead of %d", got, want), err)
		}
	}
	return nil
}

// awaitRetry leaves, and then has sessions that are shorter than the backoff.
func (p *heldKeyProbe) awaitRetry() error {
	const visits = 6
	released := p.World.Now()
	for range visits {
		if err := p.close(); err != nil {
			return err
		}
		p.script.SleepFor(heldBackoff / 3)
		p.open()
		offsets, err := p.fetch()
		if err != nil {
			return err
		}
		if waited := p.World.Now() - released; len(offsets) > 0 {
			p.expect(waited >= p.backoff() || !p.OutvotesWrongClocks(), "its record is retried after only %v", waited)
			return p.close()
		}
	}
	return fmt.Errorf("its record is not retried after %v", p.World.Now()-released)
}
