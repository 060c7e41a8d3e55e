package models

import (
	"fmt"
	"slices"
)

// The rules of transactions. Each is a guard of an action here and, under the same name, in tla/Transactions.tla.
const (
	txnInitWhenIdle          = "init_when_idle"
	txnNewEpochFences        = "new_epoch_fences"
	txnDecisionIsFinal       = "decision_is_final"
	txnCompleteAfterMarkers  = "complete_after_markers"
	txnBatchIsVerified       = "batch_is_verified"
	txnMarkerFollowsDecision = "marker_follows_decision"
	txnMarkerIsNotLate       = "marker_is_not_late"
)

// TxnRules returns the names of the rules of transactions.
func TxnRules() []string {
	return []string{
		txnInitWhenIdle, txnNewEpochFences, txnDecisionIsFinal, txnCompleteAfterMarkers, txnBatchIsVerified,
		txnMarkerFollowsDecision, txnMarkerIsNotLate,
	}
}

// txnNoAction takes the place of a rule if a step is none of the actions.
const txnNoAction = "no_transaction_action"

// TxnPhase is the state of a transaction, with Kafka's numbers.
type TxnPhase int8

// The states that a coordinator stores.
const (
	TxnEmpty TxnPhase = iota
	TxnOngoing
	TxnPrepareCommit
	TxnPrepareAbort
	TxnCompleteCommit
	TxnCompleteAbort
)

func (p TxnPhase) String() string {
	names := []string{"Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort"}
	if p < 0 || int(p) >= len(names) {
		return fmt.Sprint("state ", int8(p))
	}
	return names[p]
}

func (p TxnPhase) isPrepare() bool { return p == TxnPrepareCommit || p == TxnPrepareAbort }

func (p TxnPhase) isIdle() bool { return p != TxnOngoing && !p.isPrepare() }

// TxnProducer is a producer id with its epoch.
type TxnProducer struct {
	ID    int64
	Epoch int16
}

// TxnRecord is a record of a coordinator: the state of a transactional id.
type TxnRecord struct {
	Phase        TxnPhase
	Producer     TxnProducer
	Partitions   []string // such as orders-0
	HasNewEpochs bool     // each transaction has its own epoch (transaction.version 2)
}

// TxnMarker is a decision of a coordinator, as partitions store it.
type TxnMarker struct {
	Producer TxnProducer
	IsCommit bool
}

// marker returns the marker of a prepared transaction.
func (r TxnRecord) marker() TxnMarker { return TxnMarker{r.Producer, r.Phase == TxnPrepareCommit} }

// Transactions is the model of all transactions of a cluster. It has the actions of tla/Transactions.tla that write to
// a log. A step happens when its record is committed. Each action returns an error that begins with the name of a rule
// if a guard is false.
//
//	Transactions.tla                                    here
//	InitProducerId, Verify, EndTxn, Timeout, Complete   Write, by the state in the record
//	Append, SendMarker with WriteMarker                 TxnPartition.Append, TxnPartition.WriteMarker
//
// Unlike the specification it has offsets of groups, the change of a producer id after its last epoch, the expiry of
// transactional ids, and deleted topics. It does not see the requests of clients; the history checker judges those.
type Transactions struct {
	byID       map[string]*txnState // by transactional id
	byProducer map[int64]*txnState
	decisions  map[TxnMarker]bool // all so far; true: its transaction had its own epoch
	partitions map[string][]*TxnPartition
}

// txnState is the state of a transactional id.
type txnState struct {
	TxnRecord
	writer TxnProducer // of the batches of the last transaction
}

// NewTransactions returns the model of a cluster without transactions.
func NewTransactions() *Transactions {
	return &Transactions{
		byID: map[string]*txnState{}, byProducer: map[int64]*txnState{},
		decisions: map[TxnMarker]bool{}, partitions: map[string][]*TxnPartition{},
	}
}

// Write is the step in which a coordinator stores the state of a transactional id.
func (x *Transactions) Write(id string, next TxnRecord) error {
	t := x.byID[id]
	if t == nil {
		t = &txnState{TxnRecord: TxnRecord{Producer: TxnProducer{ID: -1}}}
		x.byID[id] = t
	}
	if next.Phase == t.Phase && next.Producer == t.Producer && slices.Equal(next.Partitions, t.Partitions) {
		return nil // a coordinator writes a state again to find out that it is not deposed
	}
	if rule, reason := x.checkWrite(t, next); rule != "" {
		return fmt.Errorf("%s: transactional id %.100q goes from %+v to %+v%s", rule, id, t.TxnRecord, next, reason)
	}
	switch {
	case next.Phase == TxnOngoing:
		t.writer = next.Producer
	case next.Phase.isPrepare():
		hadOwnEpoch, isRepeated := x.decisions[next.marker()]
		x.decisions[next.marker()] = next.HasNewEpochs && (hadOwnEpoch || !isRepeated)
	}
	t.TxnRecord, x.byProducer[next.Producer.ID] = next, t
	return nil
}

// checkWrite returns the rule that a record breaks, or "".
func (x *Transactions) checkWrite(t *txnState, next TxnRecord) (rule, reason string) {
	isComplete := next.Phase == TxnCompleteCommit || next.Phase == TxnCompleteAbort
	isSameResult := (t.Phase == TxnPrepareCommit) == (next.Phase == TxnCompleteCommit)
	isSameID, nextEpoch := next.Producer.ID == t.Producer.ID, TxnProducer{t.Producer.ID, t.Producer.Epoch + 1}
	isDropped := func(p string) bool { return !slices.Contains(next.Partitions, p) }
	switch {
	case t.Phase.isPrepare() != isComplete, isComplete && !isSameResult:
		return txnDecisionIsFinal, ""
	case isComplete: // Complete
		if p := x.openPartition(t); p != nil {
			return txnCompleteAfterMarkers, ", but its transaction is open in " + p.name
		}
		return ruleUnless(!isSameID || next.Producer == t.Producer, txnNewEpochFences), ""
	case next.Phase == TxnEmpty && !t.Phase.isIdle():
		return txnInitWhenIdle, ""
	case next.Phase == TxnEmpty: // InitProducerId
		return ruleUnless(!isSameID || next.Producer == nextEpoch, txnNewEpochFences), ""
	case t.Phase == TxnOngoing && slices.ContainsFunc(t.Partitions, isDropped):
		return txnCompleteAfterMarkers, ", and loses a partition"
	case next.Phase == TxnOngoing: // Verify
		return ruleUnless(next.Producer == t.Producer, txnNoAction), ""
	case next.Phase == TxnPrepareAbort, next.Phase == TxnPrepareCommit && t.Phase == TxnOngoing: // EndTxn, Timeout
		isKept := next.Producer == t.Producer && !next.HasNewEpochs
		return ruleUnless(isKept || next.Producer == nextEpoch, txnNewEpochFences), ""
	}
	return txnNoAction, ""
}

// ruleUnless returns "" if a guard is true, and else its rule.
func ruleUnless(guard bool, rule string) string {
	if guard {
		return ""
	}
	return rule
}

// openPartition returns a partition of a transaction that has its batches and no marker, or nil.
func (x *Transactions) openPartition(t *txnState) *TxnPartition {
	for _, name := range t.Partitions {
		for _, p := range x.partitions[name] {
			if _, isOpen := p.open[t.Producer.ID]; isOpen && p.isKept() {
				return p
			}
		}
	}
	return nil
}

// Expire is the step in which a coordinator removes a transactional id.
func (x *Transactions) Expire(id string) error {
	if t := x.byID[id]; t != nil && !t.Phase.isIdle() {
		return fmt.Errorf("%s: transactional id %.100q is removed in %+v", txnInitWhenIdle, id, t.TxnRecord)
	}
	delete(x.byID, id)
	return nil
}
