package sasl

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/host/oauth"
	"odradek/node/host/secrets"
	"odradek/node/meta"
)

// Names of the mechanisms.
const (
	plainName    = "PLAIN"
	scram256Name = "SCRAM-SHA-256"
	scram512Name = "SCRAM-SHA-512"
	oauthName    = "OAUTHBEARER"

	supportedNames = "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER"
)

// loginModules are the classes of the JAAS modules, by mechanism.
var loginModules = map[string]string{
	plainName:    "PlainLoginModule",
	scram256Name: "ScramLoginModule",
	scram512Name: "ScramLoginModule",
	oauthName:    "OAuthBearerLoginModule",
}

// Server has the SASL settings of a listener. It does not change.
type Server struct {
	MaxFrame     int           // sasl.server.max.receive.size, in bytes
	FailureDelay time.Duration // connection.failed.authentication.delay.ms

	names      []string
	mechanisms map[string]mechanism
}

// mechanism is an enabled mechanism.
type mechanism struct {
	start       func() exchange
	maxLifetime time.Duration // connections.max.reauth.ms; 0 or less: no limit
}

// exchange handles the messages of one login. An error is for the log, not for the client.
type exchange func(message string, now time.Time) (progress, error)

// progress is the result of one message.
type progress struct {
	challenge string
	user      string    // "": the login is not complete
	expiry    time.Time // of the credential; zero: none
	refusal   error     // the login has failed, but the client has to acknowledge the challenge
}

// NewServer returns the server for a listener. warn logs a warning, now or later.
func NewServer(s config.Security, users *Users, warn func(string)) (*Server, error) {
	server := &Server{
		MaxFrame:     int(s.Int(config.SASLServerMaxReceiveSize)),
		FailureDelay: s.Duration(config.ConnectionFailedAuthenticationDelayMs),
		mechanisms:   map[string]mechanism{},
	}
	for _, name := range s.List(config.SASLEnabledMechanisms) {
		if loginModules[name] == "" {
			warn(fmt.Sprintf("sasl.enabled.mechanisms: %s is not supported and is left out", name))
			continue
		}
		start, err := newMechanism(s.ForMechanism(name), users, warn)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		server.names = append(server.names, name)
		server.mechanisms[name] = mechanism{start, s.ForMechanism(name).Duration(config.ConnectionsMaxReauthMs)}
	}
	if len(server.names) == 0 {
		return nil, errors.New("sasl.enabled.mechanisms must contain " + supportedNames)
	}
	return server, nil
}

// UsesSCRAM reports whether logins depend on Users. A nil server has no logins.
func (s *Server) UsesSCRAM() bool {
	return s != nil && (slices.Contains(s.names, scram256Name) || slices.Contains(s.names, scram512Name))
}

func newMechanism(s config.Security, users *Users, warn func(string)) (start func() exchange, _ error) {
	modules, err := secrets.LoginModules(s)
	classErr := s.CheckClasses(config.SASLServerCallbackHandlerClass, config.SASLOAuthBearerJWTValidatorClass)
	if err := errors.Join(err, classErr); err != nil {
		return nil, err
	}
	options := modules.Options(loginModules[s.Mechanism])
	switch s.Mechanism {
	case plainName:
		passwords := plainPasswords(options)
		if len(passwords) == 0 {
			warn(`PLAIN has no users: add options user_NAME="password" to a PlainLoginModule in ` +
				s.FullName("sasl.jaas.config"))
		}
		return func() exchange { return passwords.check }, nil
	case oauthName:
		if !modules.Has(loginModules[oauthName]) && oauth.IsUnsigned(s) { // anyone could log in
			return nil, errors.New("set sasl.oauthbearer.jwks.endpoint.url")
		}
		validator, err := oauth.NewValidator(s, options, warn)
		return func() exchange { return startOAuth(validator) }, err
	}
	id := meta.SCRAMMechanism(s.Mechanism)
	return func() exchange { return (&scramExchange{mechanism: id, users: users}).step }, nil
}

// errOtherIdentity refuses a client that logs in as one user and wants to act as another.
var errOtherIdentity = errors.New("the authorization id is not the user")
