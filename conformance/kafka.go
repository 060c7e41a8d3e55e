package conformance

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"odradek/internal/ports"
)

const (
	formatTimeout     = 30 * time.Second
	startTimeout      = 60 * time.Second
	stopTimeout       = 15 * time.Second
	readyPollInterval = 50 * time.Millisecond

	clusterID = "b2RyYWRlay1vcmFjbGUtMQ"
)

// SmallJVM are the JVM flags for recording: they make Kafka start quickly and use little memory.
var SmallJVM = []string{"-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"}

// Setup describes the Kafka process to start.
type Setup struct {
	Dir       string            // for its logs and configuration; created if it does not exist
	Overrides map[string]string // Kafka properties that replace those of Properties
	JVM       []string          // flags of the JVM; nil means SmallJVM
	Listeners []string          // further listeners, NAME://host:port
}

// Kafka is a running process with one broker and one controller, reachable only from this
// machine.
type Kafka struct {
	cmd        *exec.Cmd
	addr       string
	controller string
	exited     chan struct{}
	exitErr    error // how the process ended; valid after exited is closed
}

// StartKafka formats dir, starts Kafka there, and returns when it answers requests. overrides
// replace the values of Properties. The process ends with Stop, or when ctx is done.
func StartKafka(ctx context.Context, dir string, overrides map[string]string) (*Kafka, error) {
	return Start(ctx, Setup{Dir: dir, Overrides: overrides})
}

// Start is StartKafka with more options. If the directory was formatted before, it is used as it
// is.
func Start(ctx context.Context, setup Setup) (*Kafka, error) {
	jars, err := FetchKafka(ctx)
	if err != nil {
		return nil, err
	}
	addrs, err := ports.ReserveAddrs(2)
	if err != nil {
		return nil, err
	}
	controller := addrs[1]
	k, err := setup.run(ctx, jars, addrs[0], controller,
		map[string]string{"controller.quorum.bootstrap.servers": controller}, "--standalone")
	if err != nil {
		return nil, err
	}
	k.controller = controller
	if err := k.waitReady(ctx); err != nil {
		return nil, errors.Join(err, k.Stop())
	}
	return k, nil
}

// run formats the directory of a node and starts its process. quorum are the properties that
// name the controllers, and flags are those of Kafka's storage tool.
func (s Setup) run(
	ctx context.Context, jars, addr, controller string, quorum map[string]string, flags ...string,
) (*Kafka, error) {
	config, err := writeConfig(s, addr, controller, quorum)
	if err != nil {
		return nil, err
	}
	if err := formatStorage(ctx, jars, config, flags); err != nil {
		return nil, err
	}
	return launch(ctx, jars, s, config, addr)
}

// writeConfig writes server.properties and returns its path. setup.Overrides take precedence.
func writeConfig(setup Setup, addr, controller string, quorum map[string]string) (string, error) {
	if err := os.MkdirAll(setup.Dir, 0o755); err != nil {
		return "", fmt.Errorf("create directory for Kafka: %w", err)
	}
	props := Properties()
	props["listeners"] = strings.Join(append([]string{"PLAINTEXT://" + addr, "CONTROLLER://" + controller},
		setup.Listeners...), ",")
	props["controller.listener.names"] = "CONTROLLER"
	maps.Copy(props, quorum)
	props["log.dirs"] = filepath.Join(setup.Dir, "logs")
	maps.Copy(props, setup.Overrides)
	config := filepath.Join(setup.Dir, "server.properties")
	return config, writeProperties(config, props)
}

func javaCommand(ctx context.Context, jars string, flags []string, class string, args ...string) *exec.Cmd {
	all := append([]string{}, flags...)
	all = append(all, "-cp", filepath.Join(jars, "*"), class)
	return exec.CommandContext(ctx, "java", append(all, args...)...)
}

// formatStorage runs Kafka's storage tool. Directories that are already formatted stay as they are.
func formatStorage(ctx context.Context, jars, config string, flags []string) error {
	ctx, cancel := context.WithTimeout(ctx, formatTimeout)
	defer cancel()
	cmd := javaCommand(ctx, jars, SmallJVM, "kafka.tools.StorageTool",
		append([]string{"format", "--ignore-formatted", "-t", clusterID, "-c", config}, flags...)...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("format kafka's storage: %w\n%s", err, out)
	}
	return nil
}

// launch starts the process and does not wait until it responds. Its output goes to server.log.
func launch(ctx context.Context, jars string, setup Setup, config, addr string) (*Kafka, error) {
	log, err := os.Create(filepath.Join(setup.Dir, "server.log"))
	if err != nil {
		return nil, fmt.Errorf("create Kafka's log file: %w", err)
	}
	flags := setup.JVM
	if flags == nil {
		flags = SmallJVM
	}
	cmd := javaCommand(ctx, jars, flags, "kafka.Kafka", config)
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		return nil, errors.Join(fmt.Errorf("start kafka: %w", err), log.Close())
	}
	k := &Kafka{cmd: cmd, addr: addr, exited: make(chan struct{})}
	go func() {
		k.exitErr = cmd.Wait()
		log.Close()
		close(k.exited)
	}()
	return k, nil
}

// Addr returns host:port of the listener for clients.
func (k *Kafka) Addr() string { return k.addr }

// Transport returns the transport for scripts.
func (k *Kafka) Transport() KafkaTCP { return KafkaTCP{TCP{k.addr}, k.controller} }

// Pid returns the id of the process.
func (k *Kafka) Pid() int { return k.cmd.Process.Pid }

// waitReady waits until the broker answers requests.
func (k *Kafka) waitReady(ctx context.Context) error {
	limit := time.NewTimer(startTimeout)
	defer limit.Stop()
	tick := time.NewTicker(readyPollInterval)
	defer tick.Stop()
	for {
		select {
		case <-k.exited:
			return fmt.Errorf("kafka exited while starting: %v (see server.log in its directory)", k.exitErr)
		case <-ctx.Done():
			return fmt.Errorf("waiting for kafka: %w", ctx.Err())
		case <-limit.C:
			return fmt.Errorf("kafka was not ready within %v", startTimeout)
		case <-tick.C:
			if isReady(k.addr) {
				return nil
			}
		}
	}
}

// Stop ends the process with SIGTERM, and kills it if that takes too long.
func (k *Kafka) Stop() error {
	if err := k.cmd.Process.Signal(syscall.SIGTERM); errors.Is(err, os.ErrProcessDone) {
		<-k.exited
		return nil
	}
	select {
	case <-k.exited:
		return nil
	case <-time.After(stopTimeout):
	}
	err := k.cmd.Process.Kill()
	<-k.exited
	return errors.Join(fmt.Errorf("kafka did not stop within %v and was killed", stopTimeout), err)
}

// Kill ends the process with SIGKILL, like a crash.
func (k *Kafka) Kill() error {
	err := k.cmd.Process.Kill()
	<-k.exited
	if errors.Is(err, os.ErrProcessDone) {
		return nil
	}
	return err
}
