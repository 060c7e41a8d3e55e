package cluster

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// acknowledgeTimeout bounds the wait for the results of acknowledgements.
const acknowledgeTimeout = 30 * time.Second

// Acknowledgements collects the failures of a share consumer's acknowledgements, which FlushAcks does not return.
type Acknowledgements struct {
	mu     sync.Mutex
	failed error // the first one since the last Flush
}

// Option returns the option that connects a client to a.
func (a *Acknowledgements) Option() kgo.Opt {
	return kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
		a.mu.Lock()
		defer a.mu.Unlock()
		for _, r := range results {
			if r.Err != nil && a.failed == nil {
				a.failed = fmt.Errorf("%s-%d: %w", r.Topic, r.Partition, r.Err)
			}
		}
	})
}

// Flush sends the pending acknowledgements. It returns nil if all since the last call have succeeded.
func (a *Acknowledgements) Flush(cl *kgo.Client) error {
	ctx, cancel := context.WithTimeout(context.Background(), acknowledgeTimeout)
	defer cancel()
	if err := cl.FlushAcks(ctx); err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	err := a.failed
	a.failed = nil
	return err
}
