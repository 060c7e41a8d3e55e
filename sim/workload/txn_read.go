package workload

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
)

// read fetches the latest committed records of a partition as a part of a transaction. So transactions depend
// on one another, and the checker can look for the cycles that read_committed forbids (G1c).
func (p *txnProducer) read(t *transaction) {
	t.reads = false
	x := &cursor{topicPartition: p.txns.partitions[p.w.Rand.IntN(len(p.txns.partitions))]}
	node, epoch, known := p.client.leader(x.topicPartition)
	if !known {
		p.step()
		return
	}
	x.position, x.fetchEpoch = max(0, p.knownEnds[x.topicPartition]-p.w.Rand.Int64N(30)), epoch
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.MaxBytes, req.IsolationLevel, req.SessionEpoch = 12, 1<<20, 1, -1
	addFetchPartition(req, x, epoch, 1<<14)
	x.fetchID = p.history.InvokeFetch(p.process, p.now(), x.forChecker(),
		checker.Fetch{From: x.position, Seek: true, ReadCommitted: true})
	p.history.SetTxn(x.fetchID, t.number)
	p.client.send(node, req, false, func(resp kmsg.Response, err error) {
		got, ok := resp.(*kmsg.FetchResponse)
		if err != nil || !ok || len(got.Topics) == 0 || got.Topics[0].Partitions[0].ErrorCode != 0 {
			p.history.Fail(x.fetchID, p.now(), "refused")
		} else {
			reader := consumer{
				environment: p.environment,
				client:      p.client,
				params:      ConsumerParams{Version: req.Version, ReadCommitted: true},
				compressor:  p.compressor,
			}
			reader.readRecords(x, &got.Topics[0].Partitions[0])
		}
		p.step()
	})
}
