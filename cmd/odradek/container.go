package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"golang.org/x/sys/unix"

	"odradek/cmd/odradek/internal/container"
	"odradek/cmd/odradek/internal/version"
	"odradek/node/config"
	"odradek/node/controller"
	"odradek/node/env"
	"odradek/node/host/sasl"
	"odradek/node/logdir"
)

// containerCmd is the entry point of the container image.
type containerCmd struct {
	Variables     []string `arg:"" optional:"" help:"Variables that replace those of the environment, as NAME=value." sep:"none"`
	ConfigureOnly bool     `help:"Write /opt/kafka/config/server.properties and exit."`
}

// Run configures a node from the environment, and serves until a signal arrives.
func (c *containerCmd) Run() error { return exitIfJSONLog(c.run()) }

func (c *containerCmd) run() error {
	if err := c.exportVariables(); err != nil {
		return err
	}
	nodeLog.SetFormat(os.Getenv("KAFKA_ODRADEK_LOG_FORMAT")) // before the first error
	given, err := container.Configure(os.Environ(), os.ReadFile)
	if err != nil {
		return err
	}
	settings, err := resolveAndLoad(given.File, given.Overrides)
	for _, w := range given.Warnings {
		logLine(env.Warn, w)
	}
	if err != nil {
		return err
	}
	err = writeFileAtomically(controller.File{Path: container.FinalFile, Data: []byte(given.Text())})
	if c.ConfigureOnly {
		return err
	}
	if err != nil {
		logLine(env.Warn, fmt.Sprintf(
			"%s does not show the configuration of this node, which runs without the file: %v",
			container.FinalFile, err))
	}
	if err := errors.Join(checkVolume(settings), addLogins(given, settings)); err != nil {
		return err
	}
	mayServe, err := adoptInContainer(settings, os.Getenv(adoptVariable))
	if err != nil || !mayServe {
		return err
	}
	nodeLog.Announce(fmt.Sprintf("Odradek %s, node %d of cluster %s, data in %s",
		version.String(), settings.NodeID, settings.ClusterID, strings.Join(logdir.AllDirs(settings), ",")))
	return (&serveCmd{announcesLikeKafka: true}).serve(settings)
}

// exportVariables adds the arguments to the environment, from which the node also reads KAFKA_OPTS.
func (c *containerCmd) exportVariables() error {
	for i, text := range c.Variables {
		name, value, ok := strings.Cut(text, "=")
		if !ok || os.Setenv(name, value) != nil {
			return fmt.Errorf("argument %d is not of the form NAME=value", i+1)
		}
	}
	return nil
}

// addLogins passes on the users and the JAAS file that were given for Bitnami's image.
func addLogins(given *container.Config, b *config.Broker) error {
	for _, u := range given.Users {
		c, err := sasl.NewCredential(u.Mechanism, u.Name, u.Password)
		if err != nil {
			return fmt.Errorf("user %s: %w", u.Name, err)
		}
		b.FileUsers = append(b.FileUsers, c)
	}
	if given.JAASFile == "" {
		return nil
	}
	return os.Setenv("KAFKA_OPTS", "-Djava.security.auth.login.config="+given.JAASFile+" "+os.Getenv("KAFKA_OPTS"))
}

// checkVolume returns an error if the directory of the metadata log belongs to another user, or if
// it lacks the format that a controller of a dynamic quorum needs.
func checkVolume(b *config.Broker) error {
	dir := b.MetadataDir()
	if err := errors.Join(os.MkdirAll(dir, 0o755), unix.Access(dir, unix.W_OK)); errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("user %d may not write to the log directory %s: "+
			"run \"chown -R %[1]d\" on the directory that is mounted there. In Kubernetes set fsGroup",
			os.Getuid(), dir)
	}
	err := statMetaProperties(dir)
	if b.IsController() && b.HasDynamicQuorum() && errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s is not formatted: set KAFKA_CONTROLLER_QUORUM_VOTERS, or run \"odradek format\" once, "+
			"see docs/operate/deploy.md", dir)
	}
	return nil
}

// announceLikeKafka logs the phrases for which Testcontainers and start scripts wait.
func announceLikeKafka(b *config.Broker) {
	if b.IsBroker() {
		nodeLog.Announce("Transitioning from RECOVERY to RUNNING")
	}
	nodeLog.Announce("Kafka Server started")
}
