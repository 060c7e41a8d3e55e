package oauth

import (
	"strings"
	"testing"
	"time"

	"odradek/internal/testpki"
	"odradek/node/config"
)

func start(t testing.TB) (*testpki.Provider, *Validator) {
	p := testpki.NewProvider()
	t.Cleanup(p.Close)
	v, err := NewValidator(config.Security{Values: p.Properties()}, nil, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	return p, v
}

func TestOnlyValidTokensAreAccepted(t *testing.T) { onlyValidTokensAreAccepted(t) }

func onlyValidTokensAreAccepted(t testing.TB) {
	p, v := start(t)
	other, _ := start(t)
	now := time.Now()
	with := func(claim string, value any) string { return p.Token("alice", map[string]any{claim: value}) }
	for _, token := range []string{
		with("aud", []string{"a", "kafka"}), with("exp", now.Unix()-20), with("nbf", now.Unix()+20),
	} {
		if user, expiry, err := v.Validate(token, now); err != nil || user != "alice" || !expiry.After(now) {
			t.Errorf("%s: %q until %v, %v", tokenPart(token, 1), user, expiry, err)
		}
	}
	alice, bob := strings.Split(p.Token("alice", nil), "."), strings.Split(p.Token("bob", nil), ".")
	for name, token := range map[string]string{
		"expired":   with("exp", now.Unix()-31),
		"no expiry": with("exp", nil),
		"early":     with("nbf", now.Unix()+60),
		"issuer":    with("iss", "a"),
		"audience":  with("aud", "a"),
		"no user":   with("sub", ""),
		"other key": other.Token("alice", nil),
		"changed":   alice[0] + "." + bob[1] + "." + alice[2],
		"unsigned":  "eyJhbGciOiJub25lIn0." + alice[1] + ".",
	} {
		if _, _, err := v.Validate(token, now); err == nil {
			t.Errorf("%s: the token is accepted", name)
		}
	}
}

func TestKeysAreFetchedWhenUnknownOrOldButNotOften(t *testing.T) {
	p, v := start(t)
	now := time.Now()
	lasting := map[string]any{"exp": now.Unix() + 1e6}
	check := func(token string, after time.Duration, valid bool, requests int32) {
		t.Helper()
		if _, _, err := v.Validate(token, now.Add(after)); (err == nil) != valid || p.Requests.Load() != requests {
			t.Errorf("error %v after %d requests", err, p.Requests.Load())
		}
	}
	p.RotateKey()
	second := p.Token("alice", lasting)
	check(second, 0, false, 1)
	check(second, time.Minute, true, 2)
	p.RotateKey()
	check(second, 2*time.Minute, true, 2)
	check(second, 2*time.Hour, false, 3)
	p.Close()
	check(p.Token("alice", lasting), 4*time.Hour, true, 3)
}

func TestEachSettingForSignedTokensIsRequired(t *testing.T) {
	p, _ := start(t)
	for key := range p.Properties() {
		values := p.Properties()
		delete(values, key)
		_, err := NewValidator(config.Security{Values: values}, nil, func(string) {})
		if err == nil || !strings.Contains(err.Error(), key) {
			t.Errorf("without %s: %v", key, err)
		}
	}
}

func TestATokenIsRenewedEarlyAndOutlastsAnOutage(t *testing.T) {
	p, _ := start(t)
	source, err := NewTokenSource(config.Security{Values: map[string]string{tokenKey.String(): p.URL + "/token"}},
		map[string]string{"clientId": "a", "clientSecret": "a-secret"})
	if err != nil {
		t.Fatal(err)
	}
	after := func(minutes time.Duration) string {
		token, _ := source.Token(t.Context(), time.Now().Add(minutes*time.Minute))
		return token
	}
	first, cached, renewed := after(0), after(20), after(40)
	p.Close()
	if first == "" || cached != first || renewed == first || after(55) != renewed || after(61) != "" {
		t.Error("the token is not cached for half of its lifetime, or not used until its expiry")
	}
}
