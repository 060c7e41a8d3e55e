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

// AwaitCoordinators waits while a group or transactional id has no coordinator that can be reached, as on a cluster
// that has not used any yet, or just after a broker has stopped; franz-go does not. It returns ctx.Err, with the reason
// for the wait. Other errors are left to the caller's next request.
func AwaitCoordinators(ctx context.Context, cl *kgo.Client, of CoordinatorType, keys ...string) error {
	for _, key := range keys {
		for reason := checkCoordinator(ctx, cl, of, key); reason != nil; reason = checkCoordinator(ctx, cl, of, key) {
			if err := Sleep(ctx, retryBackoff); err != nil {
				return fmt.Errorf("%s: %w: %w", key, reason, err)
			}
		}
	}
	return nil
}

// checkCoordinator returns COORDINATOR_NOT_AVAILABLE, the error of a broker that cannot be reached, or nil.
func checkCoordinator(ctx context.Context, cl *kgo.Client, of CoordinatorType, key string) error {
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.CoordinatorType, req.CoordinatorKey, req.CoordinatorKeys = int8(of), key, []string{key}
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return ifUnreachable(err)
	}
	code, id := resp.ErrorCode, resp.NodeID
	if len(resp.Coordinators) > 0 {
		code, id = resp.Coordinators[0].ErrorCode, resp.Coordinators[0].NodeID
	}
	switch {
	case code == kerr.CoordinatorNotAvailable.Code:
		return kerr.CoordinatorNotAvailable
	case code != 0:
		return nil
	}
	if _, err := cl.Broker(int(id)).Request(ctx, noTopics()); err != nil {
		return ifUnreachable(err)
	}
	// franz-go looks the coordinator up again, at any broker and without a retry. It keeps the first result.
	var describe kmsg.Request = &kmsg.DescribeGroupsRequest{Groups: []string{key}}
	if of == TransactionCoordinator {
		describe = &kmsg.DescribeTransactionsRequest{TransactionalIDs: []string{key}}
	}
	_, err = cl.Request(ctx, describe)
	return ifUnreachable(err)
}

func ifUnreachable(err error) error {
	if IsUnreachable(err) {
		return err
	}
	return nil
}
