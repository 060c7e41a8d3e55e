package partition

import "github.com/twmb/franz-go/pkg/kerr"

// awaitAcks implements Partition.AwaitAcks.
func (l *Leader) awaitAcks(last int64, acks int16, w Waiter) {
	list, reached, result := &l.durableWaiters, l.local.log.AckLimit(), error(nil)
	if acks == AcksAll {
		list, reached, result = &l.commitWaiters, l.local.highWatermark, l.minISRError()
	}
	if last < reached {
		w.Done(result)
		return
	}
	list.add(last, w)
}

// minISRError returns the error for a producer with acks=all whose records are committed by fewer
// replicas than min.insync.replicas, or nil.
func (l *Leader) minISRError() error {
	if l.isUnderMinISR() {
		return kerr.NotEnoughReplicasAfterAppend
	}
	return nil
}

// acknowledgeDurable ends the waits of acks=1 for records that are durable now.
func (l *Leader) acknowledgeDurable() { l.durableWaiters.complete(l.local.log.AckLimit(), nil) }

// AwaitLogStart calls w when no replica that may become leader has records before an offset
// (KIP-107): those in ISR and ELR, and those whose brokers are active. It may call w at once.
func (l *Leader) AwaitLogStart(before int64, w Waiter) {
	if !l.local.leads() {
		w.Done(kerr.NotLeaderForPartition)
		return
	}
	l.startWaiters.add(before-1, w)
	l.startWaiters.complete(l.LowWatermark(), nil)
}

// LowWatermark returns the smallest log start offset of the replicas that may become leader
// (KIP-107), or -1 if one of them is not known.
func (l *Leader) LowWatermark() int64 {
	low := l.local.log.Start()
	for _, f := range l.followers {
		_, active := l.local.state.BrokerStatus(f.id)
		if active || l.local.state.IsElectable(f.id) {
			low = min(low, f.logStart)
		}
	}
	return low
}

// failWaiters ends all waits with an error.
func (l *Leader) failWaiters(err error) {
	l.durableWaiters.fail(err)
	l.commitWaiters.fail(err)
	l.startWaiters.fail(err)
}
