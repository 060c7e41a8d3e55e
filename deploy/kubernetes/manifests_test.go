package kubernetes_test

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

// manifests are the objects of all files in this directory.
type manifests struct {
	set              apps.StatefulSet
	bootstrap, nodes core.Service
	budget           policy.PodDisruptionBudget
}

func readManifests(t *testing.T) (m manifests) {
	decode(t, "stateful_set.yaml", apps.SchemeGroupVersion, &m.set)
	decode(t, "service.yaml", core.SchemeGroupVersion, &m.bootstrap)
	decode(t, "service_nodes.yaml", core.SchemeGroupVersion, &m.nodes)
	decode(t, "disruption_budget.yaml", policy.SchemeGroupVersion, &m.budget)
	if files, err := filepath.Glob("*.yaml"); len(files) != reflect.TypeOf(m).NumField() {
		t.Fatalf("not all of %v are decoded: %v", files, err)
	}
	return m
}

// decode refuses unknown, repeated and wrongly capitalized fields, as the API server does.
func decode(t *testing.T, file string, version schema.GroupVersion, into runtime.Object) {
	t.Helper()
	text, readErr := os.ReadFile(file)
	text, yamlErr := yaml.YAMLToJSONStrict(text)
	fieldErrs, jsonErr := json.UnmarshalStrict(text, into)
	if err := errors.Join(append(fieldErrs, readErr, yamlErr, jsonErr)...); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	got, want := into.GetObjectKind().GroupVersionKind(), version.WithKind(reflect.TypeOf(into).Elem().Name())
	if got != want {
		t.Fatalf("%s is a %v, want %v", file, got, want)
	}
}

func (m manifests) container() core.Container { return m.set.Spec.Template.Spec.Containers[0] }

// port returns the number of a named port of the container.
func (m manifests) port(t *testing.T, name intstr.IntOrString) int32 {
	ports := m.container().Ports
	at := slices.IndexFunc(ports, func(p core.ContainerPort) bool { return p.Name == name.StrVal })
	if at < 0 {
		t.Fatalf("the container has no port %s", &name)
	}
	return ports[at].ContainerPort
}

func TestAllObjectsReferToThePods(t *testing.T) {
	m := readManifests(t)
	for _, selector := range []map[string]string{
		m.set.Spec.Selector.MatchLabels, m.bootstrap.Spec.Selector, m.nodes.Spec.Selector,
		m.budget.Spec.Selector.MatchLabels,
	} {
		if !maps.Equal(selector, m.set.Spec.Template.Labels) {
			t.Errorf("%v does not select the pods", selector)
		}
	}
	for _, p := range slices.Concat(m.bootstrap.Spec.Ports, m.nodes.Spec.Ports) {
		if target := m.port(t, p.TargetPort); target != p.Port {
			t.Errorf("port %d of a service leads to %d", p.Port, target)
		}
	}
}

func TestPodsFindEachOtherBeforeTheyAreReady(t *testing.T) {
	m := readManifests(t)
	if m.set.Spec.ServiceName != m.nodes.Name || m.nodes.Spec.ClusterIP != core.ClusterIPNone ||
		!m.nodes.Spec.PublishNotReadyAddresses {
		t.Error("pods that are not ready have no names")
	}
	if m.set.Spec.PodManagementPolicy != apps.ParallelPodManagement {
		t.Error("the second pod waits for the first, which waits for a quorum")
	}
}
