package active

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/meta"
	"odradek/node/wire"
)

func TestClientsCannotMakeTheMetadataTooLargeForASnapshot(t *testing.T) {
	c, driver := newTestController(t)
	image := c.node.Image
	const key = "consumer.session.timeout.ms"
	long, value := strings.Repeat("x", 32_000), "50000"
	for i := range (64 << 20) / len(long) {
		image.MustReplay(image.Version()+1,
			&meta.ConfigRecord{ResourceType: meta.ResourceGroup, ResourceName: fmt.Sprint(i), Name: "a", Value: &long})
	}
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: "group",
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: key, Value: &value}},
	}}
	var code int16
	driver.Do(func() {
		c.Handle(&wire.Sender{}, req, func(resp kmsg.Response, _ *kerr.Error) { code = wire.ErrorCode(resp) })
	})
	if code != kerr.PolicyViolation.Code {
		t.Error(kerr.ErrorForCode(code))
	}
	removal := &meta.ConfigRecord{ResourceType: meta.ResourceGroup, ResourceName: "0", Name: "a"}
	if _, err := c.decisions.Charge(limit.Client{}, []meta.Record{removal}); err != nil {
		t.Error(err)
	}
}
