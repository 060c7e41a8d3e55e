package config

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// readIndirectly are the keys that the node reads under a computed name, or through a method of this package.
var readIndirectly = []string{
	"advertised.listeners", "controller.quorum.bootstrap.servers", "inter.broker.listener.name",
	"listener.security.protocol.map", "security.inter.broker.protocol", "broker.id", // Load
	"group.consumer.assignors", "max.connection.creation.rate", "max.connections.per.ip.overrides",
	"metadata.log.dir", "odradek.log.level", "odradek.loggers", "odradek.metrics.limit", "queued.max.request.bytes",
	"remote.log.delete.on.disable",
	"ssl.keystore.type", "ssl.truststore.type", // every value works, because the content decides
}

// readOnlyToRefuse are keys without an effect that the node reads to refuse some values.
var readOnlyToRefuse = []string{
	"principal.builder.class", "sasl.client.callback.handler.class",
	"sasl.login.class", "sasl.oauthbearer.jwt.retriever.class", "sasl.oauthbearer.jwt.validator.class",
	"ssl.engine.factory.class",
}

// nodeTokens returns the string literals, and the selectors with their dot, in the code of a node outside of this
// package. A typed key counts as the literal of its name.
func nodeTokens(t *testing.T) map[string]bool {
	tokens := map[string]bool{}
	files, _ := filepath.Glob("../../cmd/odradek/serve*.go")
	err := filepath.WalkDir("..", func(path string, _ fs.DirEntry, err error) error {
		files = append(files, path)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range files {
		if filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") || filepath.Dir(path) == "../config" {
			continue
		}
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile(path, -1, len(text)), text, nil, 0)
		for last := token.ILLEGAL; last != token.EOF; {
			_, kind, word := s.Scan()
			if literal, err := strconv.Unquote(word); err == nil {
				tokens[literal] = true
			} else if last == token.PERIOD {
				tokens["."+word] = true
			}
			last = kind
		}
	}
	declarations, err := os.ReadFile("typed_keys.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile(`(\w+) += \w+Key\(\s*"(.*)"\)`).FindAllStringSubmatch(string(declarations),
		-1) {
		tokens[m[2]] = tokens[m[2]] || tokens["."+m[1]]
	}
	return tokens
}

// otherValues returns valid values of a key, of which one is not the default.
func otherValues(k Key) []string {
	all := []string{"2", "7", "2000000", "0.25", "true", "false", "*", "compact", "gzip", "LogAppendTime"}
	return slices.DeleteFunc(all, func(v string) bool {
		_, err := k.parseChecked(v)
		return err != nil
	})
}

// changesUsedField reports whether two structs differ in a field that the node reads.
func changesUsedField(a, b any, tokens map[string]bool) bool {
	x, y := reflect.ValueOf(a), reflect.ValueOf(b)
	for f := range x.Type().Fields() {
		if f.IsExported() && f.Name != "Static" && tokens["."+f.Name] &&
			!reflect.DeepEqual(x.FieldByIndex(f.Index).Interface(), y.FieldByIndex(f.Index).Interface()) {
			return true
		}
	}
	return false
}

// isUsed reports whether the node reads a key: by its name, or as a field of Broker or Topic.
func isUsed(resource kmsg.ConfigResourceType, k Key, tokens map[string]bool) bool {
	if tokens[k.Name] || slices.Contains(readIndirectly, k.Name) {
		return !slices.Contains(readOnlyToRefuse, k.Name)
	}
	for _, name := range boundedGroupKeys {
		if defaultKey, minKey, maxKey := boundsOf(name); slices.Contains([]string{defaultKey, minKey, maxKey}, k.Name) {
			return tokens[name]
		}
	}
	usual := &Broker{}
	usual.setStaticFields()
	return slices.ContainsFunc(otherValues(k), func(v string) bool {
		set := map[string]string{k.Name: v}
		if resource == kmsg.ConfigResourceTypeTopic {
			return changesUsedField(usual.Topic(nil), usual.Topic(set), tokens)
		}
		other := &Broker{Static: set}
		other.setStaticFields()
		return changesUsedField(*usual, *other, tokens) || changesUsedField(usual.Topic(nil), other.Topic(nil), tokens)
	})
}

func TestEveryKeyIsUsedOrReported(t *testing.T) {
	tokens, b := nodeTokens(t), mustLoad(t, "")
	for _, resource := range []kmsg.ConfigResourceType{
		kmsg.ConfigResourceTypeBroker, kmsg.ConfigResourceTypeTopic,
		kmsg.ConfigResourceTypeGroupConfig, kmsg.ConfigResourceTypeClientMetrics,
	} {
		for _, k := range keysOf(resource) {
			used, warning := isUsed(resource, k, tokens), b.IgnoredDynamic(resource, k.Name)
			if resource == kmsg.ConfigResourceTypeBroker {
				if usedAtRuntime := used && !k.isReadAtStart(); usedAtRuntime == (warning != "") {
					t.Errorf("%s: used at runtime: %t, warning %q", k.Name, usedAtRuntime, warning)
				}
				warning = b.ignoredReason(k.Name)
			}
			if used == (warning != "") {
				t.Errorf("%v %s: used: %t, warning %q", resource, k.Name, used, warning)
			}
		}
	}
}

// A field that is set only at the start cannot carry a dynamic value to the node.
func TestAKeyWithAStaticFieldIsReportedAtRuntime(t *testing.T) {
	usual, tokens := mustLoad(t, ""), nodeTokens(t)
	for _, k := range brokerKeys {
		for _, v := range otherValues(k) {
			dynamic := usual.WithDynamic(map[string]string{k.Name: v}, nil)
			restarted := *dynamic
			restarted.setStaticFields()
			warning := usual.IgnoredDynamic(kmsg.ConfigResourceTypeBroker, k.Name)
			if changesUsedField(*dynamic, restarted, tokens) && warning == "" {
				t.Errorf("%s=%s has no effect at runtime, and no warning", k.Name, v)
			}
		}
	}
}

func TestAPrefixWithoutAnEffectIsReported(t *testing.T) {
	b := mustLoad(t, "listeners=PLAINTEXT://:1,SSL://:2")
	for name, want := range map[string]string{
		"listener.name.ssl.ssl.keystore.location":              "",
		"listener.name.plaintext.max.connection.creation.rate": "",
		"listener.name.plaintext.ssl.keystore.location":        "does not apply",
		"listener.name.tls.ssl.keystore.location":              "no such listener",
		"listener.name.SSL.ssl.keystore.location":              "lower case",
		"listener.name.ssl.ssl.client.auth":                    "restart the node",
		"listener.name.ssl.log.retention.ms":                   "single listener",
	} {
		got := b.IgnoredDynamic(kmsg.ConfigResourceTypeBroker, name)
		if (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}
