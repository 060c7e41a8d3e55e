package wire

import (
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestAllAPIsHaveErrorResponses(t *testing.T) {
	everyVersion(func(key, version int16) {
		if key == Raft || key == Forwarded || (key == int16(kmsg.DescribeLogDirs) && version < 3) {
			return // there is no response, or it has no error code
		}
		req := NewRequest(key)
		req.SetVersion(version)
		new(sentinelWriter).value(reflect.ValueOf(req).Elem(), "") // with one element in each array
		for _, code := range []int16{kerr.InvalidRequest.Code, kerr.NotController.Code} {
			resp := req.ResponseKind()
			resp.SetVersion(version)
			if err := resp.ReadFrom(ErrorResponse(req, code).AppendTo(nil)); err != nil || ErrorCode(resp) != code {
				t.Errorf("%s v%d: code %d and not %d, %v", KeyName(key), version, ErrorCode(resp), code, err)
			}
		}
	})
}

func TestAResponseWithoutErrorHasCodeZero(t *testing.T) {
	everyVersion(func(key, version int16) {
		if resp := NewRequest(key).ResponseKind(); resp != nil && ErrorCode(resp) != 0 {
			t.Errorf("%s: %d", KeyName(key), ErrorCode(resp))
		}
	})
}
