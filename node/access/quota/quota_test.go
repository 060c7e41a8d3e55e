package quota

import (
	"math"
	"net/netip"
	"strconv"
	"testing"
	"time"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/env"
)

var (
	alice, app, fallback = Name{true, "alice"}, Name{true, "app"}, Name{IsSet: true}
	client               = Client{"User:alice", "app"}
)

func TestTheMostSpecificEntityDecides(t *testing.T) {
	both, user, id := Entity{User: alice, ClientID: app}, Entity{User: alice}, Entity{ClientID: app}
	order := []struct{ entity, account Entity }{
		{both, both}, {Entity{User: alice, ClientID: fallback}, both}, {user, user},
		{Entity{User: fallback, ClientID: app}, both}, {Entity{User: fallback, ClientID: fallback}, both},
		{Entity{User: fallback}, user}, {id, id}, {Entity{ClientID: fallback}, id},
	}
	var l Limits
	l.Set(both, Fetch, 99) // a quota of another kind hides none
	for i, x := range order {
		l.Set(x.entity, Produce, float64(i+1))
	}
	for i, x := range order {
		if got, want := l.Find(Produce, client), (Quota{Account{Produce, x.account}, float64(i + 1)}); got != want {
			t.Errorf("got %#v, want %#v", got, want)
		}
		l.Set(x.entity, Produce, 0)
	}
	l.Set(both, Fetch, 0)
	if !l.IsEmpty() || l.Find(Produce, client).Rate != 0 {
		t.Errorf("%+v is left", l)
	}
}

// Kafka's formula is (rate - quota) / quota * time, with the rate measured over 10 seconds.
func TestTheThrottleTimeOfABurstIsKafkas(t *testing.T) {
	for _, x := range []struct {
		kind   Kind
		amount float64
		want   time.Duration
	}{
		{Produce, 1000, 0}, {Produce, 1500, 5 * time.Second}, {Request, 1050, 500 * time.Millisecond},
		{Request, 1500, time.Second}, {Fetch, 1e300, MaxThrottle},
	} {
		u := NewUsage(10, 1)
		if got := u.Add(time.Hour, Quota{Account{Kind: x.kind}, 100}, x.amount); got != x.want {
			t.Errorf("%+v: got %v", x, got)
		}
	}
}

// The throttle time is the shortest one after which the amounts of every interval are within the quota.
func TestThrottleTimesKeepEveryIntervalWithinTheQuota(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		u := NewUsage(rapid.Int64Range(0, 10).Draw(t, "windows"), 1)
		q := Quota{Rate: rapid.Float64Range(1, 1000).Draw(t, "rate")}
		now, usedSince := time.Duration(0), map[time.Duration]float64{}
		for range 30 {
			now += time.Duration(rapid.IntRange(1, 9000).Draw(t, "pause")) * time.Millisecond
			amount, want := rapid.Float64Range(0, 5000).Draw(t, "amount"), 0.0
			usedSince[now] = 0
			for start := range usedSince {
				usedSince[start] += amount
				want = max(want, usedSince[start]/q.Rate-(now-start+u.Burst).Seconds())
			}
			if got := u.Add(now, q, amount); math.Abs(got.Seconds()-want) > 0.001 {
				t.Fatalf("got %v, want %v s", got, want)
			}
		}
	})
}

func TestOnlyIdleAccountsAreRemoved(t *testing.T) {
	u, busy := NewUsage(10, 1), Quota{Rate: 1}
	u.Add(0, busy, 100)
	for i := range 10_000 {
		u.Add(time.Duration(i)*time.Millisecond,
			Quota{Account{Entity: Entity{ClientID: Name{true, strconv.Itoa(i)}}}, 1000}, 10)
	}
	if wait := u.Throttle(10*time.Second, busy); len(u.buckets) > minSweep || wait != 80*time.Second {
		t.Errorf("%d accounts; the busy one waits %v", len(u.buckets), wait)
	}
}

func TestNotANumberIsNoQuota(t *testing.T) {
	if Check(Entity{User: alice}, Request.String(), math.NaN()) == nil {
		t.Error("it is accepted")
	}
}

func TestConnectionsAreLimitedByAddressListenerAndBroker(t *testing.T) {
	var l Limits
	l.Set(Entity{IP: Name{true, "::ffff:192.0.2.1"}}, Connection, 2)
	l.Set(Entity{IP: fallback}, Connection, 50)
	for _, x := range []struct {
		listener, ip string
		perSecond    int
	}{{"OUTER", "192.0.2.1", 2}, {"SLOW", "192.0.2.2", 5}, {"OUTER", "192.0.2.2", 20}, {"INNER", "192.0.2.2", 50}} {
		var r ConnectionRates
		r.Configure(env.LimitConnections{Broker: 20, ExemptListener: "INNER", ByListener: map[string]float64{"SLOW": 5},
			ByAddress: l.AddressRates(), Window: time.Second, Burst: 10 * time.Second})
		accepted := 0
		for now := time.Duration(0); now < 10*time.Second; now += time.Millisecond {
			if delay, ok := r.Admit(now, x.listener, netip.MustParseAddr(x.ip)); ok {
				accepted, now = accepted+1, now+delay
			}
		}
		if want := 20 * x.perSecond; accepted < want || accepted > want+1 {
			t.Errorf("%+v: %d connections in 10 s", x, accepted)
		}
	}
}
