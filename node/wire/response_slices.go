package wire

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// DescribedConfigs is a response to DescribeConfigs that is encoded in several steps, because each
// resource has dozens of configs:
//
//	size | correlation id | [tags: 0] | throttle time | number of resources | first slice | next ... | [tags: 0]
type DescribedConfigs struct {
	Version        int16
	ThrottleMillis int32
	slices         [][]byte
	count          int
}

// Add encodes more resources.
func (d *DescribedConfigs) Add(resources []kmsg.DescribeConfigsResponseResource) {
	resp := &kmsg.DescribeConfigsResponse{Version: d.Version, Resources: resources}
	all := appendResponseBody(nil, resp)
	start, end := len(d.appendStart(nil, len(resources))), len(all)-len(d.tags())
	d.slices, d.count = append(d.slices, all[start:end]), d.count+len(resources)
}

func (d *DescribedConfigs) isFlexible() bool {
	return (&kmsg.DescribeConfigsResponse{Version: d.Version}).IsFlexible()
}

// appendStart appends the fields before the resources.
func (d *DescribedConfigs) appendStart(dst []byte, resources int) []byte {
	dst = kbin.AppendInt32(dst, d.ThrottleMillis)
	if d.isFlexible() {
		return kbin.AppendCompactArrayLen(dst, resources)
	}
	return kbin.AppendArrayLen(dst, resources)
}

// tags returns the empty tagged fields at the end.
func (d *DescribedConfigs) tags() []byte {
	if d.isFlexible() {
		return []byte{0}
	}
	return nil
}

// Pieces returns the whole response, in pieces.
func (d *DescribedConfigs) Pieces(corrID int32) [][]byte {
	start := d.appendStart(appendResponseHeader(nil, corrID, d.isFlexible()), d.count)
	pieces := append(append([][]byte{start}, d.slices...), d.tags())
	size := 0
	for _, p := range pieces {
		size += len(p)
	}
	setSize(start, size)
	return pieces
}
