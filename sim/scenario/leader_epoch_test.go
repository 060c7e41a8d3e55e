package scenario_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/record"
)

// A consumer has read three records. The only replica loses them while it runs, and four others get their offsets.
func TestASoleReplicaThatLosesFilesGetsANewLeaderEpoch(t *testing.T) {
	for name, idle := range map[string]string{"open": "3600000", "closed": "1000"} {
		t.Run(name, func(t *testing.T) {
			c := newRackCluster(t, config.Setting{Key: "log.max.idle.ms", Value: idle},
				config.Setting{Key: "log.scrub.interval.ms", Value: "20000"})
			c.create([]int32{1})
			for range 3 {
				c.produce("lost")
			}
			epoch := record.Batch(c.fetch(0, 0, 13, 2, -1, 0).RecordBatches).PartitionLeaderEpoch()
			c.runFor(5 * time.Second)
			c.w.Nodes()[0].Disk().RemoveAll("/data/t-0")
			eventually(t, c.w, time.Minute, time.Second, "the log is empty", func() bool {
				p := c.fetch(0, 0, 13, 0, -1, 0)
				return p.ErrorCode == 0 && p.HighWatermark == 0
			})
			for range 4 {
				c.produce("new")
			}

			if code := c.fetch(0, 0, 13, 3, epoch, 0).ErrorCode; code != kerr.FencedLeaderEpoch.Code {
				t.Errorf("a fetch in the previous leader epoch gets error %d", code)
			}
			req := c.fetchRequest(0, 13, 3, -1, 0)
			req.Topics[0].Partitions[0].LastFetchedEpoch = epoch
			if p := c.request(0, req).(*kmsg.FetchResponse).Topics[0].Partitions[0]; p.DivergingEpoch.EndOffset != 0 {
				t.Errorf("the truncation is not reported: %+v, error %d", p.DivergingEpoch, p.ErrorCode)
			}
		})
	}
}
