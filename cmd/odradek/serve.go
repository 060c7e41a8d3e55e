package main

import (
	"context"
	crand "crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"os/signal"
	"runtime"
	"runtime/pprof"
	"slices"
	"strings"
	"syscall"
	"time"

	"odradek/cmd/odradek/internal/version"
	"odradek/node/assert"
	"odradek/node/broker"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/host"
	"odradek/node/host/secrets"
	"odradek/node/host/security"
)

// serveCmd runs one node until a signal arrives.
type serveCmd struct {
	Config   string   `help:"The server.properties file. Without it, a single node on loopback is configured." type:"existingfile"`
	Override []string `help:"Property that overrides the file, key=value. Repeatable." placeholder:"KEY=VALUE" sep:"none"`
	Profile  string   `help:"Write a CPU profile of the whole run to this file." placeholder:"FILE"`
	Debug    string   `help:"Serve pprof profiles and runtime metrics over HTTP at this address." placeholder:"HOST:PORT"`
	Data     string   `help:"Data directory, used as log.dirs." placeholder:"DIR"`
	UserFile string   `help:"For controllers: SCRAM users to create if the cluster has none, one on each line: SCRAM-SHA-512=[name=NAME,password=PASSWORD]." placeholder:"FILE"`

	LogFormat string `help:"Format of the log: text or json. Sets odradek.log.format." placeholder:"FORMAT"`

	announcesLikeKafka bool // see announceLikeKafka
}

// Run serves until a signal arrives, then shuts down cleanly. A log in JSON also gets the error.
func (c *serveCmd) Run() error {
	if c.LogFormat != "" {
		nodeLog.SetFormat(c.LogFormat)
		c.Override = append(c.Override, "odradek.log.format="+c.LogFormat)
	}
	settings, err := c.loadConfig()
	if err == nil {
		err = c.serve(settings)
	}
	return exitIfJSONLog(err)
}

// exitIfJSONLog logs an error and ends the process if the log is in JSON. Otherwise it returns err.
func exitIfJSONLog(err error) error {
	if err != nil && nodeLog.IsJSON() {
		nodeLog.Fatal(err)
		os.Exit(1)
	}
	return err
}

// minLockTimeout is the least time that a start waits for the disk of a log directory.
const minLockTimeout = 3 * time.Second

func (c *serveCmd) serve(settings *config.Broker) (err error) {
	defer runtime.KeepAlive(reserveHeap())
	setLogLevels(settings)
	// The signals stay caught until the process exits: a repeated one must not change its exit status.
	ctx, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	if err := fillAdvertisedHosts(settings); err != nil {
		return err
	}
	users, err := readUserFile(c.UserFile)
	if err != nil {
		return err
	}
	settings.FileUsers = append(settings.FileUsers, users...)
	settings.Release = version.String()
	cfg := hostConfig(settings)
	if logReady := cfg.OnReady; c.announcesLikeKafka {
		cfg.OnReady = func(addrs []net.Addr) {
			logReady(addrs)
			announceLikeKafka(settings)
		}
	}
	cfg.ConnectionsByIP, err = resolveConnectionOverrides(ctx, settings)
	if err != nil {
		return err
	}
	cfg.Security, err = security.New(settings, logLine)
	if err != nil {
		return err
	}
	store, closeStore, err := openStore(settings)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, closeStore()) }()
	cfg.Store = store
	machines, err := broker.New(settings, newRand())
	if err != nil {
		return err
	}
	timeout := max(settings.Duration(config.OdradekLogDirTimeoutMs), minLockTimeout)
	cfg.Locks, err = host.LockDirsWithin(cfg.Dirs, timeout)
	if err != nil {
		return err
	}
	unlock := cfg.Locks.Release
	if !cfg.Locks.IsUnresponsive(settings.MetadataDir()) {
		if err := refuseInterruptedAdoption(settings); err != nil {
			return errors.Join(err, unlock())
		}
		if err := loadFormatUsers(settings); err != nil {
			return errors.Join(err, unlock())
		}
	}
	stop, err := startCPUProfile(c.Profile, func(name string) { logLine(env.Info, "wrote "+name) })
	if err != nil {
		return errors.Join(err, unlock())
	}
	cfg.StepTimes, cfg.Monitor, cfg.Loggers = &host.StepTimes{}, &host.Monitor{}, nodeLog
	closeDebug, err := serveDebug(c.Debug, cfg)
	if err != nil {
		return errors.Join(err, stop(), unlock())
	}
	closeHTTP, err := serveHTTP(settings, cfg.Monitor)
	if err != nil {
		return errors.Join(err, closeDebug(), stop(), unlock())
	}
	assert.Expensive = false
	go releaseIdleHeap(ctx)
	return errors.Join(host.Run(ctx, cfg, machines), closeHTTP(), closeDebug(), stop(), unlock())
}

// startCPUProfile starts a CPU profile if name is not empty. stop writes it, and calls announce.
func startCPUProfile(name string, announce func(name string)) (stop func() error, err error) {
	if name == "" {
		return func() error { return nil }, nil
	}
	f, err := os.Create(name)
	if err != nil {
		return nil, fmt.Errorf("profile: %w", err)
	}
	if err := pprof.StartCPUProfile(f); err != nil {
		return nil, errors.Join(fmt.Errorf("profile: %w", err), f.Close())
	}
	return func() error {
		pprof.StopCPUProfile()
		if err := f.Close(); err != nil {
			return err
		}
		announce(name)
		return nil
	}, nil
}

// loadConfig returns the configuration of the file, or defaultSettings without one, with --data
// as log.dirs. Overrides take precedence. Warnings are logged.
func (c *serveCmd) loadConfig() (*config.Broker, error) {
	overrides, err := c.parseOverrides()
	if err != nil {
		return nil, err
	}
	settings := defaultSettings(c.Data, overrides)
	if c.Config != "" {
		text, err := os.ReadFile(c.Config)
		if err != nil {
			return nil, fmt.Errorf("configuration: %w", err)
		}
		settings, err = config.Parse(string(text))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.Config, err)
		}
		if c.Data != "" {
			settings = append(settings, config.Setting{Key: "log.dirs", Value: c.Data})
		}
	}
	return resolveAndLoad(settings, overrides)
}

// testLevel makes nodes support meta.TestLevel if it is not empty. Only tests set it, such as with the linker flag
// -X main.testLevel=on.
var testLevel string

// resolveAndLoad replaces the variables of config providers, and loads the configuration.
func resolveAndLoad(settings, overrides []config.Setting) (*config.Broker, error) {
	unresolved := config.Values(slices.Concat(settings, overrides))
	nodeLog.SetFormat(unresolved["odradek.log.format"]) // before the first warning
	providers := secrets.NewProviders(unresolved)
	settings, settingsErr := providers.Resolve(settings)
	overrides, overridesErr := providers.Resolve(overrides)
	if err := errors.Join(settingsErr, overridesErr); err != nil {
		return nil, err
	}
	b, warnings, err := config.Load(settings, overrides)
	for _, w := range warnings {
		logLine(env.Warn, w.String())
	}
	if err == nil {
		b.Unresolved, b.HasTestLevel = unresolved, testLevel != ""
	}
	return b, err
}

func (c *serveCmd) parseOverrides() (overrides []config.Setting, err error) {
	for _, text := range c.Override {
		key, value, ok := strings.Cut(text, "=")
		if !ok {
			return nil, fmt.Errorf("override %q is not of the form key=value", text)
		}
		overrides = append(overrides, config.Setting{Key: key, Value: value})
	}
	return overrides, nil
}

// fillAdvertisedHosts sets the machine's host name in advertised listeners that have no host.
func fillAdvertisedHosts(b *config.Broker) error {
	for _, list := range [][]config.Listener{b.Advertised, b.AdvertisedControllers} {
		for i := range list {
			if list[i].Host != "" {
				continue
			}
			name, err := os.Hostname()
			if err != nil {
				return fmt.Errorf("advertised.listeners has no host: %w", err)
			}
			list[i].Host = name
		}
	}
	return nil
}

// defaultSettings returns the configuration used without a file: a single node on loopback. If
// the overrides set listeners without one for controllers, there is no controller listener, and
// no other node can join.
func defaultSettings(data string, overrides []config.Setting) []config.Setting {
	if data == "" {
		data = "data"
	}
	settings := singleNodeSettings("127.0.0.1", data)
	at := slices.IndexFunc(overrides, func(s config.Setting) bool { return s.Key == "listeners" })
	if at < 0 || strings.Contains(strings.ToUpper(overrides[at].Value), "CONTROLLER:") {
		return settings
	}
	return slices.DeleteFunc(settings, func(s config.Setting) bool { return strings.HasPrefix(s.Key, "controller.") })
}

// singleNodeSettings returns the configuration of a node that is the only voter.
func singleNodeSettings(host, data string) []config.Setting {
	return []config.Setting{
		{Key: "node.id", Value: "1"},
		{Key: "process.roles", Value: "broker,controller"},
		{Key: "controller.quorum.voters", Value: "1@" + host + ":9093"},
		{Key: "controller.listener.names", Value: "CONTROLLER"},
		{Key: "listeners", Value: "PLAINTEXT://" + host + ":9092,CONTROLLER://" + host + ":9093"},
		{Key: "log.dirs", Value: data},
	}
}

// newRand returns a generator with an unpredictable seed. The ids of the node and of new topics
// are drawn from it.
func newRand() *rand.Rand {
	var seed [16]byte
	_, _ = crand.Read(seed[:]) // crypto/rand.Read never returns an error
	return rand.New(rand.NewPCG(binary.LittleEndian.Uint64(seed[:]), binary.LittleEndian.Uint64(seed[8:])))
}

func hostConfig(b *config.Broker) host.Config {
	c := host.ConfigOf(b)
	c.Log = logLine
	c.OnReady = func(addrs []net.Addr) { nodeLog.Announce(fmt.Sprintf("ready at %v", addrs)) }
	return c
}

// resolveConnectionOverrides returns max.connections.per.ip.overrides by IP address.
func resolveConnectionOverrides(ctx context.Context, b *config.Broker) (map[netip.Addr]int, error) {
	limits := map[netip.Addr]int{}
	for name, limit := range b.ConnectionOverrides() {
		addresses, err := net.DefaultResolver.LookupNetIP(ctx, "ip", name)
		if err != nil {
			return nil, fmt.Errorf("max.connections.per.ip.overrides: %w. Write its IP address", err)
		}
		for _, ip := range addresses {
			limits[ip.Unmap()] = limit
		}
	}
	return limits, nil
}
