package main

import (
	"errors"
	"os"

	"odradek/cmd/odradek/internal/console"
)

// transactionCmd holds the commands for transactions, modelled on kafka-transactions.
type transactionCmd struct {
	List              transactionListCmd              `cmd:"" help:"List transactional ids with their producers and the states of their transactions."`
	Describe          transactionDescribeCmd          `cmd:"" help:"Show the transactions of transactional ids."`
	DescribeProducers transactionDescribeProducersCmd `cmd:"" help:"Show the producers that have written to a partition, and their open transactions."`
	FindHanging       transactionFindHangingCmd       `cmd:"" help:"Find open transactions that no coordinator will end."`
	Abort             transactionAbortCmd             `cmd:"" help:"Abort a hanging transaction on a partition."`
}

// printTransactionTable prints a table, unless it is empty because of an error. It returns that error.
func printTransactionTable(table [][]string, err error) error {
	if err != nil && len(table) <= 1 {
		return err
	}
	return errors.Join(err, console.PrintTable(os.Stdout, table[0], table[1:]))
}
