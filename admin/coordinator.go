package admin

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// CoordinatorType is what a coordinator is responsible for, numbered as in FindCoordinator.
type CoordinatorType int8

// The types of coordinators.
const (
	GroupCoordinator       CoordinatorType = 0
	TransactionCoordinator CoordinatorType = 1
)

// retryBackoff is the pause between two requests for a coordinator.
const retryBackoff = 20 * time.Millisecond

// AwaitCoordinators waits while a group or transactional id has no coordinator, as on a cluster that has not used
// any yet; franz-go does not. It returns ctx.Err, with the reason for the wait. Other errors are left to the
// caller's next request.
func AwaitCoordinators(ctx context.Context, cl *kgo.Client, of CoordinatorType, keys ...string) error {
	for _, key := range keys {
		for lacksCoordinator(ctx, cl, of, key) {
			select {
			case <-ctx.Done():
				return fmt.Errorf("%s: %w: %w", key, kerr.CoordinatorNotAvailable, ctx.Err())
			case <-time.After(retryBackoff):
			}
		}
	}
	return nil
}

// lacksCoordinator reports whether the cluster answers COORDINATOR_NOT_AVAILABLE for a key.
func lacksCoordinator(ctx context.Context, cl *kgo.Client, of CoordinatorType, key string) bool {
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.CoordinatorType, req.CoordinatorKey, req.CoordinatorKeys = int8(of), key, []string{key}
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return false
	}
	code := resp.ErrorCode
	if len(resp.Coordinators) > 0 {
		code = resp.Coordinators[0].ErrorCode
	}
	return code == kerr.CoordinatorNotAvailable.Code
}
