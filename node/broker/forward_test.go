package broker

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/wire"
)

func TestRefusedConfigsOfOtherBrokersKeepTheirPlacesInTheResponse(t *testing.T) {
	names := []string{"2", "1", "3", "", "4"}
	replace, change := kmsg.NewPtrAlterConfigsRequest(), kmsg.NewPtrIncrementalAlterConfigsRequest()
	for _, name := range names {
		replace.Resources = append(replace.Resources,
			kmsg.AlterConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: name})
		change.Resources = append(change.Resources, kmsg.IncrementalAlterConfigsRequestResource{
			ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: name,
		})
	}
	for _, req := range []kmsg.Request{replace, change} {
		rest, merge := splitBrokerConfigs(&config.Broker{NodeID: 1}, req)
		resp := wire.ErrorResponse(rest, 0)
		merge(resp)
		var got, refused []string
		note := func(name string, code int16) {
			got = append(got, name)
			if code != 0 {
				refused = append(refused, name)
			}
		}
		switch resp := resp.(type) {
		case *kmsg.AlterConfigsResponse:
			for _, r := range resp.Resources {
				note(r.ResourceName, r.ErrorCode)
			}
		case *kmsg.IncrementalAlterConfigsResponse:
			for _, r := range resp.Resources {
				note(r.ResourceName, r.ErrorCode)
			}
		}
		if !slices.Equal(got, names) || !slices.Equal(refused, []string{"2", "3", "4"}) {
			t.Errorf("%T has %q, and refuses %q", resp, got, refused)
		}
	}
}
