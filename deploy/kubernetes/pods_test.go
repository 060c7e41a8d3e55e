package kubernetes_test

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"

	"odradek/deploy/internal/engine"
)

func TestMain(m *testing.M) { engine.Main(m) }

const namespace = "shop"

// As in Kubernetes, a replaced pod keeps its name and volumes, and gets another address.
func TestARollingUpdateOfThePodsKeepsAllRecords(t *testing.T) {
	m := readManifests(t)
	var specs []engine.Spec
	for i := range int(*m.set.Spec.Replicas) {
		specs = append(specs, m.pod(t, i))
	}
	pods := engine.RunAll(t, specs)
	for _, pod := range pods {
		m.waitForProbes(t, pod)
	}
	pods[0].Exec("odradek topic create orders")
	for i := range slices.Backward(pods) {
		checkJSONLines(t, pods[i].Stop())
		pods[(i+1)%len(pods)].Exec(fmt.Sprintf("echo %d | odradek produce orders", i))
		pods[i] = engine.Run(t, specs[i])
		m.waitForProbes(t, pods[i])
		if lagging := pods[i].Exec("odradek topic describe --under-replicated-partitions"); lagging != "" {
			t.Errorf("pod %d is ready, but: %s", i, lagging)
		}
	}
	if got := pods[0].Exec("odradek consume orders --from-beginning --exit-at-end 2>/dev/null"); got != "2\n1\n0\n" {
		t.Errorf("consumed %q", got)
	}
}

// pod returns the container that Kubernetes would run for an index of the StatefulSet.
func (m manifests) pod(t *testing.T, index int) engine.Spec {
	name, user := fmt.Sprintf("%s-%d", m.set.Name, index), m.set.Spec.Template.Spec.SecurityContext
	spec := engine.Spec{
		Names:    []string{name, name + "." + m.nodes.Name + "." + namespace + ".svc"},
		Env:      environment(m.container().Env, index),
		Mounts:   map[string]string{},
		User:     fmt.Sprintf("%d:%d", *user.RunAsUser, *user.RunAsGroup),
		ReadOnly: *m.container().SecurityContext.ReadOnlyRootFilesystem,
	}
	for _, mount := range m.container().VolumeMounts {
		dir := engine.NewVolume(t, "/var/lib/kafka/data")
		if err := os.Mkdir(dir+"/lost+found", 0o700); err != nil { // as on a new ext4 volume
			t.Fatal(err)
		}
		spec.Mounts[mount.MountPath] = dir
	}
	return spec
}

// environment returns the variables of a pod. $(NAME) refers to an earlier one.
func environment(variables []core.EnvVar, index int) (all []string) {
	fields := map[string]string{
		"metadata.namespace": namespace, "metadata.labels['apps.kubernetes.io/pod-index']": strconv.Itoa(index),
	}
	var references []string
	for _, v := range variables {
		value := strings.NewReplacer(references...).Replace(v.Value)
		if v.ValueFrom != nil {
			value = fields[v.ValueFrom.FieldRef.FieldPath]
		}
		references, all = append(references, "$("+v.Name+")", value), append(all, v.Name+"="+value)
	}
	return all
}

// waitForProbes polls the probes of a pod until they succeed, as the kubelet does.
func (m manifests) waitForProbes(t *testing.T, pod *engine.Container) {
	pod.WaitForLog("Odradek")
	for _, probe := range []*core.HTTPGetAction{
		m.container().LivenessProbe.HTTPGet, m.container().ReadinessProbe.HTTPGet,
	} {
		pod.Exec(fmt.Sprintf("until wget -qO- %s:%d%s; do sleep 0.2; done",
			pod.Address, m.port(t, probe.Port), probe.Path))
	}
}

func checkJSONLines(t *testing.T, log string) {
	for line := range strings.Lines(log) {
		if !json.Valid([]byte(line)) {
			t.Errorf("a line of the log is not JSON: %s", line)
		}
	}
}
