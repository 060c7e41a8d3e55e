package admin

import (
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Elections are the results of ElectLeaders. The lists are sorted.
type Elections struct {
	Elected   []Partition // have a new leader
	NotNeeded []Partition // keep their leader
	Failed    map[Partition]error
}

// ElectLeaders requests elections in partitions; if none is named, in all that need one.
func ElectLeaders(
	ctx context.Context, to kmsg.Requestor, how kadm.ElectLeadersHow, partitions []Partition,
) (Elections, error) {
	req := kmsg.NewPtrElectLeadersRequest()
	req.ElectionType = int8(how)
	for topic, indexes := range ByTopic(partitions) {
		req.Topics = append(req.Topics, kmsg.ElectLeadersRequestTopic{Topic: topic, Partitions: indexes})
	}
	resp, err := send[kmsg.Response](ctx, to, req)
	if err != nil {
		return Elections{}, err
	}
	e := Elections{Failed: map[Partition]error{}}
	results := partitionErrors(resp)
	for _, p := range Sorted(results) {
		switch {
		case results[p] == nil:
			e.Elected = append(e.Elected, p)
		case errors.Is(results[p], kerr.ElectionNotNeeded):
			e.NotNeeded = append(e.NotNeeded, p)
		default:
			e.Failed[p] = results[p]
		}
	}
	return e, nil
}
