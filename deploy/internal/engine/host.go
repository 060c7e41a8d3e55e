package engine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

const (
	repository     = "../.."                 // from the directory of a test
	binaryVariable = "ODRADEK_ENGINE_BINARY" // set inside of the namespaces
	timeout        = 2 * time.Minute         // for anything that a test waits for
)

var (
	binary      = os.Getenv(binaryVariable) // path of a static odradek
	unavailable error                       // the reason to skip tests
)

// Main runs the tests of a package, for its TestMain. If containers cannot be run, it fails if
// DEPLOY_REQUIRED is set. Otherwise the tests that need them are skipped.
func Main(m *testing.M) {
	if binary == "" {
		unavailable = checkRequirements()
	}
	var err error
	if binary != "" {
		err = setUpHost()
	} else if unavailable == nil {
		if err = runInNamespaces(); err == nil {
			os.Exit(0)
		}
	} else if os.Getenv("DEPLOY_REQUIRED") != "" {
		err = unavailable
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

func checkRequirements() error {
	const probe = `unshare --net ip link add test type bridge; box=$(command -v busybox); ` +
		`chroot "${box%/*}" /busybox true`
	if shell(probe) != nil {
		return errors.New("containers need root on Linux, and the packages busybox-static and iproute2")
	}
	return nil
}

func skipIfUnavailable(t *testing.T) {
	if unavailable != nil {
		t.Skip(unavailable)
	}
}

// runInNamespaces builds the binary, which may need the network, and runs this process again.
func runInNamespaces() error {
	dir, err := os.MkdirTemp("", "odradek-engine-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "odradek")
	const build = `CGO_ENABLED=0 go build -C "$1" -trimpath -o "$2" ./cmd/odradek; chmod 755 "$2"`
	if err := shell(build, repository, path); err != nil {
		return err
	}
	cmd := exec.Command("unshare", append([]string{"--net", "--pid", "--mount-proc", "--kill-child"}, os.Args...)...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), binaryVariable+"="+path), os.Stdout, os.Stderr
	return cmd.Run()
}

// setUpHost creates a private /run for all files, the network and the image.
func setUpHost() error {
	if os.Getpid() != 1 {
		return fmt.Errorf("%s must not be set", binaryVariable)
	}
	syscall.Umask(0o022)
	if err := shell("mount -t tmpfs -o mode=755 none /run"); err != nil {
		return err
	}
	return errors.Join(createBridge(), image.build())
}

// shell runs a script on the host, up to its first failure. The arguments are $1, $2 and so on.
func shell(script string, args ...string) error {
	if out, err := exec.Command("sh", append([]string{"-euc", script, "sh"}, args...)...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s %q: %w\n%s", script, args, err, out)
	}
	return nil
}

// Client runs odradek on the host, and returns its output. The test fails if the command does.
func Client(t *testing.T, input string, args ...string) string {
	t.Helper()
	return output(t, input, binary, args...)
}

func output(t *testing.T, input, program string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdin, cmd.WaitDelay = strings.NewReader(input), 10*time.Second
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
