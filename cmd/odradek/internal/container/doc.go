// Package container derives the configuration of a node from the environment of a container. It
// follows the image apache/kafka: its start scripts and kafka.docker.KafkaDockerWrapper.
//
//	environment --variables.go--> KAFKA_* --secrets.go--> properties --.
//	                                                                   +--> Config --Text--> FinalFile
//	MountedFile, or DefaultFile if nothing else is set ----------------+
//	                                                                   |
//	additions.go: volume, cluster id, metrics, log levels -------------+
//	                                                                   |
//	bitnami*.go: users and certificates of the image bitnami/kafka ----'
//
// The golden files in testdata are recorded from Kafka's wrapper. docs/operate/deploy.md lists the
// differences.
package container
