package broker

// A client above its quota gets its response at once, with a throttle time. No further request of the
// connection starts during that time, whether the client waits or not (KIP-219):
//
//	next request --> is the connection throttled? --no--> count it --> handler --> response with
//	      ^                    | yes                         |                     the throttle time
//	      '------ timer <------'<------- above the quota ----'

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/quota"
	"odradek/node/wire"
)

// throttle is the state of a connection in a cluster that has quotas.
type throttle struct {
	all    *quotas                        // of the shard
	resume func()                         // starts the requests that have waited
	quotas [quota.Request + 1]quota.Quota // of the connection's last request of each kind
	until  time.Duration                  // no request starts before this time

	client   quota.Client // of the last request
	isBroker bool         // the last request is from another broker
}

// Fired starts the requests that have waited.
func (t *throttle) Fired() { t.resume() }

// remaining returns how long the connection is throttled. t may be nil.
func (t *throttle) remaining() time.Duration {
	if t == nil {
		return 0
	}
	return max(0, t.until-t.all.machine.Now.Mono)
}

// millis returns the throttle time for a response. t may be nil.
func (t *throttle) millis() int32 { return int32(t.remaining().Milliseconds()) }

// extend throttles the connection for at least a duration.
func (t *throttle) extend(d time.Duration) { t.until = max(t.until, t.all.machine.Now.Mono+d) }

// charge counts an amount against a quota of the current request.
func (t *throttle) charge(k quota.Kind, amount float64) {
	t.extend(t.all.charge(t.quotas[k], amount))
}

// chargeTime counts processing time against request_percentage.
func (t *throttle) chargeTime(d time.Duration) { t.charge(quota.Request, 100*d.Seconds()) }

// scheduleResume reports whether the next request has to wait. Then it sets the timer for the end of the wait.
func (t *throttle) scheduleResume() bool {
	if t.remaining() == 0 {
		return false
	}
	t.all.machine.Timers.Set(t, t.until)
	return true
}

// cancelResume cancels the timer of scheduleResume.
func (t *throttle) cancelResume() { t.all.machine.Timers.Cancel(t) }

// findQuotas sets the quotas of the next request, which has an API key and may come from another broker. Without
// ACLs any client can claim that.
func (t *throttle) findQuotas(client quota.Client, key int16, isBroker, hasACLs bool) {
	limits := t.all.image.Quotas()
	t.client, t.isBroker = client, isBroker
	if isBroker {
		t.quotas[quota.Request] = quota.Quota{}
	} else {
		t.join(quota.Request, limits.Find(quota.Request, client))
	}
	switch kmsg.Key(key) {
	case kmsg.Produce:
		if isBroker && hasACLs { // dead letters of all tenants, which their senders have charged
			t.quotas[quota.Produce] = quota.Quota{}
		} else {
			t.join(quota.Produce, limits.Find(quota.Produce, client))
		}
	case kmsg.Fetch, kmsg.ShareFetch:
		t.quotas[quota.Fetch] = limits.Find(quota.Fetch, client) // above it, a fetch is empty and need not wait
	}
}

// restart ends the throttle time after a change of quotas; the next request joins its accounts again. A fetch that
// waits for records is counted against its new quota.
func (t *throttle) restart() {
	t.cancelResume()
	t.until = 0
	limitsFetch := t.quotas[quota.Fetch].Rate != 0
	clear(t.quotas[:])
	if limitsFetch {
		t.quotas[quota.Fetch] = t.all.image.Quotas().Find(quota.Fetch, t.client)
	}
}

// join sets a quota. A connection that is new to the account first waits for the account's throttle
// time, so that a client gains nothing by connecting again.
func (t *throttle) join(k quota.Kind, q quota.Quota) {
	if t.quotas[k] != q {
		t.extend(t.all.usage.Throttle(t.all.machine.Now.Mono, q))
	}
	t.quotas[k] = q
}

// chargeRequest counts a request that starts.
func (t *throttle) chargeRequest(frame []byte) {
	if wire.FrameKey(frame) == wire.Produce {
		t.charge(quota.Produce, float64(len(frame)))
	}
	t.chargeTime(requestOverhead + time.Duration(len(frame))*timePerByte)
	t.all.measureStep(t)
}

// report sets the throttle time of a response. It keeps and enforces one from the controller.
func (t *throttle) report(resp kmsg.Response) {
	if r, ok := resp.(kmsg.ThrottleResponse); ok {
		millis, _ := r.Throttle()
		t.extend(time.Duration(millis) * time.Millisecond)
		resp.(kmsg.SetThrottleResponse).SetThrottle(t.millis())
	}
}

// limitFetch limits a fetch to the bytes that the quota allows at once. It reports whether the client
// is above its quota already: then the response has no records.
func (t *throttle) limitFetch(req *kmsg.FetchRequest) (isThrottled bool) {
	if t.isBroker && readerOf(req, "").ReplicaID != -1 {
		t.quotas[quota.Fetch] = quota.Quota{} // a follower, or a repair
	}
	isThrottled = t.limitBytes(&req.MaxBytes)
	if t.quotas[quota.Fetch].Rate != 0 {
		req.MinBytes = min(req.MinBytes, req.MaxBytes)
	}
	return isThrottled
}

// limitBytes is limitFetch for the MaxBytes of any request.
func (t *throttle) limitBytes(maxBytes *int32) (isThrottled bool) {
	q, usage := t.quotas[quota.Fetch], &t.all.usage
	if q.Rate == 0 {
		return false
	}
	*maxBytes = int32(min(float64(*maxBytes), q.Rate*usage.Burst.Seconds()))
	return usage.Throttle(t.all.machine.Now.Mono, q) > 0
}

// chargeFetch counts the records of a response, and sets its throttle time.
func (t *throttle) chargeFetch(resp kmsg.Response, bytes int) {
	t.charge(quota.Fetch, float64(bytes))
	t.report(resp)
}
