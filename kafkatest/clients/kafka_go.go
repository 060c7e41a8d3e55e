package clients

import (
	"context"
	"net"
	"time"

	"github.com/segmentio/kafka-go"
)

// KafkaGoConfig has the settings of KafkaGo.
type KafkaGoConfig struct {
	Acks kafka.RequiredAcks // it loses no order with RequireAll; the default is acks=0
	// Dial opens connections; nil: with TCP.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// KafkaGo writes an invoice for each order, until ctx is done or an error occurs.
func KafkaGo(ctx context.Context, addrs []string, config KafkaGoConfig) error {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers: addrs, GroupID: "billing", Topic: "orders",
		Dialer:  &kafka.Dialer{ClientID: "billing", Timeout: 10 * time.Second, DialFunc: config.Dial},
		MaxWait: 250 * time.Millisecond, // Close and each rebalance wait for it; the default is 10 seconds
	})
	defer reader.Close()
	transport := &kafka.Transport{ClientID: "billing", Dial: config.Dial}
	defer transport.CloseIdleConnections()
	writer := &kafka.Writer{
		Addr: kafka.TCP(addrs...), Topic: "invoices", Transport: transport, Balancer: &kafka.Hash{},
		RequiredAcks: config.Acks,
		BatchSize:    1, // otherwise each write waits a second for more records
	}
	defer writer.Close()
	for {
		order, err := reader.FetchMessage(ctx)
		if err == nil {
			err = writer.WriteMessages(ctx, kafka.Message{Key: order.Key, Value: order.Value})
		}
		if err == nil {
			err = reader.CommitMessages(ctx, order)
		}
		if err != nil {
			return err
		}
	}
}
