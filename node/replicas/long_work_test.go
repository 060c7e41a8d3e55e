package replicas

import (
	"testing"
	"time"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
)

func TestManyMarkersAreAppendedInTurns(t *testing.T) {
	s := newAppendOrder(1)
	var codes []MarkerResult
	MarkerRequest{make([]MarkerPart, 10_000)}.Serve(s.Set, 0, func(all []MarkerResult) { codes = all })
	turns := 0
	for ; codes == nil; turns++ {
		machine.NextTurn{}.Receive(s.Machine, 0)
	}
	if turns < 20 || len(codes) != 10_000 || codes[0].Code == 0 || codes[9999] != codes[0] {
		t.Errorf("%d results after %d turns; the first is %d", len(codes), turns, codes[0].Code)
	}
}

func TestABusyCleanerRestsForHalfOfTheTime(t *testing.T) {
	s := newAppendOrder(0)
	x, worked := &turn{c: &s.cleaner}, time.Duration(0)
	for isPaused := false; s.Now.Mono < 10*time.Minute; {
		s.Now.Mono += 100 * time.Millisecond
		if isPaused {
			isPaused = x.Throttle(0)
			continue
		}
		worked += 100 * time.Millisecond
		isPaused = x.Throttle(1)
	}
	if worked < 5*time.Minute || worked > 5*time.Minute+cleanerTurn {
		t.Errorf("it has worked for %v of 10 minutes", worked)
	}
}

// oneAboveQuota is a machine.Quotas with one client that is far above its quota.
type oneAboveQuota string

func (oneAboveQuota) Charge(*env.Cause, time.Duration)        {}
func (oneAboveQuota) ChargeFuture(*env.Cause, time.Duration)  {}
func (oneAboveQuota) ChargeProduced(*env.Cause, int)          {}
func (oneAboveQuota) ProducedExcess(*env.Cause) time.Duration { return 0 }

func (d oneAboveQuota) Excess(c *env.Cause) (time.Duration, bool) {
	if c.Principal == string(d) {
		return time.Hour, true
	}
	return 0, true
}

func TestLongBatchesOfAClientAboveItsQuotaDoNotDelayThoseOfOthers(t *testing.T) {
	s, b := newAppendOrder(1), batchOfZeros(t, 16<<20)
	s.Quotas = oneAboveQuota("a")
	for _, principal := range []string{"a", "a", "a", "b"} {
		s.Out.For(&env.Cause{Principal: principal}, func() { s.produce(principal, 0, b) })
	}
	if drains := s.run(); drains < 16 || drains > 32 || len(s.finished) != 4 {
		t.Errorf("%d responses after %d drains; one batch takes 16", len(s.finished), drains)
	}
}

// producedBytes is a machine.Quotas that counts the records that a node writes for clients.
type producedBytes struct {
	oneAboveQuota
	byPrincipal map[string]int
}

func (p producedBytes) ChargeProduced(c *env.Cause, bytes int) { p.byPrincipal[c.Principal] += bytes }

func TestABatchThatGrowsByTheCodecOfItsTopicCountsWithItsNewSize(t *testing.T) {
	s, charged := newAppendOrder(1), map[string]int{}
	s.Quotas = producedBytes{byPrincipal: charged}
	c := &s.Get(meta.PartitionKey{}).topic.config
	c.CompressionType, c.MaxMessageBytes = "uncompressed", 8<<20
	for principal, size := range map[string]int{"at once": 10_000, "in a task": 4 << 20} {
		b := batchOfZeros(t, size)
		s.Out.For(&env.Cause{Principal: principal}, func() { s.produce(principal, 0, b) })
		s.run()
		if total := len(b) + charged[principal]; total < size || total > size+100 {
			t.Errorf("%s: a value of %d bytes counts as %d", principal, size, total)
		}
	}
}
