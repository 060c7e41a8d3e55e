package console

import (
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"odradek/admin"
)

// The tables of kafka-transactions. The first row of each has the titles.

// TransactionListTable returns a row for each transactional id.
func TransactionListTable(all []admin.ListedTransaction) [][]string {
	table := [][]string{{"TransactionalId", "Coordinator", "ProducerId", "TransactionState"}}
	for _, t := range all {
		table = append(table, Row(t.ID, t.Coordinator, t.ProducerID, t.State))
	}
	return table
}

// TransactionTable returns a row for each transaction.
func TransactionTable(all []kadm.DescribedTransaction) [][]string {
	table := [][]string{{
		"CoordinatorId", "TransactionalId", "ProducerId", "ProducerEpoch", "TransactionState",
		"TransactionTimeoutMs", "CurrentTransactionStartTimeMs", "TransactionDurationMs", "TopicPartitions",
	}}
	for _, t := range all {
		var start, duration any = "None", "None"
		if t.StartTimestamp >= 0 {
			start, duration = t.StartTimestamp, time.Now().UnixMilli()-t.StartTimestamp
		}
		table = append(table, Row(t.Coordinator, t.TxnID, t.ProducerID, t.ProducerEpoch, t.State,
			t.TimeoutMillis, start, duration, joinPartitions(t.Topics)))
	}
	return table
}

// joinPartitions returns partitions as Kafka prints them: orders-0,orders-1.
func joinPartitions(set kadm.TopicsSet) string {
	var all []string
	for _, t := range set.Sorted() {
		for _, index := range t.Partitions {
			all = append(all, fmt.Sprintf("%s-%d", t.Topic, index))
		}
	}
	return strings.Join(all, ",")
}

// ProducerTable returns a row for each producer.
func ProducerTable(all []admin.Producer) [][]string {
	table := [][]string{
		{"ProducerId", "ProducerEpoch", "LatestCoordinatorEpoch", "LastSequence", "LastTimestamp",
			"CurrentTransactionStartOffset"},
	}
	for _, p := range all {
		var start any = "None"
		if p.CurrentTxnStartOffset >= 0 {
			start = p.CurrentTxnStartOffset
		}
		table = append(table,
			Row(p.ProducerID, p.ProducerEpoch, p.CoordinatorEpoch, p.LastSequence, p.LastTimestamp, start))
	}
	return table
}

// HangingTable returns a row for the open transaction of each producer.
func HangingTable(all []admin.Producer) [][]string {
	table := [][]string{{
		"Topic", "Partition", "ProducerId", "ProducerEpoch", "CoordinatorEpoch", "StartOffset", "LastTimestamp",
		"Duration(min)",
	}}
	for _, p := range all {
		table = append(table, Row(p.Topic, p.Index, p.ProducerID, p.ProducerEpoch, p.CoordinatorEpoch,
			p.CurrentTxnStartOffset, p.LastTimestamp, int(p.Age().Minutes())))
	}
	return table
}
