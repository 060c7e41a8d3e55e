package meta

import (
	"cmp"
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// producerIDBlockSize is the number of producer ids that a broker gets at a time (KIP-730).
const producerIDBlockSize = 1000

// AllocateProducerIDs gives a broker the next block of producer ids (API key 67, v0). No
// block is given twice, even if the next request comes before the record is replayed, or if
// the record is lost. The ids of a lost record are not used.
func (c *Controller) AllocateProducerIDs(
	req *kmsg.AllocateProducerIDsRequest,
) ([]Record, *kmsg.AllocateProducerIDsResponse) {
	resp := req.ResponseKind().(*kmsg.AllocateProducerIDsResponse)
	if b := c.image.Broker(req.BrokerID); b == nil || b.Epoch != req.BrokerEpoch {
		resp.ErrorCode = kerr.StaleBrokerEpoch.Code
		return nil, resp
	}
	start := max(c.nextProducerID, c.image.NextProducerID())
	size := cmp.Or(c.Knobs.ProducerIDBlock, producerIDBlockSize)
	if start > math.MaxInt64-int64(size) {
		resp.ErrorCode = kerr.UnknownServerError.Code
		return nil, resp
	}
	c.nextProducerID = start + int64(size)
	resp.ProducerIDStart, resp.ProducerIDLen = start, size
	return []Record{&ProducerIdsRecord{req.BrokerID, req.BrokerEpoch, c.nextProducerID}}, resp
}
