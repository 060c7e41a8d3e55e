package limit

import (
	"fmt"
	"testing"

	"odradek/node/env"
	"odradek/node/machine"
)

// fill adds for a client until it is refused, and returns its amount.
func fill(r Rule, u *Usage, c Client) int64 {
	for r.Check(u, c, 1, 0) == nil {
		u.Add(c.Owner(), 1)
	}
	return u.Of(c.Owner())
}

func TestEachTenantLeavesRoomAndNoneGetsTheReserve(t *testing.T) {
	r, u := Rule{Metadata, 6400, 75}, new(Usage)
	for i, want := range []int64{4200, 1050, 263, 66, 16, 4, 1, 0} {
		if got := fill(r, u, Tenant(fmt.Sprint("User:", i))); got != want {
			t.Errorf("tenant %d gets %d, want %d", i, got, want)
		}
	}
	if got := fill(r, u, Client{}); got != 800 {
		t.Errorf("the reserve is %d", got)
	}
	if got := fill(r, new(Usage), Client{Principal: "User:ANONYMOUS"}); got != 6400 {
		t.Errorf("a cluster without logins gets %d", got)
	}
}

func TestOthersKeepSomeRoomAfterAnOverrun(t *testing.T) {
	l := &Ledger{machine: &machine.Machine{Out: env.NewOutbox(1)}}
	l.rules[Groups] = Rule{Groups, 6400, 75}
	l.Add(Groups, "User:a", 2*6400+1)
	if l.CheckOverrun("User:a", "x") == nil || l.CheckOverrun("User:b", "x") != nil {
		t.Error("the overrun is not that of its tenant")
	}
	r, u := l.rules[Groups], &l.usage[Groups]
	if tenant, node := fill(r, u, Tenant("User:b")), fill(r, u, Client{}); tenant != 100 || node != 800 {
		t.Errorf("another tenant gets %d, and a node %d", tenant, node)
	}
}
