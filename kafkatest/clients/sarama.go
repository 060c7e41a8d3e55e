package clients

import (
	"context"

	"github.com/IBM/sarama"
)

// SaramaConfig returns the settings with which Sarama loses no order.
func SaramaConfig() *sarama.Config {
	config := sarama.NewConfig()
	config.ClientID = "billing"
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Producer.Return.Successes = true
	config.Producer.RequiredAcks = sarama.WaitForAll // the default is acks=1
	return config
}

// Sarama writes an invoice for each order, until ctx is done or an error occurs.
func Sarama(ctx context.Context, addrs []string, config *sarama.Config) error {
	producer, err := sarama.NewSyncProducer(addrs, config)
	if err != nil {
		return err
	}
	defer producer.Close()
	group, err := sarama.NewConsumerGroup(addrs, "billing", config)
	if err != nil {
		return err
	}
	defer group.Close()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	for ctx.Err() == nil {
		err = group.Consume(ctx, []string{"orders"}, saramaHandler{producer, fail})
		if err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}

type saramaHandler struct {
	producer sarama.SyncProducer
	fail     func(error)
}

func (saramaHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (saramaHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h saramaHandler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for order := range claim.Messages() {
		_, _, err := h.producer.SendMessage(&sarama.ProducerMessage{
			Topic: "invoices", Key: sarama.ByteEncoder(order.Key), Value: sarama.ByteEncoder(order.Value),
		})
		if err != nil {
			h.fail(err)
			return err
		}
		session.MarkMessage(order, "")
	}
	return nil
}
