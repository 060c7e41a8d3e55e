package testpki

import (
	"crypto/rand"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"
)

// Provider is an OAuth identity provider on loopback. The secret of a client is its id with "-secret".
type Provider struct {
	*httptest.Server
	Requests atomic.Int32
	key      atomic.Pointer[jose.JSONWebKey]
}

// NewProvider starts a provider. The caller closes it.
func NewProvider() *Provider {
	p := &Provider{}
	p.RotateKey()
	p.Server = httptest.NewServer(http.HandlerFunc(p.serve))
	return p
}

func (p *Provider) serve(w http.ResponseWriter, r *http.Request) {
	p.Requests.Add(1)
	w.Header().Set("Content-Type", "application/json")
	switch id, secret, _ := r.BasicAuth(); {
	case r.URL.Path == "/jwks":
		_ = json.NewEncoder(w).Encode(jose.JSONWebKeySet{Keys: []jose.JSONWebKey{p.key.Load().Public()}})
	case secret == id+"-secret" && r.FormValue("grant_type") == "client_credentials":
		_ = json.NewEncoder(w).Encode(map[string]string{"access_token": p.Token(id, nil)})
	default:
		w.WriteHeader(http.StatusUnauthorized)
	}
}

// RotateKey replaces the key that signs tokens.
func (p *Provider) RotateKey() {
	p.key.Store(&jose.JSONWebKey{Key: NewCA("provider").Key, KeyID: rand.Text(), Use: "sig"})
}

// Token returns a token that is valid for an hour, unless claims replace those that make it so.
func (p *Provider) Token(user string, claims map[string]any) string {
	signer := must(jose.NewSigner(jose.SigningKey{Algorithm: jose.ES256, Key: p.key.Load()}, nil))
	now := time.Now().Unix()
	valid := map[string]any{"sub": user, "iss": "provider", "aud": "kafka", "iat": now, "exp": now + 3600}
	return must(jwt.Signed(signer).Claims(valid).Claims(claims).Serialize())
}

// Properties returns the settings with which a broker accepts the tokens.
func (p *Provider) Properties() map[string]string {
	return map[string]string{
		"sasl.oauthbearer.jwks.endpoint.url": p.URL + "/jwks",
		"sasl.oauthbearer.expected.issuer":   "provider", "sasl.oauthbearer.expected.audience": "kafka",
	}
}
