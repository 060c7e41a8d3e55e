package main

import (
	"fmt"

	"odradek/cmd/odradek/internal/bench"
)

// benchFetchCmd measures fetch throughput over the records that a topic has.
type benchFetchCmd struct {
	benchFlags
	FillMB     int64 `name:"fill-mb" help:"Produce this many megabytes first."`
	RecordSize int   `help:"Size of a record's value in bytes, for --fill-mb." default:"100"`
	BatchSize  int   `help:"Size of a batch in bytes, for --fill-mb." default:"16384"`
	Verify     bool  `help:"Check the CRC of each batch." default:"true" negatable:""`
}

// Run fills the topic if asked, then reads it to its end.
func (c *benchFetchCmd) Run() error {
	const inFlight = 5
	load := bench.Load{
		InFlight:   inFlight,
		Acks:       1,
		BatchSize:  c.BatchSize,
		RecordSize: c.RecordSize,
		Bytes:      max(1, c.FillMB*1e6),
		Verify:     c.Verify,
	}
	return c.runBenchmark(load, func(s benchRun) ([]*bench.Result, error) {
		if c.FillMB > 0 {
			if _, err := bench.Produce(s.ctx, s.load); err != nil {
				return nil, err
			}
		}
		ranges, err := s.offsetRanges()
		if err != nil {
			return nil, err
		}
		if allEmpty(ranges) {
			return nil, fmt.Errorf("topic %s is empty: produce records first with --fill-mb", c.Topic)
		}
		return c.measure(s, ranges)
	})
}

func (c *benchFetchCmd) measure(s benchRun, ranges map[int32]bench.Range) ([]*bench.Result, error) {
	if c.Client == "franz" {
		r, err := bench.FetchFranz(s.ctx, s.load, ranges, s.dial)
		return []*bench.Result{r}, err
	}
	r, err := bench.Fetch(s.ctx, s.load, ranges)
	return []*bench.Result{r}, err
}

func allEmpty(ranges map[int32]bench.Range) bool {
	for _, r := range ranges {
		if r.Start < r.End {
			return false
		}
	}
	return true
}
