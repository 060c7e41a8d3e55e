package local

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"odradek/internal/ports"
)

// SeaweedFS is an S3 server on loopback: the program weed, from PATH. Its process ends with the one that started it.
type SeaweedFS struct {
	URL string            // the value of odradek.remote.url
	Env map[string]string // the environment variables that its clients need

	dir  string
	port int       // of S3; those of master, volume server and filer follow
	cmd  *exec.Cmd // nil if it does not run
}

// The anonymous identity allows requests without a signature.
const seaweedIdentities = `{"identities": [{"name": "anonymous", "actions": ["Admin"]},
	{"name": "test", "credentials": [{"accessKey": "test", "secretKey": "secret"}], "actions": ["Admin"]}]}`

// StartSeaweedFS starts a server with its files in dir, which must exist.
func StartSeaweedFS(ctx context.Context, dir string) (*SeaweedFS, error) {
	port, err := ports.Reserve([]int{0, 1, 2, 3, 4, 5, 6, 7})
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(dir, "s3.json"), []byte(seaweedIdentities), 0o644); err != nil {
		return nil, err
	}
	s := &SeaweedFS{
		URL: fmt.Sprintf("s3://odradek/cluster?endpoint=http://127.0.0.1:%d", port),
		Env: map[string]string{"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_SESSION_TOKEN": ""},
		dir: dir, port: port,
	}
	return s, s.Start(ctx)
}

// Start starts the process, and waits until it has stored an object. It may be called again after Kill.
func (s *SeaweedFS) Start(ctx context.Context) error {
	cmd := exec.Command("weed", "-logtostderr", "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
		"-s3", "-s3.config=s3.json", "-s3.port.iceberg=0", "-master.peers=none",
		"-master.volumeSizeLimitMB=1024", "-volume.max=100")
	for i, part := range []string{"s3", "master", "volume", "filer"} {
		cmd.Args = append(cmd.Args,
			fmt.Sprintf("-%s.port=%d", part, s.port+i), fmt.Sprintf("-%s.port.grpc=%d", part, s.port+4+i))
	}
	log, err := os.Create(filepath.Join(s.dir, "log"))
	if err != nil {
		return err
	}
	defer log.Close()
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = s.dir, log, log, processAttributes()
	if err := cmd.Start(); err != nil {
		return err
	}
	s.cmd = cmd
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
		_ = s.put(ctx, "odradek", "") // the bucket may exist
		if s.put(ctx, "odradek/ready", "yes") == nil {
			return nil
		}
	}
	s.Kill()
	text, _ := os.ReadFile(log.Name()) // only for the message
	return fmt.Errorf("SeaweedFS is not ready: %w; end of its log:\n%s", ctx.Err(), text[max(0, len(text)-4000):])
}

// ObjectURL returns the address at which any HTTP client gets an object. The key is relative to URL.
func (s *SeaweedFS) ObjectURL(key string) string {
	return fmt.Sprintf("http://127.0.0.1:%d/odradek/cluster/%s", s.port, key)
}

func (s *SeaweedFS) put(ctx context.Context, path, body string) error {
	url := fmt.Sprintf("http://127.0.0.1:%d/%s", s.port, path)
	req, err := http.NewRequestWithContext(ctx, http.MethodPut, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	return nil
}

// Kill ends the process, if there is one, with SIGKILL.
func (s *SeaweedFS) Kill() {
	if s.cmd != nil {
		_ = s.cmd.Process.Kill() // it may have exited
		_ = s.cmd.Wait()         // it reports the signal
		s.cmd = nil
	}
}
