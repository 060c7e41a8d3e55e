package controller

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/wire"
)

func TestClientsCannotMakeTheMetadataTooLargeForASnapshot(t *testing.T) {
	n := newTestNode(t, "")
	n.active = &activeController{c: n.Controller}
	const key = "consumer.session.timeout.ms"
	long, value := strings.Repeat("x", 32_000), "50000"
	for i := range meta.MaxImageBytes / len(long) {
		n.image.MustReplay(n.image.Version()+1,
			&meta.ConfigRecord{ResourceType: meta.ResourceGroup, ResourceName: fmt.Sprint(i), Name: "a", Value: &long})
	}
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: "group",
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: key, Value: &value}},
	}}
	var code int16
	n.do(func() {
		n.active.handle(&wire.Sender{}, req, func(resp kmsg.Response, _ *kerr.Error) { code = wire.ErrorCode(resp) })
	})
	if code != kerr.PolicyViolation.Code {
		t.Error(kerr.ErrorForCode(code))
	}
	removal := &meta.ConfigRecord{ResourceType: meta.ResourceGroup, ResourceName: "0", Name: "a"}
	if err := n.image.CheckGrowth([]meta.Record{removal}); err != nil {
		t.Error(err)
	}
}
