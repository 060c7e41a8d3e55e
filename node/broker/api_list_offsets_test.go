package broker

import (
	"math"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestNegativeTimestampsWithoutAMeaningAreRefused(t *testing.T) {
	for _, timestamp := range []int64{-7, -1 << 32, math.MinInt64 + 1, math.MinInt64} {
		p := &kmsg.ListOffsetsRequestTopicPartition{Timestamp: timestamp}
		code := checkListOffsets(&kmsg.ListOffsetsRequest{Version: 11}, p, false, nil)
		if code != kerr.UnsupportedVersion.Code {
			t.Errorf("timestamp %d: error code %d", timestamp, code)
		}
	}
}
