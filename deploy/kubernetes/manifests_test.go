package kubernetes_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"testing"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

const (
	release   = "kafka"
	namespace = "shop"
)

// allFeatures are the arguments of helm that turn every part of the chart on.
var allFeatures = []string{
	"--values=testdata/all_features.yaml", "--set-file=monitoring.alerts=../monitoring/alerts.yml",
}

// helm runs helm, and returns its output. Without helm the test is skipped, or fails if DEPLOY_REQUIRED is set.
func helm(t *testing.T, args ...string) (string, error) {
	if _, err := exec.LookPath("helm"); err != nil && os.Getenv("DEPLOY_REQUIRED") == "" {
		t.Skip(err)
	}
	var stdout, stderr strings.Builder
	cmd := exec.Command("helm", args...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("%s: %w\n%s%s", cmd, err, &stdout, &stderr)
	}
	return stdout.String(), nil
}

// manifests are the objects of the rendered chart.
type manifests struct {
	set              apps.StatefulSet
	bootstrap, nodes core.Service
	budget           policy.PodDisruptionBudget
	config           core.ConfigMap
	others           map[string]string // objects of the Prometheus Operator, by the names of their templates
}

// render returns the manifests for some arguments of helm.
func render(t *testing.T, args ...string) (m manifests) {
	text, err := helm(t, append([]string{"template", release, "chart", "--namespace", namespace}, args...)...)
	if err != nil {
		t.Fatal(err)
	}
	m.others = map[string]string{}
	for _, object := range strings.Split(text, "---\n# Source: odradek/templates/")[1:] {
		switch file, text, _ := strings.Cut(object, "\n"); file {
		case "stateful_set.yaml":
			decode(t, text, apps.SchemeGroupVersion, &m.set)
		case "service.yaml":
			decode(t, text, core.SchemeGroupVersion, &m.bootstrap)
		case "service_nodes.yaml":
			decode(t, text, core.SchemeGroupVersion, &m.nodes)
		case "disruption_budget.yaml":
			decode(t, text, policy.SchemeGroupVersion, &m.budget)
		case "config_map.yaml":
			decode(t, text, core.SchemeGroupVersion, &m.config)
		case "pod_monitor.yaml", "prometheus_rule.yaml":
			m.others[file] = text
		default:
			t.Fatalf("%s is not decoded", file)
		}
	}
	return m
}

// decode refuses unknown, repeated and wrongly capitalized fields, as the API server does.
func decode(t *testing.T, manifest string, version schema.GroupVersion, into runtime.Object) {
	t.Helper()
	text, yamlErr := yaml.YAMLToJSONStrict([]byte(manifest))
	fieldErrs, jsonErr := json.UnmarshalStrict(text, into)
	if err := errors.Join(append(fieldErrs, yamlErr, jsonErr)...); err != nil {
		t.Fatalf("%v in:\n%s", err, manifest)
	}
	got, want := into.GetObjectKind().GroupVersionKind(), version.WithKind(reflect.TypeOf(into).Elem().Name())
	if got != want {
		t.Fatalf("the object is a %v, want %v", got, want)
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

func TestTheChartPassesTheLinter(t *testing.T) {
	for _, values := range [][]string{nil, allFeatures} {
		if _, err := helm(t, append([]string{"lint", "--strict", "chart"}, values...)...); err != nil {
			t.Error(err)
		}
	}
}

// A typing error must not install a cluster without encryption.
func TestAMisspeltValueIsRefused(t *testing.T) {
	_, err := helm(t, "template", "chart", "--set=tls.secret=certificate")
	if err == nil || !strings.Contains(err.Error(), "schema") {
		t.Errorf("the error is %v", err)
	}
}

func TestAChangedPropertyRestartsThePods(t *testing.T) {
	before, after := render(t), render(t, `--set=properties.num\.shards=2`)
	if reflect.DeepEqual(before.set.Spec.Template, after.set.Spec.Template) {
		t.Error("the template of the pods is unchanged")
	}
}

func TestPrometheusScrapesThePodsAndGetsTheAlerts(t *testing.T) {
	m := render(t, allFeatures...)
	var monitor, rule struct {
		Spec struct {
			Selector            meta.LabelSelector
			PodMetricsEndpoints []struct {
				Port        intstr.IntOrString
				Relabelings []struct{ TargetLabel, Replacement string }
			}
			Groups []struct{ Rules []any }
		}
	}
	monitorErr := yaml.Unmarshal([]byte(m.others["pod_monitor.yaml"]), &monitor)
	ruleErr := yaml.Unmarshal([]byte(m.others["prometheus_rule.yaml"]), &rule)
	if err := errors.Join(monitorErr, ruleErr); err != nil {
		t.Fatal(err)
	}
	if !maps.Equal(monitor.Spec.Selector.MatchLabels, m.set.Spec.Template.Labels) {
		t.Fatalf("%v does not select the pods", monitor.Spec.Selector)
	}
	endpoint := monitor.Spec.PodMetricsEndpoints[0]
	job := endpoint.Relabelings[0]
	if m.port(t, endpoint.Port) != 9404 || job.TargetLabel != "job" || !strings.HasPrefix(job.Replacement, "odradek") {
		t.Errorf("the endpoint is %+v", endpoint)
	}
	if len(rule.Spec.Groups) == 0 || len(rule.Spec.Groups[0].Rules) == 0 {
		t.Errorf("there are no rules in:\n%s", m.others["prometheus_rule.yaml"])
	}
}

func TestAllObjectsReferToThePods(t *testing.T) {
	m := render(t, allFeatures...)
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
	m := render(t)
	if m.set.Spec.ServiceName != m.nodes.Name || m.nodes.Spec.ClusterIP != core.ClusterIPNone ||
		!m.nodes.Spec.PublishNotReadyAddresses {
		t.Error("pods that are not ready have no names")
	}
	if m.set.Spec.PodManagementPolicy != apps.ParallelPodManagement {
		t.Error("the second pod waits for the first, which waits for a quorum")
	}
}
