package sasl

import (
	"encoding/binary"
	"errors"
	"fmt"
	"runtime"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

const (
	// MinReloginInterval is the time between two re-authentications of a connection (KIP-368).
	MinReloginInterval = time.Second
	// maxVersionRequests limits ApiVersions before a login. A client repeats it with older versions.
	maxVersionRequests = 8
	// maxLifetime keeps clients from overflowing when they convert a lifetime to nanoseconds.
	maxLifetime = 10 * 365 * 24 * time.Hour
)

// loginLimits bound the memory for decoding a request during a login. Its message is not copied, and does not count.
var loginLimits = wire.Limits{PerByte: 2, Base: 4 << 10, Max: 64 << 10}

// Session is the state of the authentication of one accepted connection.
type Session struct {
	server          *Server
	mechanism       string
	exchange        exchange // nil: no login is in progress
	isBare          bool     // SaslHandshake v0: the messages of the exchange have no header
	versionRequests int
	principal       string    // "": not logged in yet
	expiry          time.Time // zero: never
	lastRelogin     time.Time
	refusal         error
}

// Result says what to do with a frame. The zero value drops it.
type Result struct {
	Pass      bool   // the machine handles the request
	Response  []byte // with the size prefix; nil: none
	Unordered bool   // Response does not wait for earlier responses; see ReloginID
	Err       error  // the connection has to be closed after Response; for the log
}

// NewSession returns the session for a new connection.
func (s *Server) NewSession() *Session { return &Session{server: s} }

// Principal returns the principal, or "" before the first login is complete. It never changes after that.
func (s *Session) Principal() string { return s.principal }

// Refusal returns the reason of a failed login that the client has not acknowledged, or nil.
func (s *Session) Refusal() error { return s.refusal }

// Handle takes the next frame of the client. It must not be called after an error.
//
// A login changes only its own session, so a panic in it is an error of this connection.
func (s *Session) Handle(frame []byte, now time.Time) (result Result) {
	defer func() {
		if reason := recover(); reason != nil {
			result = Result{Err: panicError(reason)}
		}
	}()
	key := wire.FrameKey(frame)
	switch {
	case s.exchange != nil:
		return s.continueLogin(frame, now)
	case key == int16(kmsg.SASLHandshake) && s.mayLogIn(now):
		return s.handshake(frame, now)
	case s.principal == "" && key == wire.APIVersions && s.versionRequests < maxVersionRequests:
		s.versionRequests++
		return Result{Pass: true}
	case s.principal == "":
		return Result{Err: fmt.Errorf("%s before the login: check security.protocol of the client", wire.KeyName(key))}
	case !s.expiry.IsZero() && now.After(s.expiry):
		return Result{
			Err: fmt.Errorf("the session of %q has expired, and the client did not log in again", s.principal),
		}
	}
	return Result{Pass: true}
}

// panicError returns the error for a panic. Only those of Go's runtime are known not to quote a password.
func panicError(reason any) error {
	if err, ok := reason.(runtime.Error); ok {
		return fmt.Errorf("panic during the login: %w", err)
	}
	return fmt.Errorf("panic during the login: a value of type %T", reason)
}

// mayLogIn reports whether a login may begin. As in Kafka, only a session that expires can be renewed.
func (s *Session) mayLogIn(now time.Time) bool {
	return s.principal == "" || (!s.expiry.IsZero() && now.Sub(s.lastRelogin) >= MinReloginInterval)
}

// handshake begins a login.
func (s *Session) handshake(frame []byte, now time.Time) Result {
	req, err := wire.ParseRequest(frame, loginLimits)
	if err != nil {
		return Result{Err: errMalformed}
	}
	name := req.Body.(*kmsg.SASLHandshakeRequest).Mechanism
	resp := &kmsg.SASLHandshakeResponse{SupportedMechanisms: s.server.names}
	m, enabled := s.server.mechanisms[name]
	switch {
	case !enabled:
		resp.ErrorCode = kerr.UnsupportedSaslMechanism.Code
		return s.respond(req, resp, fmt.Errorf("mechanism %.20q is not in sasl.enabled.mechanisms", name))
	case s.principal != "" && name != s.mechanism:
		return s.respond(req, resp, fmt.Errorf("the mechanism changes from %s to %s", s.mechanism, name))
	case s.principal != "":
		s.lastRelogin = now
	}
	s.mechanism, s.exchange, s.isBare = name, m.start(), req.Version == 0
	return s.respond(req, resp, nil)
}

// continueLogin handles a frame after the handshake.
func (s *Session) continueLogin(frame []byte, now time.Time) Result {
	if len(frame) > s.server.MaxFrame {
		return Result{Err: errors.New("a message is larger than sasl.server.max.receive.size")}
	}
	if s.isBare {
		challenge, err := s.step(frame, now)
		if err != nil {
			return Result{Err: err}
		}
		return Result{Response: append(binary.BigEndian.AppendUint32(nil, uint32(len(challenge))), challenge...)}
	}
	req, err := wire.ParseRequest(frame, loginLimits)
	if err != nil {
		return Result{Err: errMalformed}
	}
	if body, ok := req.Body.(*kmsg.SASLAuthenticateRequest); ok {
		resp, err := s.authenticate(body, now)
		return s.respond(req, resp, err)
	}
	return s.respond(req, wire.ErrorResponse(req.Body, kerr.IllegalSaslState.Code),
		fmt.Errorf("%s during the login", wire.KeyName(req.Key)))
}

func (s *Session) authenticate(req *kmsg.SASLAuthenticateRequest, now time.Time) (kmsg.Response, error) {
	message := "Authentication failed: invalid credentials for " + s.mechanism
	if s.refusal != nil {
		message = invalidToken
	}
	challenge, err := s.step(req.SASLAuthBytes, now)
	resp := &kmsg.SASLAuthenticateResponse{SASLAuthBytes: []byte(challenge), ErrorMessage: new("")}
	if err != nil {
		resp.ErrorCode = kerr.SaslAuthenticationFailed.Code
		resp.ErrorMessage = &message
	} else if s.exchange == nil && !s.expiry.IsZero() {
		resp.SessionLifetimeMillis = max(1, min(s.expiry.Sub(now), maxLifetime).Milliseconds())
	}
	return resp, err
}

// step passes a message to the mechanism. After the last one the session begins.
func (s *Session) step(message []byte, now time.Time) (challenge string, _ error) {
	p, err := s.exchange(string(message), now)
	s.refusal = p.refusal
	if err != nil {
		return "", fmt.Errorf("%s: %w", s.mechanism, err)
	}
	if p.user == "" {
		return p.challenge, nil
	}
	principal := "User:" + p.user
	if s.principal != "" && s.principal != principal {
		return "", fmt.Errorf("the principal changes from %q to %q", s.principal, principal)
	}
	s.principal, s.expiry, s.exchange = principal, p.expiry, nil
	limit := s.server.mechanisms[s.mechanism].maxLifetime
	if limit > 0 && (p.expiry.IsZero() || p.expiry.Sub(now) > limit) {
		s.expiry = now.Add(limit)
	}
	return p.challenge, nil
}

func (s *Session) respond(req wire.Request, resp kmsg.Response, err error) Result {
	resp.SetVersion(req.Version)
	unordered := !s.lastRelogin.IsZero() && req.CorrelationID == ReloginID && req.ClientID == ClientID
	return Result{Response: wire.AppendResponse(nil, req.CorrelationID, resp), Unordered: unordered, Err: err}
}
