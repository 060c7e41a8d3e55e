package main

import (
	"errors"
	"time"

	"odradek/cmd/odradek/internal/bench"
)

// benchTransactionsCmd measures how many transactions are committed.
type benchTransactionsCmd struct {
	benchFlags
	produceFlags
	Records  int           `help:"Records in each transaction." default:"1"`
	Interval time.Duration `help:"Produce for at least this time before each commit."`
	Warmup   time.Duration `help:"Time before the measurement that is not counted." default:"1s"`
	Duration time.Duration `help:"Duration of the measurement." default:"10s"`
}

// Run commits transactions for the given duration. --connections is the number of producers.
func (c *benchTransactionsCmd) Run() error {
	if c.Records < 1 {
		return errors.New("--records must be at least 1")
	}
	load, err := c.applyTo(bench.Load{Warmup: c.Warmup, Duration: c.Duration})
	if err != nil {
		return err
	}
	return c.runBenchmark(load, func(s benchRun) ([]*bench.Result, error) {
		r, err := bench.ProduceTransactions(s.ctx, s.load,
			bench.TransactionSize{Records: c.Records, Interval: c.Interval}, c.Client == "raw", s.dial)
		return []*bench.Result{r}, err
	})
}
