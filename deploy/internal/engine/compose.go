package engine

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// service is the part of a service in a compose file that the engine supports.
type service struct {
	Image, Hostname string
	Environment     map[string]string
	Ports, Volumes  []string
}

// ReadCompose returns the services of a compose file whose image is odradek or ${IMAGE}, sorted by
// name.
func ReadCompose(t *testing.T, path string) (specs []Spec) {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	var file struct{ Services map[string]service }
	must(t, yaml.Unmarshal(text, &file))
	for _, name := range slices.Sorted(maps.Keys(file.Services)) {
		if s := file.Services[name]; s.Image == "odradek" || strings.HasPrefix(s.Image, "${IMAGE") {
			specs = append(specs, s.spec(t, name, filepath.Dir(path)))
		}
	}
	return specs
}

// spec returns the container of a service. Relative paths begin at dir.
func (s service) spec(t *testing.T, name, dir string) Spec {
	spec := Spec{Names: []string{cmp.Or(s.Hostname, "id-of-"+name), name}, Mounts: map[string]string{}}
	for variable, value := range s.Environment {
		spec.Env = append(spec.Env, variable+"="+value)
	}
	for _, ports := range s.Ports {
		spec.Ports = append(spec.Ports, strings.TrimPrefix(ports, "127.0.0.1:"))
	}
	for _, volume := range s.Volumes {
		if source, target, _ := strings.Cut(volume, ":"); strings.HasPrefix(source, ".") {
			spec.Mounts[target] = filepath.Join(dir, source)
		} else {
			spec.Mounts[target] = NewVolume(t, target)
		}
	}
	return spec
}
