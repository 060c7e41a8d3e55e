package logdir

import (
	"errors"
	"fmt"
	"path"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// KeptKafkaFiles is the directory in which "odradek adopt" keeps the files that only Kafka uses.
const KeptKafkaFiles = "odradek-kafka-files"

// kafkaFiles are files that Apache Kafka has in its log directories, and this broker does not: in those of
// brokers, and in that of the metadata log.
var kafkaFiles = []string{"recovery-point-offset-checkpoint", MetadataLog + "/partition.metadata"}

// RefuseKafkaData returns an error if a directory has data of Apache Kafka. It must be called before anything is
// written.
func (s *Set) RefuseKafkaData(t *env.Task) error {
	for _, dir := range AllDirs(s.node.Config) {
		for _, name := range kafkaFiles {
			exists := false
			err := s.Use(dir, func() (err error) {
				exists, err = hasFile(t, dir, name)
				return err
			})
			if err != nil {
				return err
			}
			if exists {
				return fmt.Errorf("log directory %s has data of Apache Kafka (%s), which was not adopted. "+
					"Its files were not changed. "+
					`Stop Kafka on all nodes, and run "odradek adopt --config FILE" on each; `+
					"in a container set ODRADEK_ADOPT=true (docs/operate/adopt.md)", dir, name)
			}
		}
	}
	return nil
}

// hasFile reports whether a log directory has a file.
func hasFile(t *env.Task, dir, name string) (bool, error) {
	_, err := diskio.FileSize(t, path.Join(dir, name))
	if err != nil && !errors.Is(err, env.ErrNotExist) {
		return false, fmt.Errorf("log directory %s: %w", dir, err)
	}
	return err == nil, nil
}
