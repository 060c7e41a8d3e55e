package certs

import "testing"

func TestRulesMapSubjectsToUsers(t *testing.T) {
	const subject = "CN=Al/ice,OU=Ops,O=Shop"
	for text, want := range map[string]string{
		`DEFAULT`:                                     subject,
		`RULE:^CN=(.*?),OU=Dev.*$/$1/, DEFAULT`:       subject,
		`RULE:^CN=(.*?),OU=(.*?),.*$/$1@$2/L,DEFAULT`: "al/ice@ops",
		`RULE:CN=(\w+)\/(\w+),.*/$1_$2\/$20\$$7/U`:    "AL_ICE/ICE0$$7",
		`RULE:.*O=(?<org>.*)/${org}/`:                 "Shop",
		`RULE:OU=Ops/part/`:                           "",
	} {
		rules, err := ParseRules(text)
		wantError(t, text, err, "")
		if got, err := rules.User(subject); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestMalformedRulesAreRefused(t *testing.T) {
	for _, text := range []string{
		"default", "RULE:a/b", "RULE:(/b/", "RULE:a/b/X", "RULE:(?!a)/b/", "DEFAULT DEFAULT",
	} {
		if _, err := ParseRules(text); err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}
