package security

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/host/certs"
	"odradek/node/host/secrets"
)

const (
	reloadInterval  = 2 * time.Second
	warningPeriod   = 30 * 24 * time.Hour // before a certificate expires
	warningInterval = 24 * time.Hour
)

// watchedStore is the store of a listener, with what was logged about it.
type watchedStore struct {
	*certs.Store
	listener     string
	log          func(env.Level, string)
	betweenNodes bool
	lastError    string
	nextWarning  time.Time
}

// SetDynamicConfigs takes the dynamic configs of the broker. It does not wait for the reload.
func (n *Node) SetDynamicConfigs(values map[string]string) {
	for name := range values {
		if config.IsStaticSecurity(name) {
			n.log(env.Warn, "the dynamic config "+name+" has no effect: set it in the configuration file and restart the node")
		}
	}
	n.dynamic.Store(&values)
	select {
	case n.changed <- struct{}{}:
	default:
	}
}

// Watch reloads changed key stores and trust stores, and warns before certificates expire, until ctx is done.
// It compares contents, which also works with symbolic links and network file systems.
func (n *Node) Watch(ctx context.Context) {
	for len(n.stores) > 0 && ctx.Err() == nil {
		n.reload(time.Now())
		select {
		case <-time.After(reloadInterval):
		case <-n.changed:
		case <-ctx.Done():
		}
	}
}

func (n *Node) reload(now time.Time) {
	values, valuesErr := n.currentValues()
	for _, s := range n.stores {
		changed, err := false, valuesErr
		if err == nil {
			changed, err = s.Reload(config.Security{Values: values, Listener: s.listener}, s.betweenNodes)
		}
		s.logReload(changed, err)
		s.warnOfExpiry(now)
	}
}

// currentValues returns the TLS settings with dynamic configs and the current values of variables. Only the
// configuration file can name config providers.
func (n *Node) currentValues() (map[string]string, error) {
	values := maps.Clone(n.config.Static)
	maps.Copy(values, n.config.Unresolved)
	if dynamic := n.dynamic.Load(); dynamic != nil {
		maps.Copy(values, *dynamic)
	}
	maps.DeleteFunc(values, func(key, _ string) bool { return !strings.Contains("."+key, ".ssl.") })
	resolved, err := secrets.NewProviders(n.config.Static).Resolve(config.SettingsFrom(values))
	return config.Values(resolved), err
}

func (s *watchedStore) logReload(changed bool, err error) {
	if err != nil && err.Error() != s.lastError {
		s.log(env.Error, fmt.Sprintf("listener %s: cannot reload the certificates, the previous ones stay in use: %v", s.listener, err))
	}
	s.lastError = fmt.Sprint(err)
	if changed {
		s.nextWarning = time.Time{}
		s.log(env.Info, fmt.Sprintf("listener %s: reloaded the certificates", s.listener))
	}
}

func (s *watchedStore) warnOfExpiry(now time.Time) {
	e, ok := s.Expiry()
	if !ok || e.NotAfter.Sub(now) > warningPeriod || now.Before(s.nextWarning) {
		return
	}
	s.nextWarning = now.Add(warningInterval)
	level, verb := env.Warn, "expires"
	if now.After(e.NotAfter) {
		level, verb = env.Error, "has expired"
	} else if e.NotAfter.Before(s.nextWarning) {
		s.nextWarning = e.NotAfter
	}
	s.log(level, fmt.Sprintf("listener %s: the certificate %q %s at %s. Replace the key store; the node reloads it without a restart",
		s.listener, e.Subject, verb, e.NotAfter.Format(time.RFC3339)))
}
