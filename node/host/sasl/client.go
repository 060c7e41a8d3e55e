package sasl

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	franz "github.com/twmb/franz-go/pkg/sasl"
	bearer "github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/host/oauth"
	"odradek/node/host/secrets"
	"odradek/node/meta"
	"odradek/node/wire"
)

// ClientID and the correlation id ReloginID identify the login requests of a node. When it logs in again, their
// responses overtake others. An earlier request may wait for a commit of the metadata quorum, and that for a
// message which the node can send only after the login.
const (
	ClientID  = "odradek-login"
	ReloginID = math.MinInt32
)

// Client has the credentials with which a node or a command logs in.
type Client struct {
	Mechanism      franz.Mechanism
	user, password string
}

// ErrNoPassword means that the JAAS configuration has no credentials for a client.
var ErrNoPassword = errors.New("username and password are not set")

// NewClient returns the client for the mechanism in the setting mechanismKey. With ErrNoPassword it returns
// a client, too, whose logins fail.
func NewClient(s config.Security, mechanismKey config.TextKey) (*Client, error) {
	s = s.ForMechanism(s.Text(mechanismKey))
	if loginModules[s.Mechanism] == "" {
		return nil, fmt.Errorf("%s is %s: set it to %s", mechanismKey, s.Mechanism, supportedNames)
	}
	modules, err := secrets.LoginModules(s)
	classErr := s.CheckClasses(config.SASLLoginClass, config.SASLLoginCallbackHandlerClass,
		config.SASLClientCallbackHandlerClass, config.SASLOAuthBearerJWTRetrieverClass)
	if err = errors.Join(err, classErr); err != nil {
		return nil, err
	}
	if s.Mechanism == oauthName {
		return newOAuthClient(s, modules.Options(loginModules[oauthName]))
	}
	c := newPasswordClient(s.Mechanism, modules)
	if c.user == "" || c.password == "" {
		err = fmt.Errorf("%w in %s or in the JAAS file", ErrNoPassword, s.FullName("sasl.jaas.config"))
	}
	return c, err
}

// newPasswordClient prefers the mechanism's own module. As in Java, the other one works, too.
func newPasswordClient(mechanism string, modules secrets.Modules) *Client {
	c := &Client{}
	for _, name := range []string{mechanism, plainName, scram256Name} {
		if options := modules.Options(loginModules[name]); c.user == "" {
			c.user, c.password = options["username"], options["password"]
		}
	}
	switch auth := (scram.Auth{User: c.user, Pass: c.password}); mechanism {
	case scram256Name:
		c.Mechanism = auth.AsSha256Mechanism()
	case scram512Name:
		c.Mechanism = auth.AsSha512Mechanism()
	default:
		c.Mechanism = plain.Auth{User: c.user, Pass: c.password}.AsMechanism()
	}
	return c
}

func newOAuthClient(s config.Security, options map[string]string) (*Client, error) {
	source, err := oauth.NewTokenSource(s, options)
	if err != nil {
		return nil, err
	}
	extensions := map[string]string{}
	for option, value := range options {
		if name, ok := strings.CutPrefix(option, "extension_"); ok {
			extensions[name] = value
		}
	}
	return &Client{Mechanism: bearer.Oauth(func(ctx context.Context) (bearer.Auth, error) {
		token, err := source.Token(ctx, time.Now())
		return bearer.Auth{Token: token, Extensions: extensions}, err
	})}, nil
}

// Credential returns what a server needs to accept this client. ok is false unless it has a SCRAM password.
func (c *Client) Credential() (credential env.Credential, ok bool) {
	id := meta.SCRAMMechanism(c.Mechanism.Name())
	if id == 0 {
		return credential, false
	}
	credential, err := newCredential(id, map[string]string{"name": c.user, "password": c.password})
	return credential, err == nil
}

// RoundTrip sends a request with its size prefix, and returns the response without one.
type RoundTrip func(request []byte) ([]byte, error)

// LogIn authenticates a connection. It returns the lifetime of the session; 0: unlimited.
func (c *Client) LogIn(ctx context.Context, send RoundTrip) (time.Duration, error) {
	session, message, err := c.Mechanism.Authenticate(ctx, "")
	if err != nil {
		return 0, err
	}
	if _, err := send.request(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: c.Mechanism.Name()}); err != nil {
		return 0, err
	}
	for {
		resp, err := send.request(&kmsg.SASLAuthenticateRequest{Version: 1, SASLAuthBytes: message})
		if err != nil {
			return 0, err
		}
		result, done := resp.(*kmsg.SASLAuthenticateResponse), false
		done, message, err = session.Challenge(result.SASLAuthBytes)
		if done || err != nil {
			return time.Duration(min(result.SessionLifetimeMillis, maxLifetime.Milliseconds())) * time.Millisecond, err
		}
	}
}

func (send RoundTrip) request(req kmsg.Request) (kmsg.Response, error) {
	frame, err := send(wire.AppendRequest(nil, ReloginID, ClientID, req))
	if err != nil {
		return nil, err
	}
	resp, _, err := wire.ParseResponse(frame, req)
	if err != nil {
		return nil, err
	}
	return resp, kerr.ErrorForCode(wire.ErrorCode(resp))
}
