package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// SequenceAfter returns the sequence number n records after seq. It does not call the broker's
// own function, which would hide the broker's mistakes.
func SequenceAfter(seq int32, n int) int32 { return int32((int64(seq) + int64(n)) % (1 << 31)) }

// TransactionKey is the type of the keys in FindCoordinator that are transactional ids.
const TransactionKey = 1

// AddTxnPartition adds a partition to a request, unless it is there.
func AddTxnPartition(req *kmsg.AddPartitionsToTxnRequest, t Partition) {
	i := slices.IndexFunc(req.Topics, func(x kmsg.AddPartitionsToTxnRequestTopic) bool { return x.Topic == t.Topic })
	if i < 0 {
		i = len(req.Topics)
		req.Topics = append(req.Topics, kmsg.AddPartitionsToTxnRequestTopic{Topic: t.Topic})
	}
	if x := &req.Topics[i]; !slices.Contains(x.Partitions, t.Index) {
		x.Partitions = append(x.Partitions, t.Index)
	}
}

// ProducerSession is a producer id and an epoch. Two processes never get the same one.
type ProducerSession struct {
	ProducerID int64
	Epoch      int16
}
