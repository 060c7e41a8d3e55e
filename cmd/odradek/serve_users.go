package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"odradek/node/config"
	"odradek/node/controller"
	"odradek/node/env"
	"odradek/node/host/sasl"
	"odradek/node/logdir"
)

// loadFormatUsers adds the SCRAM users and the level with which the node was formatted to its configuration.
func loadFormatUsers(b *config.Broker) error {
	if err := convertKafkaFormat(b); err != nil {
		return fmt.Errorf("convert the files of kafka-storage: %w", err)
	}
	data, err := os.ReadFile(controller.BootstrapFile(b))
	if err == nil {
		err = controller.LoadBootstrapFile(b, data)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) && !isUnreadable(b.MetadataDir()) {
		return fmt.Errorf("%s: %w. The file is needed only for the first start of a cluster",
			controller.BootstrapFile(b), err)
	}
	return nil
}

// isUnreadable reports whether a directory has failed. The node then takes it offline, or stops with the reason.
func isUnreadable(dir string) bool {
	_, err := os.ReadFile(filepath.Join(dir, logdir.MetaPropertiesFile))
	return err != nil && !errors.Is(err, os.ErrNotExist)
}

// readUserFile returns the credentials in a file, which has one on each line. Without a name there are none.
func readUserFile(name string) (users []env.Credential, _ error) {
	if name == "" {
		return nil, nil
	}
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("--user-file: %w", err)
	}
	for i, line := range strings.Split(string(text), "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		c, err := sasl.ParseCredential(line)
		if err != nil {
			return nil, fmt.Errorf("%s, line %d: %w", name, i+1, err)
		}
		users = append(users, c)
	}
	return users, nil
}
