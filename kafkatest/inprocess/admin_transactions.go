package inprocess

import (
	"cmp"
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
)

// abortTransactions aborts the open transaction of a transactional id, or of faults.All, and fences its producer, as
// the timeout of the transaction would. It reports whether there was one.
func (c *Cluster) abortTransactions(ctx context.Context, id string) (wasOpen bool, err error) {
	err = retry(ctx, func(ctx context.Context) error {
		all, err := c.admin.tools.ListTransactions(ctx, nil, nil)
		if len(all) > 0 {
			err = nil // it is that of a node that is not the coordinator
		}
		for other, txn := range all {
			if txn.State == "Ongoing" && (id == faults.All || id == other) {
				fenceErr := c.fenceProducer(ctx, other)
				wasOpen, err = wasOpen || fenceErr == nil, cmp.Or(err, fenceErr)
			}
		}
		return err
	})
	return wasOpen, err
}

func (c *Cluster) fenceProducer(ctx context.Context, id string) error {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.TransactionalID, req.TransactionTimeoutMillis = &id, int32(attemptTimeout.Milliseconds())
	resp, err := req.RequestWith(ctx, c.admin.client)
	if err != nil || resp.ErrorCode == kerr.ConcurrentTransactions.Code { // the abort has started
		return err
	}
	return kerr.ErrorForCode(resp.ErrorCode)
}
