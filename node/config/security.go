package config

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// SecurityProtocols are the names of the security protocols. The index is the id in Kafka's protocol.
var SecurityProtocols = []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}

// UsesTLS reports whether the connections of a listener are encrypted.
func (l Listener) UsesTLS() bool { return strings.HasSuffix(l.Protocol, "SSL") }

// UsesSASL reports whether the clients of a listener must log in.
func (l Listener) UsesSASL() bool { return strings.HasPrefix(l.Protocol, "SASL") }

// ProtocolID returns the id of the listener's security protocol.
func (l Listener) ProtocolID() int16 { return int16(slices.Index(SecurityProtocols, l.Protocol)) }

// IsSecured reports whether the node uses TLS or SASL for any connection.
func (b *Broker) IsSecured() bool {
	all := slices.Concat(b.Listeners, b.ControllerListeners, []Listener{{Protocol: b.ControllerProtocol}})
	return slices.ContainsFunc(all, func(l Listener) bool { return l.UsesTLS() || l.UsesSASL() })
}

// isSecurityKey reports whether a key is read through Security, and so can be set for one listener.
func isSecurityKey(name string) bool {
	return strings.HasPrefix(name, "ssl.") || strings.HasPrefix(name, "sasl.") ||
		name == "connections.max.reauth.ms" || name == "connection.failed.authentication.delay.ms" ||
		name == "principal.builder.class"
}

// Security has the TLS and SASL settings of a listener or a client. The first of these is effective:
//
//	listener.name.<listener>.<mechanism>.<key>,  listener.name.<listener>.<key>,  <key>,  the default
type Security struct {
	Values    map[string]string // all properties of the node or client
	Listener  string            // "" for a client
	Mechanism string            // "": none
}

// ForMechanism returns the settings of one SASL mechanism.
func (s Security) ForMechanism(name string) Security {
	s.Mechanism = name
	return s
}

// FullName returns the name of a key with the prefixes for the listener and the mechanism.
func (s Security) FullName(key string) string {
	switch {
	case s.Listener == "":
		return key
	case s.Mechanism == "":
		return strings.ToLower("listener.name."+s.Listener+".") + key
	}
	return strings.ToLower("listener.name."+s.Listener+"."+s.Mechanism+".") + key
}

// Own returns the value that is set under the FullName of a key, or "".
func (s Security) Own(k TextKey) string { return strings.TrimSpace(s.Values[s.FullName(k.name)]) }

// IsSet reports whether a key is set, with or without a prefix.
func (s Security) IsSet(k TextKey) bool {
	_, isSet := s.lookup(k.name)
	return isSet
}

// lookup returns the effective value of a key without surrounding blanks, and whether it is set.
func (s Security) lookup(key string) (_ string, isSet bool) {
	for _, name := range []string{s.FullName(key), s.ForMechanism("").FullName(key), key} {
		if v, ok := s.Values[name]; ok {
			return strings.TrimSpace(v), true
		}
	}
	v, _ := lookupDefault(key)
	return v, false
}

func (s Security) textValue(key string) string {
	v, _ := s.lookup(key)
	return v
}

// Text returns the effective value of a key without surrounding blanks, or "".
func (s Security) Text(k TextKey) string { return s.textValue(k.name) }

// List returns the elements of a list.
func (s Security) List(k ListKey) []string { return splitList(s.textValue(k.name)) }

// Bool reports whether the value of a key is true.
func (s Security) Bool(k BoolKey) bool { return strings.EqualFold(s.textValue(k.name), "true") }

// Int returns a number, or 0 if there is none. Load has checked the numbers of a node.
func (s Security) Int(k IntKey) int64 {
	n, _ := strconv.ParseInt(s.textValue(k.name), 10, 64)
	return n
}

// Duration returns a time, like Broker.Duration.
func (s Security) Duration(k DurationKey) time.Duration { return toDuration(k.name, s.Int(IntKey(k))) }

// builtInClass matches the plugins that are part of Kafka. The package alone is no proof: third parties use it.
var builtInClass = regexp.MustCompile(`^org\.apache\.kafka\.common\.security\.[a-z.]+\.(` +
	`DefaultKafkaPrincipalBuilder|(Default|CommonNameLogging)SslEngineFactory|(Default|OAuthBearerRefreshing)Login|` +
	`(Default|Broker|Client)JwtValidator|(Default|File|ClientCredentials|JwtBearer)JwtRetriever|` +
	`((Plain|Scram|Sasl)Server|(OAuthBearer)?SaslClient|OAuthBearer(Unsecured)?(Login|Validator))CallbackHandler)$`)

// CheckClasses returns an error if one of the keys names a Java class that is not part of Kafka. To ignore
// such a plugin could let in clients that it refuses.
func (s Security) CheckClasses(keys ...TextKey) error {
	for _, key := range keys {
		if class := s.Text(key); class != "" && !builtInClass.MatchString(class) {
			return fmt.Errorf("%s is %s, and Odradek cannot run Java classes: remove the setting, "+
				"see docs/operate/security.md",
				key, class)
		}
	}
	return nil
}

// Values returns settings by key. The last setting of a key is effective.
func Values(settings []Setting) map[string]string {
	values := map[string]string{}
	for _, s := range settings {
		values[s.Key] = s.Value
	}
	return values
}
