//go:build mutants

package producers

import (
	"math"
	"testing"

	"odradek/node/mutant"
)

func enableMutant(t *testing.T, id string) {
	t.Helper()
	if err := mutant.Enable(id); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { mutant.Enable("") })
}

func TestMutantD1TakesARetryForAGap(t *testing.T) {
	p := New()
	appends(t, p, 7, 0, 0, 2)
	enableMutant(t, "D1")
	expect(t, p, sent{id: 7, first: 2, count: 2}, outOfOrder)
}

func TestMutantD2RefusesSequencesAfterTheWrap(t *testing.T) {
	p := New()
	appends(t, p, 7, 0, math.MaxInt32-1)
	enableMutant(t, "D2")
	expect(t, p, sent{id: 7, first: 0, count: 2}, outOfOrder)
}

func TestMutantD5ForgetsAProducerWithItsRecords(t *testing.T) {
	p := New()
	appends(t, p, 7, 0, 0, 2)
	p.DropBefore(3)
	expect(t, p, sent{id: 7, first: 9, count: 2}, outOfOrder)
	p.DropBefore(4)
	expect(t, p, sent{id: 7, first: 9, count: 2}, "")
}
