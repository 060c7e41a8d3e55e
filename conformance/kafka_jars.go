package conformance

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// KafkaVersion is the release whose responses the scripts contain.
const KafkaVersion = "4.4.0"

const log4jVersion = "2.24.3"

// Artifact names an artifact of Maven Central. Name may end with a colon and a classifier.
type Artifact struct{ Group, Name, Version string }

// kafkaArtifacts contain the broker and the storage tool.
var kafkaArtifacts = []Artifact{
	{"org.apache.kafka", "kafka_2.13", KafkaVersion},
	{"org.apache.kafka", "kafka-tools", KafkaVersion},
	{"org.apache.logging.log4j", "log4j-slf4j-impl", log4jVersion},
	{"org.apache.logging.log4j", "log4j-core", log4jVersion},
}

// pomTemplate is a Maven project that depends on some artifacts.
const pomTemplate = `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>odradek.oracle</groupId><artifactId>jars</artifactId>
  <version>1</version><packaging>pom</packaging>
  <dependencies>%s
  </dependencies>
</project>
`

const dependencyTemplate = `
    <dependency>
      <groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>%s
    </dependency>`

// withoutConnect excludes Kafka Connect and its web server, on which kafka-tools depends.
const withoutConnect = `
      <exclusions>
        <exclusion><groupId>org.apache.kafka</groupId><artifactId>connect-runtime</artifactId></exclusion>
        <exclusion><groupId>org.eclipse.jetty.ee10</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>`

func pomFor(need []Artifact) string {
	var all strings.Builder
	for _, a := range need {
		exclusions := withoutConnect
		if strings.HasPrefix(a.Name, "connect-") {
			exclusions = ""
		}
		name, classifier, _ := strings.Cut(a.Name, ":")
		if classifier != "" {
			classifier = "<classifier>" + classifier + "</classifier>"
		}
		fmt.Fprintf(&all, dependencyTemplate, a.Group, name, a.Version, classifier+exclusions)
	}
	return fmt.Sprintf(pomTemplate, all.String())
}

// CacheDir returns the directory for downloaded jars: $ODRADEK_CACHE, or .cache next to the
// nearest go.mod above the working directory, or odradek in the user's cache directory.
func CacheDir() (string, error) {
	if dir := os.Getenv("ODRADEK_CACHE"); dir != "" {
		return dir, nil
	}
	at, err := os.Getwd()
	for err == nil {
		if _, miss := os.Stat(filepath.Join(at, "go.mod")); miss == nil {
			return filepath.Join(at, ".cache"), nil
		}
		if filepath.Dir(at) == at {
			break
		}
		at = filepath.Dir(at)
	}
	user, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("find cache directory: %w", err)
	}
	return filepath.Join(user, "odradek"), nil
}

// FetchKafka returns the directory with Kafka's jars, which it downloads if necessary (see
// FetchJars).
func FetchKafka(ctx context.Context) (string, error) {
	return FetchJars(ctx, "kafka-"+KafkaVersion, kafkaArtifacts...)
}

// FetchJars returns the directory with this name in CacheDir. The first call downloads the
// artifacts and their dependencies into it with Maven, which verifies their checksums. The
// directory gets its final name only when it is complete, so an interrupted download starts
// again.
func FetchJars(ctx context.Context, name string, need ...Artifact) (string, error) {
	cache, err := CacheDir()
	if err != nil {
		return "", err
	}
	jars := filepath.Join(cache, name)
	if _, err := os.Stat(jars); err == nil {
		return jars, nil
	}
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return "", fmt.Errorf("create cache directory: %w", err)
	}
	part, err := os.MkdirTemp(cache, "fetch-")
	if err != nil {
		return "", fmt.Errorf("create cache directory: %w", err)
	}
	defer os.RemoveAll(part)
	if err := copyJars(ctx, part, need); err != nil {
		return "", err
	}
	if err := os.Rename(filepath.Join(part, "jars"), jars); err != nil {
		return "", fmt.Errorf("store jars: %w", err)
	}
	return jars, nil
}

func copyJars(ctx context.Context, dir string, need []Artifact) error {
	if err := os.WriteFile(filepath.Join(dir, "pom.xml"), []byte(pomFor(need)), 0o644); err != nil {
		return fmt.Errorf("write pom: %w", err)
	}
	cmd := exec.CommandContext(ctx, "mvn", "-q", "-B", "--strict-checksums", "dependency:copy-dependencies",
		"-DoutputDirectory="+filepath.Join(dir, "jars"))
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("mvn dependency:copy-dependencies: %w\n%s", err, out)
	}
	return nil
}
