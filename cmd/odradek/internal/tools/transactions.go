package tools

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

const partitionOptions = `
	--topic <name> required     The topic.
	--partition <int> required  The partition.`

var transactionsTool = Tool{
	Command: options.Command{
		Name: "kafka-transactions", Summary: "Inspect transactions, and abort those that hang.", Table: configOption + `
	--bootstrap-server <host:port> required  Brokers to connect to, separated by commas.
	--version -v                             Print the version of Kafka that the tool corresponds to.`,
		Subcommands: []*options.Command{
			{Name: "list", Summary: "Print transactional ids.", Table: `
			--duration-filter <long> =-1        Only those running for more milliseconds than this.
			--transactional-id-pattern <regex>  Only those that match.`},
			{
				Name:    "describe",
				Summary: "Print the latest transaction of an id.",
				Table:   `--transactional-id <id> required  The id.`,
			},
			{Name: "describe-producers", Summary: "Print the producers of a partition.", Table: partitionOptions + `
			--broker-id <int>  Use this replica instead of the leader.`},
			{Name: "abort", Summary: "Abort a hanging transaction on one partition.", Table: partitionOptions + `
			--start-offset <long>      First offset of the transaction.
			--producer-id <long>       Its producer, instead of --start-offset.
			--producer-epoch <short>   Needed with --producer-id.
			--coordinator-epoch <int>  Needed with --producer-id.`},
			{Name: "find-hanging", Summary: "Print open transactions that no coordinator will end.", Table: `
			--broker-id <int>                    Search the replicas of this broker.
			--topic <name>                       Search this topic.
			--partition <int>                    Search this partition of the topic.
			--max-transaction-timeout <int> =15  Least age of the last record, in minutes.`},
			{
				Name:    "forceTerminateTransaction",
				Summary: "Abort the transaction of an id, and fence its producer.",
				Table:   `--transactionalId <id> required  The id.`,
			},
		},
	},
	Syntax: options.Argparse,
	run: withAdmin(actions{
		"list":                      listTransactions,
		"describe":                  describeTransaction,
		"describe-producers":        describeProducers,
		"abort":                     abortTransaction,
		"find-hanging":              findHangingTransactions,
		"forceTerminateTransaction": terminateTransaction,
	}.bySubcommand),
	helpExitCode: 1,
}

// failedTo returns the error of kafka-transactions for an operation, or nil.
func failedTo(operation string, err error) error {
	if err == nil {
		return nil
	}
	return failf("Failed to %s: %s. Enable debug logging for additional detail.", operation, java.Message(err))
}

func printTransactionResult(c *call, operation string, table [][]string, err error) error {
	if err == nil {
		c.printTabbed(table)
	}
	return failedTo(operation, err)
}

func listTransactions(c *call) error {
	all, err := client.Await(c.admin, func(ctx context.Context) ([]admin.ListedTransaction, error) {
		return admin.ListTransactions(ctx, c.admin.Brokers, c.Long("duration-filter"),
			c.Text("transactional-id-pattern"))
	})
	return printTransactionResult(c, "list transactions", console.TransactionListTable(all), err)
}

func describeTransaction(c *call) error {
	id := c.Text("transactional-id")
	all, err := client.Await(c.admin, func(ctx context.Context) ([]kadm.DescribedTransaction, error) {
		return admin.DescribeTransactions(ctx, c.admin.Kadm(), id)
	})
	if errors.Is(err, kerr.TransactionalIDNotFound) {
		err = failf("DescribeTransactions request for transactionalId `%s` failed because the ID could not be found",
			id)
	}
	return printTransactionResult(c, "describe transaction state of transactional-id `"+id+"`",
		console.TransactionTable(all), err)
}

// producersOf returns the producers according to --broker-id, or to the leaders.
func producersOf(c *call, partitions ...admin.Partition) ([]admin.Producer, error) {
	from := choose[kmsg.Requestor](c.Has("broker-id"), c.admin.At(c.Int("broker-id")), c.admin)
	return admin.DescribeProducers(c.admin.Context(), from, partitions...)
}

func describeProducers(c *call) error {
	all, err := producersOf(c, c.partition())
	operation := fmt.Sprintf("describe producers for partition %s on %s",
		c.partition(), choose(c.Has("broker-id"), "broker "+c.Text("broker-id"), "leader"))
	return printTransactionResult(c, operation, console.ProducerTable(all), err)
}

func abortTransaction(c *call) error {
	p, err := producerToAbort(c)
	if err != nil {
		return err
	}
	return failedTo(fmt.Sprintf("abort transaction AbortTransactionSpec(topicPartition=%s, producerId=%d, "+
		"producerEpoch=%d, coordinatorEpoch=%d)",
		p.Partition, p.ProducerID, p.ProducerEpoch, max(p.CoordinatorEpoch, 0)),
		admin.AbortTransaction(c.admin.Context(), c.admin.Kadm(), p))
}

func producerToAbort(c *call) (*admin.Producer, error) {
	if offset := c.Long("start-offset"); c.Has("start-offset") {
		all, err := producersOf(c, c.partition())
		p := admin.StartedAt(all, offset)
		return p, cmp.Or(failedTo("validate producer state for partition "+c.partition().String(), err),
			failIf(p == nil, "Could not find any open transactions starting at offset %d on partition %s",
				offset, c.partition()))
	}
	p := &admin.Producer{Partition: c.partition()}
	p.ProducerID = c.Long("producer-id")
	p.ProducerEpoch = c.Int("producer-epoch")
	p.CoordinatorEpoch = c.Int("coordinator-epoch")
	return p, cmp.Or(
		failIf(!c.Has("producer-id"),
			"The transaction to abort must be identified either with --start-offset (for brokers on 3.0 or above) "+
				"or with --producer-id, --producer-epoch, and --coordinator-epoch (for older brokers)"),
		failIf(!c.Has("producer-epoch"), "Missing required argument --producer-epoch"),
		failIf(!c.Has("coordinator-epoch"), "Missing required argument --coordinator-epoch"))
}

func findHangingTransactions(c *call) error {
	partitions, err := partitionsToSearch(c)
	if err != nil {
		return err
	}
	all, err := producersOf(c, partitions...)
	if err != nil {
		return failedTo(fmt.Sprintf("describe producers for %d partitions", len(partitions)), err)
	}
	hanging, err := admin.FindHanging(c.admin.Context(), c.admin.Kadm(), all,
		time.Duration(c.Int("max-transaction-timeout"))*time.Minute)
	return printTransactionResult(c, "list transactions", console.HangingTable(hanging), err)
}

func partitionsToSearch(c *call) ([]admin.Partition, error) {
	if !c.Has("topic", "broker-id") {
		return nil,
			failf("The `find-hanging` command requires either --topic or --broker-id to limit the scope of the search")
	}
	if c.Has("partition") {
		return []admin.Partition{c.partition()},
			failIf(!c.Has("topic"), "The --partition argument requires --topic to be provided")
	}
	all, err := c.admin.Partitions(c.All("topic")...)
	return filtered(admin.Sorted(all), func(p admin.Partition) bool {
		return !c.Has("broker-id") || slices.Contains(all[p].Replicas, c.Int("broker-id"))
	}), failedTo(choose(c.Has("topic"), "describe 1 topics", "list topics"), err)
}

// terminateTransaction starts a new epoch of the id, which aborts its transaction.
func terminateTransaction(c *call) error {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.TransactionalID, req.TransactionTimeoutMillis = new(c.Text("transactionalId")), 30_000
	return failedTo("force terminate transactionalId `"+*req.TransactionalID+"`", c.admin.Do(req))
}
