package workload

import (
	"slices"
	"time"

	"odradek/node/record"
)

var producerSimplifications = []func(*ProducerParams){
	func(k *ProducerParams) { k.Version = 12 },
	func(k *ProducerParams) { k.Idempotent, k.Retries = false, false },
	func(k *ProducerParams) { k.Acks = -1 },
	func(k *ProducerParams) { k.InFlight = 1 },
	func(k *ProducerParams) { k.Records = 1 },
	func(k *ProducerParams) { k.Padding = 0 },
	func(k *ProducerParams) { k.Codec = record.None },
	func(k *ProducerParams) { k.FirstSequence = 0 },
	func(k *ProducerParams) { k.IdleTime = 0 },
	func(k *ProducerParams) { k.SetsOffsets = false },
	func(k *ProducerParams) { k.Interval = 10 * time.Millisecond },
	func(k *ProducerParams) {
		k.DeliveryTimeout, k.RequestTimeout, k.RetryBackoff = 3*time.Second, time.Second, 100*time.Millisecond
	},
}

var consumerSimplifications = []func(*ConsumerParams){
	func(k *ConsumerParams) { k.Version, k.FetchSessions = 12, false },
	func(k *ConsumerParams) { k.MaxBytes, k.MaxPartitionBytes = 1<<20, 1<<20 },
	func(k *ConsumerParams) { k.SeekEvery = 0 },
	func(k *ConsumerParams) { k.MaxWait, k.Interval = 100*time.Millisecond, 10*time.Millisecond },
}

func logSimplifications(k Params) (all []func(*Params)) {
	for i := range k.Log.Producers {
		for _, set := range producerSimplifications {
			all = append(all, func(k *Params) { set(&k.Log.Producers[i]) })
		}
	}
	for i := range k.Log.Consumers {
		for _, set := range consumerSimplifications {
			all = append(all, func(k *Params) { set(&k.Log.Consumers[i]) })
		}
	}
	return all
}

func dropProducer(k *Params, i int) bool {
	if i >= len(k.Log.Producers) {
		return false
	}
	k.Log.Producers = slices.Delete(k.Log.Producers, i, i+1)
	return true
}

func dropConsumer(k *Params, i int) bool {
	if i >= len(k.Log.Consumers) {
		return false
	}
	k.Log.Consumers = slices.Delete(k.Log.Consumers, i, i+1)
	return true
}

// maxBatches is more than a producer sends in any run.
const maxBatches = 4096

// fewerBatches limits the number of batches of one producer.
func fewerBatches(k *Params, i int) bool {
	if len(k.Log.Producers) == 0 {
		return false
	}
	p := &k.Log.Producers[i%len(k.Log.Producers)]
	was := *p
	if p.MaxBatches == 0 {
		p.MaxBatches = maxBatches
	}
	if !Reduce(&p.MaxBatches, i/len(k.Log.Producers), 1) {
		*p = was
	}
	return i < 3*len(k.Log.Producers)
}
