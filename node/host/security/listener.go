package security

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/host/certs"
	"odradek/node/host/sasl"
)

// Listener has the security settings for accepted connections. The zero value is plain text.
type Listener struct {
	TLS   *certs.Store // nil: no encryption
	SASL  *sasl.Server // nil: no login
	rules certs.Rules
}

func (n *Node) newListener(c config.Listener) (l Listener, err error) {
	s := n.settings(c.Name)
	warn := func(text string) { n.log(env.Warn, "listener "+c.Name+": "+text) }
	if text := exposureWarning(c, s); text != "" {
		warn(text)
	}
	if c.UsesTLS() {
		l.TLS, err = n.openStore(c)
		if err != nil {
			return l, err
		}
		if _, hasKey := l.TLS.Expiry(); !hasKey {
			return l, errors.New("TLS needs a key and a certificate: set ssl.keystore.location")
		}
		l.rules, err = certs.ParseRules(s.Text(config.SSLPrincipalMappingRules))
		if err != nil {
			return l, fmt.Errorf("ssl.principal.mapping.rules: %w. Write rules without lookaround", err)
		}
	}
	if c.UsesSASL() {
		l.SASL, err = sasl.NewServer(s, &n.Users, warn)
	}
	return l, errors.Join(err, s.CheckClasses(config.PrincipalBuilderClass))
}

// clientAuth returns ssl.client.auth. With SASL only the listener's own setting counts (KIP-684).
func clientAuth(c config.Listener, s config.Security) string {
	if c.UsesSASL() {
		return s.Own(config.SSLClientAuth)
	}
	return s.Text(config.SSLClientAuth)
}

// exposureWarning returns a warning if other machines can reach a listener that is not protected, or "".
func exposureWarning(c config.Listener, s config.Security) string {
	switch {
	case c.Host == "localhost" || net.ParseIP(c.Host).IsLoopback():
		return ""
	case c.UsesSASL() && !c.UsesTLS():
		return "it is not on a loopback address and has no encryption: " +
			"logins and records can be read on the network. Use SASL_SSL, see docs/operate/security.md"
	case c.UsesSASL() || (c.UsesTLS() && clientAuth(c, s) == "required"):
		return ""
	}
	return fmt.Sprintf(
		"it is not on a loopback address and has no authentication: every client that reaches port %d is accepted. "+
			"Use SASL_SSL, or SSL with ssl.client.auth=required, see docs/operate/security.md", c.Port)
}

// Principal returns the principal after the TLS handshake. It is "" if the client has no certificate, or has
// to log in with SASL.
func (l Listener) Principal(state tls.ConnectionState) (string, error) {
	if l.SASL != nil || len(state.VerifiedChains) == 0 {
		return "", nil
	}
	user, err := l.rules.User(certs.Subject(state.PeerCertificates[0]))
	return "User:" + user, err
}
