package secrets

import (
	"maps"
	"strings"
	"testing"

	"odradek/internal/testpki"
	"odradek/node/config"
)

const jaasFile = `/* a
comment */ KafkaServer {
  a.b.Other required username="other";
  a.b.Module required // a comment
    username="all";
};
inner.KafkaServer { a.b.Module Sufficient username="${name}"; };
KafkaClient { Module optional username=client; };`

func TestLoginModulesComeFromTheMostSpecificPlace(t *testing.T) {
	t.Setenv("KAFKA_OPTS",
		"-Xmx1g -Dname=inner -Djava.security.auth.login.config="+testpki.WriteFile(t.TempDir(), "jaas", jaasFile))
	values := map[string]string{"listener.name.own.plain.sasl.jaas.config": `Module required username="own";`}
	for listener, want := range map[string]string{"OWN": "own", "INNER": "inner", "OUTER": "all", "": "client"} {
		modules, err := LoginModules(config.Security{Values: values, Listener: listener, Mechanism: "PLAIN"})
		if got := modules.Options("Module")["username"]; err != nil || got != want {
			t.Errorf("listener %q: %q, %v", listener, got, err)
		}
	}
}

func TestOptionsMayBeQuotedAndEscaped(t *testing.T) {
	modules, err := parseModules(`M required a = "x;\"//\\\t\101" "user_b@c"='${y}'c=p-1_$.2 d="";`)
	want := map[string]string{"a": "x;\"//\\\tA", "user_b@c": "${y}", "c": "p-1_$.2", "d": ""}
	if got := modules.Options("M"); err != nil || !maps.Equal(got, want) {
		t.Errorf("%q, %v", got, err)
	}
}

func TestSyntaxErrorsDoNotShowTheText(t *testing.T) {
	for _, text := range []string{
		`M required a="hunter2"`, `M required a="hunter2;`, `M hunter2;`, `M required a=b hunter2;`,
	} {
		if _, err := parseModules(text); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func FuzzJAAS(f *testing.F) {
	f.Add(jaasFile)
	f.Add(`M required a="\101\n";`)
	f.Fuzz(func(_ *testing.T, text string) {
		_, _ = parseSections(text, map[string]string{"name": ""})
		_, _ = parseModules(text)
	})
}

func TestProvidersReplaceVariables(t *testing.T) {
	const classes = "org.apache.kafka.common.config.provider."
	dir := t.TempDir()
	file, outside := testpki.WriteFile(dir, "secrets", "key=one"), testpki.WriteFile(t.TempDir(), "secrets", "key=one")
	t.Setenv("APP_SECRET", "two")
	all := NewProviders(map[string]string{
		"config.providers":                             "file,dir,env,vault",
		"config.providers.vault.class":                 "com.example.Vault",
		"config.providers.file.class":                  classes + "FileConfigProvider",
		"config.providers.file.param.allowed.paths":    dir,
		"config.providers.dir.class":                   classes + "DirectoryConfigProvider",
		"config.providers.env.class":                   classes + "EnvVarConfigProvider",
		"config.providers.env.param.allowlist.pattern": "APP_.*",
	})
	for text, want := range map[string]string{ // "": an error
		"${file:" + file + ":key} ${env:APP_SECRET}": "one two",
		"${dir:" + dir + ":secrets}":                 "key=one",
		"${other:a}":                                 "${other:a}",
		"${file:" + file + ":missing}":               "",
		"${file:" + outside + ":key}":                "",
		"${env:PATH}":                                "",
		"${env:APP_MISSING}":                         "",
		"${vault:a:b}":                               "",
	} {
		got, err := all.Resolve([]config.Setting{{Value: text}})
		if got[0].Value != want || (err != nil) != (want == "") {
			t.Errorf("%s: %q, %v", text, got[0].Value, err)
		}
	}
}
