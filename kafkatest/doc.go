// Package kafkatest runs a real cluster inside a test process, causes faults in it, and checks whether an
// application has lost or repeated work. It serves any Kafka client. The guide is docs/develop/kafkatest.md.
//
//	kafkatest.Seeds(t, kafkatest.VirtualTime, 8, func(t *testing.T, seed uint64) {
//		cluster := kafkatest.StartCluster(t, 3)
//		cluster.CreateTopics(3, "orders", "invoices")
//		cluster.Run(func(ctx context.Context) error { return bill(ctx, cluster.ClientOptions()) })
//		cluster.Chaos(seed)
//		for i := range 100 {
//			cluster.Produce("orders", kgo.StringRecord(fmt.Sprint("order-", i)))
//			time.Sleep(70 * time.Millisecond)
//		}
//		cluster.ExactlyOnce(t, "orders", "invoices", kafkatest.SameValue)
//	})
//
// The nodes are the production code, with their files in memory:
//
//	client --TCP on loopback--> faults of requests --> faults of the network --> node --> disk in memory
//
// Inside testing/synctest the cluster opens no socket, and timeouts take almost no real time. Clients then
// need [Cluster.ClientOptions] or [Cluster.Dial], and franz-go needs "go test -tags synctests". Sarama and kafka-go
// need real time. If a client stops the virtual clock, the test process panics after some seconds, and names the cause.
//
// A method that cannot do its work calls t.Fatal of the test that started the cluster. So call methods from the
// goroutine of that test, except for Dial and ClientOptions.
package kafkatest
