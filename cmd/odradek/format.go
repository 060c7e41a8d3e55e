package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"odradek/node/config"
	"odradek/node/controller"
	"odradek/node/env"
	"odradek/node/host/dirsync"
	"odradek/node/host/sasl"
	"odradek/node/logdir"
)

// formatCmd formats the log directories of a node in a cluster with a dynamic quorum (KIP-853),
// like kafka-storage format. The first node that is formatted creates the cluster.
type formatCmd struct {
	Config             string   `help:"The server.properties file." type:"existingfile" required:"" short:"c"`
	ClusterID          string   `help:"Cluster id, the same for all nodes. With --standalone a random one is generated and printed if none is given." name:"cluster-id" short:"t"`
	Standalone         bool     `help:"Make this controller the first and only voter." short:"s"`
	InitialControllers []string `help:"Initial voters, separated by commas; use the same list on each of them." placeholder:"ID@HOST:PORT:DIRECTORY-ID" short:"I"`
	NoInitial          bool     `help:"Start this controller as an observer; it can be added to the voters later." name:"no-initial-controllers" short:"N"`
	IgnoreFormatted    bool     `help:"Skip directories that are formatted already." short:"g"`
	UserFile           string   `help:"The first SCRAM users, one on each line, as for --add-scram." placeholder:"FILE"`
	AddSCRAM           []string `help:"A first SCRAM user, as for kafka-storage. Repeatable. Prefer --user-file: process lists show arguments." name:"add-scram" short:"S" sep:"none" placeholder:"SCRAM-SHA-512=[name=NAME,password=PASSWORD]"`
}

// Run writes the files of a formatted node.
func (c *formatCmd) Run() error {
	settings, err := loadFormatConfig(c.Config)
	if err != nil {
		return err
	}
	f := controller.FormatOptions{
		ClusterID:            c.ClusterID,
		Standalone:           c.Standalone,
		InitialControllers:   c.InitialControllers,
		NoInitialControllers: c.NoInitial,
	}
	if f.ClusterID == "" {
		f.ClusterID = settings.ClusterID
	}
	if f.ClusterID == "" && c.Standalone {
		f.ClusterID = env.NewUUID(newRand()).String()
	}
	if f.ClusterID == "" {
		return errors.New("format: --cluster-id is missing: all nodes of the cluster need the same one")
	}
	f.AlreadyFormatted, err = c.formattedDirs(settings)
	if err != nil {
		return err
	}
	f.Users, err = c.users()
	if err != nil {
		return err
	}
	files, err := formatDirs(settings, f)
	if err != nil {
		return err
	}
	fmt.Printf("node %d of cluster %s: %d files written, %d directories left as they were\n",
		settings.NodeID, f.ClusterID, len(files), len(f.AlreadyFormatted))
	return nil
}

// loadFormatConfig returns the configuration in a file, with the addresses that a voter advertises.
func loadFormatConfig(file string) (*config.Broker, error) {
	b, err := (&serveCmd{Config: file}).loadConfig()
	if err != nil {
		return nil, err
	}
	return b, fillAdvertisedHosts(b)
}

// formatDirs writes the files of a new node, and returns them.
func formatDirs(b *config.Broker, f controller.FormatOptions) ([]controller.File, error) {
	files, err := controller.Format(b, f, time.Now().UnixMilli(), newRand())
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		if err := writeFileAtomically(file); err != nil {
			return nil, fmt.Errorf("format: %w", err)
		}
	}
	return files, nil
}

// users returns the credentials of --user-file and --add-scram.
func (c *formatCmd) users() ([]env.Credential, error) {
	users, err := readUserFile(c.UserFile)
	for _, text := range c.AddSCRAM {
		user, err := sasl.ParseCredential(text)
		if err != nil {
			return nil, fmt.Errorf("--add-scram: %w", err)
		}
		users = append(users, user)
	}
	return users, err
}

// formattedDirs returns the directories that are formatted already. Without --ignore-formatted it
// is an error if there are any.
func (c *formatCmd) formattedDirs(b *config.Broker) (all []string, err error) {
	for _, dir := range logdir.AllDirs(b) {
		err := statMetaProperties(dir)
		switch {
		case errors.Is(err, os.ErrNotExist):
		case err != nil:
			return nil, fmt.Errorf("format: %w", err)
		case !c.IgnoreFormatted:
			return nil, fmt.Errorf("format: %s is formatted already; use --ignore-formatted to skip it", dir)
		default:
			all = append(all, dir)
		}
	}
	return all, nil
}

// statMetaProperties returns os.ErrNotExist unless a directory has meta.properties, or the copy from
// which a node restores it.
func statMetaProperties(dir string) error {
	_, err := os.Stat(filepath.Join(dir, logdir.MetaPropertiesFile))
	if errors.Is(err, os.ErrNotExist) {
		_, err = os.Stat(filepath.Join(dir, logdir.MetaPropertiesCopyFile))
	}
	return err
}

// writeFileAtomically writes a file durably: after a crash it is complete or missing.
func writeFileAtomically(f controller.File) error {
	dir := filepath.Dir(f.Path)
	if err := dirsync.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	out, err := os.OpenFile(f.Path+".tmp", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o640) // it may have credentials
	if err != nil {
		return err
	}
	_, err = out.Write(f.Data)
	if err = errors.Join(err, out.Sync(), out.Close()); err != nil {
		return err
	}
	if err := os.Rename(out.Name(), f.Path); err != nil {
		return err
	}
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
