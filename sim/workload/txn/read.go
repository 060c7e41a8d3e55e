package txn

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/logs"
)

// read fetches the latest committed records of a partition as a part of a transaction. So transactions depend
// on one another, and the checker can look for the cycles that read_committed forbids (G1c).
func (p *txnProducer) read(t *transaction) {
	t.reads = false
	x := &logs.Cursor{Partition: p.TxnPartitions[p.World.Rand.IntN(len(p.TxnPartitions))]}
	node, epoch, known := p.client.Leader(x.Partition)
	if !known {
		return
	}
	x.Position, x.FetchEpoch = max(0, p.KnownEnds[x.Partition]-p.World.Rand.Int64N(30)), epoch
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.MaxBytes, req.IsolationLevel, req.SessionEpoch = 12, 1<<20, 1, -1
	kafka.AddFetchPartition(req, x.Partition, x.Position, epoch, 1<<14)
	x.FetchID = p.History.InvokeFetch(p.process, p.Now(), x.ForChecker(),
		checker.Fetch{From: x.Position, Seek: true, ReadCommitted: true})
	p.History.SetTxn(x.FetchID, t.number)
	resp, err := p.script.Call(p.client, node, req)
	got, ok := resp.(*kmsg.FetchResponse)
	if err != nil || !ok || len(got.Topics) == 0 || got.Topics[0].Partitions[0].ErrorCode != 0 {
		p.History.Fail(x.FetchID, p.Now(), "refused")
	} else {
		p.reader.ReadRecords(x, &got.Topics[0].Partitions[0])
	}
}
