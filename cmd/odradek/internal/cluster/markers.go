package cluster

import "github.com/twmb/franz-go/pkg/kgo"

// TakeLeadingMarkers returns the fetched transaction markers that directly follow the polled records of each
// partition. A consumer that ends commits the offsets after them, as Java's does; otherwise a lag would remain.
// All other fetched records are dropped. The client needs kgo.KeepControlRecords.
func TakeLeadingMarkers(cl *kgo.Client) (markers []*kgo.Record) {
	//lint:ignore SA1012 without a context, the client returns what it has and does not wait
	cl.PollFetches(nil).EachPartition(func(p kgo.FetchTopicPartition) {
		for _, r := range p.Records {
			if !r.Attrs.IsControl() {
				return
			}
			markers = append(markers, r)
		}
	})
	return markers
}
