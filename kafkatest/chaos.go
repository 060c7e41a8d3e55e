package kafkatest

import "odradek/faults"

// Chaos draws faults for the next 10 seconds, prints their plan, and carries it out in the background. The channel
// is closed when it is over. Keep the application busy until then. Most faults wait for a moment at which they
// matter, such as a commit. One seed has only some kinds of faults, so use [Seeds].
//
// The faults are those that a correct application survives: no record that was acknowledged with acks=all is lost.
// A write or a transaction can fail for good, and an application that [Cluster.Run] has started can be killed.
//
// The same seed and number of nodes give the same plan. They do not give the same run: the schedule of goroutines,
// the application's among them, is different each time, also inside testing/synctest.
func (c *Cluster) Chaos(seed uint64) <-chan struct{} { return c.nodes.Chaos(seed, 0) }

// Inject carries out a plan in the background, such as one that Chaos has printed. Its times count from now, and the
// faults at 0s have begun when Inject returns. The channel is closed when the last fault has ended; faults of
// requests, and those with a trigger, wait beyond that. Package faults describes the text.
//
//	cluster.Inject("at 1s node 0 crash 2s; from 2s to 6s net partition 1|0,2")
func (c *Cluster) Inject(plan string) <-chan struct{} {
	c.t.Helper()
	parsed, err := faults.Parse(plan)
	c.check("Inject", err)
	over, err := c.nodes.Inject(parsed)
	c.check("Inject", err)
	return over
}
