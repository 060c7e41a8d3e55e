package oauth

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/go-jose/go-jose/v4/jwt"

	"odradek/node/config"
)

var tokenKey = config.SASLOAuthBearerTokenEndpointURL

// TokenSource gets tokens for a client: from a file, or with the grant client_credentials (RFC 6749, 4.4).
// It may be used concurrently.
type TokenSource struct {
	from              *endpoint // nil: unsigned tokens
	options           map[string]string
	id, secret, scope string

	mu              sync.Mutex
	token           string
	renewal, expiry time.Time
}

// NewTokenSource returns the source for a client's settings and the options of its JAAS module.
func NewTokenSource(s config.Security, options map[string]string) (_ *TokenSource, err error) {
	t := &TokenSource{
		options: options,
		id:      cmp.Or(s.Text(config.SASLOAuthBearerClientCredentialsClientID), options["clientId"]),
		secret:  cmp.Or(s.Text(config.SASLOAuthBearerClientCredentialsClientSecret), options["clientSecret"]),
		scope:   cmp.Or(s.Text(config.SASLOAuthBearerScope), options["scope"]),
	}
	if s.Bool(config.SASLOAuthBearerHeaderURLEncode) {
		t.id, t.secret = url.QueryEscape(t.id), url.QueryEscape(t.secret)
	}
	if s.Text(tokenKey) == "" {
		return t, nil
	}
	t.from, err = newEndpoint(s, tokenKey, options)
	if err == nil && !t.from.isFile() && (t.id == "" || t.secret == "") {
		err = fmt.Errorf("%s needs %s and %s", tokenKey,
			config.SASLOAuthBearerClientCredentialsClientID, config.SASLOAuthBearerClientCredentialsClientSecret)
	}
	return t, err
}

// Token returns a token. It is renewed after half of its lifetime, which is before a connection logs in
// again. If that fails, it is used until it expires.
func (t *TokenSource) Token(ctx context.Context, now time.Time) (string, error) {
	if t.from == nil {
		return unsignedToken(t.options, now)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if now.Before(t.renewal) {
		return t.token, nil
	}
	token, err := t.fetch(ctx)
	if err == nil {
		var claims jwt.Claims
		_ = json.Unmarshal(tokenPart(token, 1), &claims) // a token without a readable expiry is used once
		t.token, t.expiry = token, claims.Expiry.Time()
	} else if !now.Before(t.expiry) {
		return "", fmt.Errorf("cannot get a token from %s: %w", tokenKey, err)
	}
	t.renewal = now.Add(t.expiry.Sub(now) / 2)
	return t.token, nil
}

func (t *TokenSource) fetch(ctx context.Context) (string, error) {
	form := url.Values{"grant_type": {"client_credentials"}}
	if t.scope != "" {
		form.Set("scope", t.scope)
	}
	data, err := t.from.read(ctx, http.MethodPost, http.Header{
		"Authorization": {"Basic " + base64.StdEncoding.EncodeToString([]byte(t.id+":"+t.secret))},
		"Content-Type":  {"application/x-www-form-urlencoded"},
	}, strings.NewReader(form.Encode()))
	if err != nil || t.from.isFile() {
		return strings.TrimSpace(string(data)), err
	}
	var resp struct {
		Token string `json:"access_token"`
	}
	if json.Unmarshal(data, &resp) != nil || resp.Token == "" {
		return "", errors.New("the response has no access_token")
	}
	return resp.Token, nil
}
