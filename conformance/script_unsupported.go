package conformance

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// UnsupportedScripts reads dir/notyet.txt, which lists the scripts that Odradek does not pass
// yet. It returns the reason for each, by path in dir. A line has the form "folder/script.txt:
// reason".
func UnsupportedScripts(dir string) (map[string]string, error) {
	text, err := os.ReadFile(filepath.Join(dir, "notyet.txt"))
	if err != nil {
		return nil, fmt.Errorf("read list of unsupported scripts: %w", err)
	}
	reasons := map[string]string{}
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		name, reason, _ := strings.Cut(line, ": ")
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil || reason == "" {
			return nil, fmt.Errorf("list of unsupported scripts: %q: expected an existing script and a reason", line)
		}
		reasons[name] = reason
	}
	return reasons, nil
}
