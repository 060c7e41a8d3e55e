package txn

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
)

// list handles a ListTransactions request. It applies only the filter by duration, which ids without a
// transaction pass, as in Kafka. The others may be large: FilterList applies them once for all coordinators.
func (c *Coordinator) list(req *kmsg.ListTransactionsRequest) kmsg.Response {
	resp := &kmsg.ListTransactionsResponse{Version: req.Version}
	for _, id := range sortedKeys(c.transactions) {
		t := c.transactions[id]
		if req.DurationFilterMillis >= 0 && c.now.Wall-t.started <= req.DurationFilterMillis {
			continue
		}
		resp.TransactionStates = append(resp.TransactionStates, kmsg.ListTransactionsResponseTransactionState{
			TransactionalID:  id,
			ProducerID:       t.producer.ID,
			TransactionState: t.state.String(),
		})
	}
	return resp
}

// FilterList applies the filters by state, producer id and pattern to a response of coordinators. A pattern that
// coordinator.ParseRegex refuses has the error INVALID_REGULAR_EXPRESSION. pause is called after each slice of
// work; if it returns false, no more ids match.
func FilterList(req *kmsg.ListTransactionsRequest, resp *kmsg.ListTransactionsResponse, pause func() bool) {
	known, states := kmsg.TransactionStateStrings(), map[string]bool{}
	for _, state := range req.StateFilters {
		if slices.Contains(known, state) {
			states[state] = true
		} else {
			resp.UnknownStateFilters = append(resp.UnknownStateFilters, state)
		}
	}
	matches, err := newIDMatcher(req.TransactionalIDPattern, pause)
	if err != nil {
		resp.ErrorCode, resp.TransactionStates = kerr.InvalidRegularExpression.Code, nil
		return
	}
	producers := slices.Sorted(slices.Values(req.ProducerIDFilters))
	isFiltered := func(x kmsg.ListTransactionsResponseTransactionState) bool {
		_, isNamed := slices.BinarySearch(producers, x.ProducerID)
		return (len(req.StateFilters) > 0 && !states[x.TransactionState]) || (len(producers) > 0 && !isNamed) ||
			!matches(x.TransactionalID)
	}
	resp.TransactionStates = slices.DeleteFunc(resp.TransactionStates, isFiltered)
}

// newIDMatcher returns a function that reports whether a transactional id matches a pattern. All match a missing or
// empty one.
func newIDMatcher(pattern *string, pause func() bool) (func(id string) bool, error) {
	if pattern == nil || *pattern == "" {
		return func(string) bool { return true }, nil
	}
	regex, err := coordinator.ParseRegex(*pattern)
	done, goesOn := 0, true
	spend := func(work int) bool {
		done += work
		if goesOn && done >= coordinator.RegexSliceWork {
			done, goesOn = 0, pause()
		}
		return goesOn
	}
	return func(id string) bool { return regex.MatchesInSlices(id, spend) }, err
}
