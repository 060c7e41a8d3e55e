package kubernetes_test

import (
	"crypto/rand"
	"encoding/json"
	"errors"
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

// As in Kubernetes, a replaced pod keeps its name and volumes, and gets another address.
func TestARollingUpdateOfThePodsKeepsAllRecords(t *testing.T) {
	m := render(t)
	var specs []engine.Spec
	for i := range int(*m.set.Spec.Replicas) {
		specs = append(specs, m.pod(t, i, nil))
	}
	pods := engine.RunAll(t, specs)
	for _, pod := range pods {
		m.waitForProbes(t, pod)
	}
	pods[0].Exec("odradek topic create orders")
	for i := range slices.Backward(pods) {
		if got := pods[i].Exec(m.preStop()); !strings.Contains(got, "can be stopped") {
			t.Errorf("the hook of pod %d prints: %s", i, got)
		}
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

func TestPodsWithAllFeaturesFormASecureCluster(t *testing.T) {
	m, s, store := render(t, allFeatures...), newSecrets(t), engine.NewVolume(t, "/home/appuser")
	var specs []engine.Spec
	for i := range int(*m.set.Spec.Replicas) {
		specs = append(specs, m.pod(t, i, s))
		specs[i].Mounts["/home/appuser"] = store // instead of S3
	}
	specs[0].Names = append(specs[0].Names, m.bootstrap.Name)
	pods := engine.RunAll(t, specs)
	for _, pod := range pods {
		m.waitForProbes(t, pod)
	}
	want := func(script string, texts ...string) {
		t.Helper()
		got := pods[0].Exec("b='-b " + m.bootstrap.Name + ":9092'; " + script)
		for _, text := range texts {
			if !strings.Contains(got, text) {
				t.Errorf("%s does not print %q:\n%s", script, text, got)
			}
		}
	}
	want("odradek topic create orders --config remote.storage.enable=true $b; echo first | odradek produce orders $b")
	want("odradek consume orders --from-beginning --exit-at-end $b", "first")
	want("odradek cluster describe $b", "zone-0", "zone-1", "zone-2")
	want("odradek backup flush $b; odradek backup verify file:///home/appuser", "orders", "Nothing is missing")
	want("! KAFKA_INTER_BROKER_PASSWORD=wrong odradek topic list $b", "SASL_AUTHENTICATION_FAILED")
	want("echo $AWS_ACCESS_KEY_ID", s["store"]["AWS_ACCESS_KEY_ID"])

	// The renewed Secret trusts both certificates, as after a renewal by the same CA.
	renewed := newCertificate(t)
	renewed["ca.crt"] += s["certificate"]["ca.crt"]
	for _, spec := range specs {
		project(t, spec.Mounts["/etc/kafka/secrets"], renewed)
	}
	for _, pod := range pods {
		pod.WaitForLog("reloaded the certificates")
	}

	pods[2].Stop()
	want(m.preStop()+" || echo exit code $?", "Do not stop node 0", "exit code 2")
}

func TestAPodWithoutAZoneDoesNotStartIfRacksAreEnabled(t *testing.T) {
	spec := render(t, "--set=racks.enabled=true").pod(t, 0, nil)
	spec.Env = append(spec.Env, "KAFKA_BROKER_RACK=")
	if code, log := engine.Run(t, spec).Wait(); code == 0 || log != "" {
		t.Errorf("the exit code is %d, and the node has logged: %s", code, log)
	}
}

// preStop returns the script of the hook that Kubernetes runs before it stops a pod.
func (m manifests) preStop() string {
	return "'" + strings.Join(m.container().Lifecycle.PreStop.Exec.Command, "' '") + "'"
}

// pod returns the container that Kubernetes would run for an index of the StatefulSet.
func (m manifests) pod(t *testing.T, index int, s secrets) engine.Spec {
	name, user := fmt.Sprintf("%s-%d", m.set.Name, index), m.set.Spec.Template.Spec.SecurityContext
	spec := engine.Spec{
		Names:    []string{name, name + "." + m.nodes.Name + "." + namespace + ".svc"},
		Env:      environment(m.container(), index, s),
		Command:  m.container().Command,
		Mounts:   map[string]string{},
		User:     fmt.Sprintf("%d:%d", *user.RunAsUser, *user.RunAsGroup),
		ReadOnly: *m.container().SecurityContext.ReadOnlyRootFilesystem,
	}
	files := map[string]map[string]string{} // of the volumes, by their names
	for _, v := range m.set.Spec.Template.Spec.Volumes {
		if v.Secret != nil {
			files[v.Name] = s[v.Secret.SecretName]
		} else if v.ConfigMap != nil && v.ConfigMap.Name == m.config.Name {
			files[v.Name] = m.config.Data
		}
	}
	for _, mount := range m.container().VolumeMounts {
		dir := engine.NewVolume(t, "/var/lib/kafka/data")
		if files[mount.Name] != nil {
			project(t, dir, files[mount.Name])
		} else if err := os.Mkdir(dir+"/lost+found", 0o700); err != nil { // as on a new ext4 volume
			t.Fatal(err)
		}
		spec.Mounts[mount.MountPath] = dir
	}
	return spec
}

// project writes or replaces the files of a Secret or a ConfigMap as the kubelet does: each is a symbolic link
// through the link ..data, which changes atomically.
func project(t *testing.T, dir string, files map[string]string) {
	version := ".." + rand.Text()
	err := os.Mkdir(dir+"/"+version, 0o755)
	for name, text := range files {
		err = errors.Join(err, os.WriteFile(dir+"/"+version+"/"+name, []byte(text), 0o644))
		if linkErr := os.Symlink("..data/"+name, dir+"/"+name); !os.IsExist(linkErr) {
			err = errors.Join(err, linkErr)
		}
	}
	err = errors.Join(err, os.Symlink(version, dir+"/..new"), os.Rename(dir+"/..new", dir+"/..data"))
	if err != nil {
		t.Fatal(err)
	}
}

// environment returns the variables of a pod. $(NAME) refers to an earlier one.
func environment(c core.Container, index int, s secrets) (all []string) {
	fields := map[string]string{
		"metadata.labels['apps.kubernetes.io/pod-index']": strconv.Itoa(index),
		"metadata.labels['topology.kubernetes.io/zone']":  fmt.Sprint("zone-", index),
	}
	for _, from := range c.EnvFrom {
		for name, value := range s[from.SecretRef.Name] {
			all = append(all, name+"="+value)
		}
	}
	var references []string
	for _, v := range c.Env {
		value := strings.NewReplacer(references...).Replace(v.Value)
		if from := v.ValueFrom; from != nil && from.FieldRef != nil {
			value = fields[from.FieldRef.FieldPath]
		} else if from != nil {
			value = s[from.SecretKeyRef.Name][from.SecretKeyRef.Key]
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
