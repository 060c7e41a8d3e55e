package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"odradek/node/config"
	"odradek/node/controller"
	"odradek/node/env"
	"odradek/node/host"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/recovery"
)

// recoverCmd rebuilds the metadata quorum from the files of stopped nodes (docs/operate/recovery.md). It sends no
// request, so it needs no credentials, but the permission to write the node's directories.
type recoverCmd struct {
	Config   string   `help:"The server.properties file of this node, as for serve." type:"existingfile"`
	Override []string `help:"Property that overrides the file, as for serve. Repeatable." placeholder:"KEY=VALUE" sep:"none"`
	Data     string   `help:"Data directory, as for serve." placeholder:"DIR"`

	Save string   `help:"Step 1, on each other surviving node: write what it has to this file, and change nothing." placeholder:"FILE" xor:"from,join,adopt,metadata"`
	From []string `help:"Step 2, on one controller: the files of the other nodes, or the URL of the object store. Repeatable." placeholder:"FILE|URL" xor:"from,from-join"`
	Join bool     `help:"Step 3, on each other node that has old files: set its metadata log aside." xor:"join,from-join"`

	AdoptTopics  bool    `help:"Make topics of partition directories that the metadata do not know." xor:"adopt"`
	MetadataOf   *int32  `help:"Use the metadata of this node instead of the newest." placeholder:"NODE" xor:"metadata"`
	Trial        bool    `help:"Leave the object store to the old cluster; the new one only reads it."`
	Brokers      []int32 `help:"With --from URL: the node ids of the new brokers, if they differ from the old ones." placeholder:"ID"`
	AsOf         asOf    `help:"Use the last checkpoint of the object store until this time, such as 2026-12-28T09:30:00Z, or 90m for so long ago." placeholder:"TIME"`
	AllowMissing bool    `help:"With --from URL: restore partitions although the store lacks some of their records."`
	Force        bool    `help:"Go on although the quorum seems to be intact, or an address of a controller accepts connections."`
	Yes          bool    `help:"Do not ask: all other controllers are stopped, and the lost ones stay so."`
}

// Help returns the text above the flags.
func (*recoverCmd) Help() string {
	return "Stop all nodes first. Without --save and --join, the command compares the copies of the metadata, prints " +
		"what it will use and what may be missing, and after a confirmation makes this controller the only voter. " +
		"It deletes no file, and can be repeated after an interruption. See docs/operate/recovery.md.\n\n" +
		"With --from URL, partitions without a surviving replica continue with what the object store has, also " +
		"if all nodes are empty. See docs/operate/tiered_storage.md."
}

// Run carries out one of the three steps.
func (c *recoverCmd) Run() (err error) {
	if c.Config == "" && c.Data == "" && len(c.Override) == 0 {
		return errors.New("pass the configuration of the node as for serve: --config FILE")
	}
	settings, err := (&serveCmd{Config: c.Config, Override: c.Override, Data: c.Data}).loadConfig()
	if err != nil {
		return err
	}
	if err := fillAdvertisedHosts(settings); err != nil {
		return err
	}
	if err := checkOwner(logdir.AllDirs(settings)); err != nil {
		return err
	}
	unlock, err := host.LockDirs(logdir.AllDirs(settings))
	if err != nil {
		return fmt.Errorf("%w. A recovery needs all nodes stopped; "+
			"a cluster that has an active controller needs none", err)
	}
	defer func() { err = errors.Join(err, unlock()) }()
	if err := refuseKafkaFiles(settings); err != nil {
		return err
	}
	own, err := runOnFiles(func(t *env.Task) (*recovery.Survey, error) { return recovery.Read(t, settings) })
	switch {
	case err != nil:
		return err
	case c.Save != "":
		return c.save(own)
	case c.Join:
		return c.join(settings, own)
	}
	return c.rebuild(settings, own)
}

// checkOwner returns an error if root would create files in the directories of another user. The node could not
// write them.
func checkOwner(dirs []string) error {
	for _, dir := range dirs {
		var status unix.Stat_t
		err := unix.Stat(filepath.Join(dir, logdir.MetaPropertiesFile), &status)
		if err != nil {
			err = unix.Stat(dir, &status)
		}
		if err == nil && os.Geteuid() == 0 && status.Uid != 0 {
			return fmt.Errorf("%s belongs to user %d: run the command as the user of the node, not as root",
				dir, status.Uid)
		}
	}
	return nil
}

// runOnFiles runs a task on the real file system.
func runOnFiles[T any](task func(*env.Task) (T, error)) (result T, err error) {
	return runWithStore(nil, task)
}

// runWithStore runs a task on the real file system and an object store.
func runWithStore[T any](store host.ObjectStore, task func(*env.Task) (T, error)) (result T, err error) {
	job := recovery.NewJob(func(t *env.Task) (err error) {
		result, err = task(t)
		return err
	})
	cfg := host.Config{Log: logLine, StallTimeout: time.Hour, Store: store}
	err = host.Run(context.Background(), cfg, []env.Machine{job})
	return result, err
}

func (c *recoverCmd) save(own *recovery.Survey) error {
	file, err := own.Encode()
	if err != nil {
		return err
	}
	if own.IsEmpty() {
		return fmt.Errorf("the directories of node %d are empty: it needs neither --save nor --join", own.NodeID)
	}
	if existing, err := os.Stat(c.Save); err == nil && (existing.Size() > 0 || !existing.Mode().IsRegular()) {
		if !existing.Mode().IsRegular() || !isSurvey(c.Save) {
			return fmt.Errorf("%s exists, and was not written by --save: choose another name", c.Save)
		}
	}
	if err := writeFileAtomically(controller.File{Path: c.Save, Data: file}); err != nil {
		return err
	}
	fmt.Printf("Saved the state of node %d in %s. Keep the node stopped.\n", own.NodeID, c.Save)
	return nil
}

func (c *recoverCmd) join(settings *config.Broker, own *recovery.Survey) error {
	if err := recovery.CheckJoin(own); err != nil && !c.Force {
		return err
	}
	if own.IsEmpty() {
		fmt.Printf("Nothing to do: %s is empty.\n", strings.Join(logdir.AllDirs(settings), ", "))
		return nil
	}
	err := c.confirm(fmt.Sprintf("Node %d gives up its metadata log and its vote, and follows the recovered quorum.\n"+
		"It deletes records that the recovered partitions do not have.\n"+
		"It belongs to cluster %s. If the recovery has named another one, empty its directories instead.",
		own.NodeID, own.ClusterID))
	if err != nil {
		return err
	}
	kept, err := runOnFiles(func(t *env.Task) ([]string, error) { return recovery.Join(t, settings) })
	if err != nil {
		return err
	}
	printKeptLogs(kept)
	fmt.Printf("Node %d joins the recovered quorum at its next start.\n", own.NodeID)
	return nil
}

// request returns the flags, and the files that they name.
func (c *recoverCmd) request(settings *config.Broker, own *recovery.Survey) (recovery.Request, error) {
	req := recovery.Request{
		Config: settings, Own: own, Nonce: newRand().Uint32(),
		AdoptTopics: c.AdoptTopics, MetadataOf: c.MetadataOf, Force: c.Force, IsTrial: c.Trial, Brokers: c.Brokers,
		AllowsMissing: c.AllowMissing,
	}
	location := func(url string) string {
		url, _, _ = strings.Cut(url, "?")
		return strings.TrimRight(url, "/")
	}
	for _, name := range c.From {
		if strings.Contains(name, "://") {
			if location(name) != location(settings.Text(config.OdradekRemoteURL)) {
				return req, fmt.Errorf("the restored cluster keeps reading its old records from the store: "+
					"set %v to the URL of --from, in the configuration of all nodes", config.OdradekRemoteURL)
			}
			req.Restore = true
			continue
		}
		other, err := readSurvey(name)
		if err != nil {
			return req, err
		}
		req.Others = append(req.Others, other)
	}
	if !req.Restore && (c.Trial || len(c.Brokers) > 0 || c.AllowMissing) {
		return req, errors.New("--trial, --brokers and --allow-missing need --from with the URL of the object store")
	}
	return req, nil
}

func (c *recoverCmd) rebuild(settings *config.Broker, own *recovery.Survey) (err error) {
	req, err := c.request(settings, own)
	if err != nil {
		return err
	}
	store, closeStore, err := openStore(settings)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, closeStore()) }()
	if err := c.checkStopped(req.ControllerAddresses()); err != nil {
		return err
	}
	readStore := func(t *env.Task) (*recovery.Store, error) {
		s, err := recovery.ReadStoreAsOf(t, settings, c.AsOf.millis())
		if err == nil && req.Restore {
			err = s.Verify(t, settings)
		}
		return s, err
	}
	req.Store, err = runWithStore(store, readStore)
	if err != nil {
		return fmt.Errorf("the object store cannot be read: %w", err)
	}
	plan, err := recovery.Decide(req)
	if errors.Is(err, recovery.ErrRecovered) {
		fmt.Printf("Nothing to do: %v. To decide again with other files, add --force.\n%s",
			err, new(recovery.Plan).NextSteps())
		_, err = runOnFiles(func(t *env.Task) (any, error) { return nil, recovery.Sync(t, settings) })
		return err
	}
	if err != nil {
		return err
	}
	fmt.Print(plan)
	err = c.confirm("All other controllers must be stopped, and none may start with its old metadata log.\n" +
		"Rebuild the quorum on one node only.")
	if err != nil {
		return err
	}
	apply := func(t *env.Task) ([]string, error) { return recovery.Apply(t, settings, plan, newRand()) }
	kept, err := runWithStore(store, apply)
	if err != nil {
		return fmt.Errorf("%w. Nothing is lost: remove the cause, and repeat the command", err)
	}
	printKeptLogs(kept)
	fmt.Print("The quorum is rebuilt. ", plan.NextSteps())
	return nil
}

func readSurvey(name string) (*recovery.Survey, error) {
	file, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	s, err := recovery.Decode(file, meta.LatestLevel)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return s, nil
}

func isSurvey(name string) bool {
	_, err := readSurvey(name)
	return err == nil
}

func printKeptLogs(kept []string) {
	for _, dir := range kept {
		fmt.Printf("The old metadata log is kept in %s.\n", dir)
	}
}

// controllerProbeTimeout is how long a controller has to accept a connection.
const controllerProbeTimeout = 3 * time.Second

// checkStopped returns an error if any of the addresses accepts connections. That works with any security protocol.
func (c *recoverCmd) checkStopped(addresses []string) error {
	if c.Force {
		return nil
	}
	var probes sync.WaitGroup
	running := make([]string, len(addresses))
	for i, address := range addresses {
		probes.Go(func() {
			if conn, err := net.DialTimeout("tcp", address, controllerProbeTimeout); err == nil {
				running[i] = address
				_ = conn.Close() // nothing was sent
			}
		})
	}
	probes.Wait()
	running = slices.DeleteFunc(running, func(address string) bool { return address == "" })
	if len(running) == 0 {
		return nil
	}
	return fmt.Errorf("controllers are running at %s. If they have an active controller and the right metadata, "+
		"the cluster needs no recovery: start this node. Otherwise stop them, also empty ones, "+
		"and repeat the command. If only a proxy accepts the connections, add --force",
		strings.Join(running, ", "))
}

// confirm prints a warning, and returns an error unless the operator agrees.
func (c *recoverCmd) confirm(warning string) error {
	fmt.Println(warning)
	if c.Yes {
		return nil
	}
	fmt.Println(`Type "yes" to go on:`)
	line, _ := bufio.NewReader(os.Stdin).ReadString('\n') // without input it is empty
	if strings.TrimSpace(line) != "yes" {
		return errors.New("not confirmed, nothing was changed. Without a terminal, confirm with --yes")
	}
	return nil
}
