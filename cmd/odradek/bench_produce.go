package main

import (
	"fmt"
	"time"

	"odradek/cmd/odradek/internal/bench"
)

// produceFlags are the flags for how batches are produced.
type produceFlags struct {
	InFlight    int    `help:"Maximum number of unanswered requests per connection." default:"5"`
	Acks        string `help:"Required acknowledgements: all (or -1), 1 (leader only) or 0 (none)." enum:"all,-1,1,0" default:"all"`
	Compression string `short:"z" help:"Compression type: none, gzip, snappy, lz4 or zstd." enum:"none,gzip,snappy,lz4,zstd" default:"none"`
	RecordSize  int    `help:"Size of a record's value in bytes." default:"100"`
}

// applyTo returns l with the settings of these flags.
func (s produceFlags) applyTo(l bench.Load) (bench.Load, error) {
	var ok bool
	l.Acks, ok = map[string]int16{"all": -1, "-1": -1, "1": 1, "0": 0}[s.Acks]
	if !ok {
		return l, fmt.Errorf("invalid acks %q: must be all, -1, 1 or 0", s.Acks)
	}
	var err error
	l.Codec, err = parseRecordCodec(s.Compression)
	l.InFlight, l.RecordSize = s.InFlight, s.RecordSize
	return l, err
}

// benchProduceCmd measures produce throughput and latency.
type benchProduceCmd struct {
	benchFlags
	produceFlags
	BatchSize int           `help:"Size of a batch in bytes before compression; 0: 16384 (raw) or the client's default (franz)." default:"0"`
	Rate      float64       `help:"Batches (raw) or records (franz) per second over all connections; 0 for no limit." default:"0"`
	Warmup    time.Duration `help:"Time before the measurement that is not counted." default:"1s"`
	Duration  time.Duration `help:"Duration of the measurement." default:"10s"`
}

// Run produces for the given duration.
func (c *benchProduceCmd) Run() error {
	load, err := c.applyTo(bench.Load{BatchSize: c.BatchSize, Rate: c.Rate, Warmup: c.Warmup, Duration: c.Duration})
	if err != nil {
		return err
	}
	if c.Client == "raw" && load.BatchSize == 0 {
		load.BatchSize = 16384
	}
	return c.runBenchmark(load, func(s benchRun) ([]*bench.Result, error) {
		if c.Client == "franz" {
			r, err := bench.ProduceFranz(s.ctx, s.load, s.dial)
			return []*bench.Result{r}, err
		}
		r, err := bench.Produce(s.ctx, s.load)
		return []*bench.Result{r}, err
	})
}
