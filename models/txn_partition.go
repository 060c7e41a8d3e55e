package models

import (
	"fmt"
	"slices"
)

// TxnPartition is a partition in the model of transactions.
type TxnPartition struct {
	all    *Transactions
	name   string
	isKept func() bool
	open   map[int64]int16 // the epochs of the open transactions, by producer id
	seen   map[int64]int16 // the highest epochs of markers, by producer id
}

// AddPartition adds an empty partition. isKept reports whether it exists and keeps its committed records. Partitions
// of deleted topics may have the same name.
func (x *Transactions) AddPartition(name string, isKept func() bool) *TxnPartition {
	p := &TxnPartition{all: x, name: name, isKept: isKept, open: map[int64]int16{}, seen: map[int64]int16{}}
	x.partitions[name] = append(x.partitions[name], p)
	return p
}

// Append is the step that stores a batch of a transaction. The first one needs the partition in that transaction.
func (p *TxnPartition) Append(producer TxnProducer) error {
	if epoch, isOpen := p.open[producer.ID]; isOpen && epoch == producer.Epoch {
		return nil
	}
	t := p.all.byProducer[producer.ID]
	isAdded := t != nil && !t.Phase.isIdle() && t.writer == producer && slices.Contains(t.Partitions, p.name)
	if !isAdded || producer.Epoch < p.seen[producer.ID] {
		return fmt.Errorf("%s: %s: a batch of %+v begins a transaction; the markers have reached epoch %d, "+
			"and the coordinator has %+v", txnBatchIsVerified, p.name, producer, p.seen[producer.ID], t)
	}
	p.open[producer.ID] = producer.Epoch
	return nil
}

// WriteMarker is the step that stores a marker. If it ends a transaction, it must be the decision about that one. The
// exception is a repeated marker of transactions that share an epoch: a partition cannot tell them apart (KIP-890).
func (p *TxnPartition) WriteMarker(m TxnMarker) error {
	id := m.Producer.ID
	epoch, isOpen := p.open[id]
	delete(p.open, id)
	p.seen[id] = max(p.seen[id], m.Producer.Epoch)
	t := p.all.byProducer[id]
	if !isOpen || (t.Phase.isPrepare() && t.marker() == m) {
		return nil
	}
	hadOwnEpoch, isDecided := p.all.decisions[m]
	rule := txnMarkerIsNotLate
	switch {
	case !isDecided:
		rule = txnMarkerFollowsDecision
	case !hadOwnEpoch && m.Producer.Epoch == epoch:
		return nil
	}
	return fmt.Errorf("%s: %s: the marker %+v ends a transaction of epoch %d; the coordinator has %+v",
		rule, p.name, m, epoch, t.TxnRecord)
}
