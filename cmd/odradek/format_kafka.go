package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"odradek/node/config"
	"odradek/node/controller"
	"odradek/node/quorum"
)

const firstCheckpoint = "00000000000000000000-0000000000.checkpoint"

// convertKafkaFormat turns the result of "kafka-storage format" into that of "odradek format". Kafka 4.4 writes
// the voters and the SCRAM users into one checkpoint. A directory on which a node has run is not changed.
// After a crash the conversion is repeated.
func convertKafkaFormat(b *config.Broker) error {
	dir := controller.MetadataLogDir(b)
	file := filepath.Join(dir, firstCheckpoint)
	entries, dirErr := os.ReadDir(dir)
	isUsed := slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		return !strings.HasPrefix(e.Name(), firstCheckpoint)
	})
	data, err := os.ReadFile(file)
	voters, isKafkas := quorum.KafkaVoters(data)
	if dirErr != nil || err != nil || isUsed || !isKafkas {
		return nil // the node reports unreadable files when it opens the log
	}
	if err := writeFileAtomically(controller.File{Path: controller.BootstrapFile(b), Data: data}); err != nil {
		return err
	}
	if len(voters) == 0 {
		return os.Remove(file) // durable with the first file that the node creates in this directory
	}
	_, data, err = quorum.BootstrapCheckpoint(time.Now().UnixMilli(), voters)
	if err != nil {
		return err
	}
	return writeFileAtomically(controller.File{Path: file, Data: data})
}
