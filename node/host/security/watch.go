package security

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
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
	listener    string
	log         func(env.Level, string)
	checks      certs.Checks
	isOutdated  bool // it is from the configuration file, and the dynamic configs of the start may replace it
	lastError   string
	nextWarning time.Time
}

// SetDynamicConfigs takes the dynamic configs of the broker. Only the first call waits for the reload. It
// comes after the users of the metadata were set, and before the listeners of brokers open. If it returns true,
// the listeners of controllers may have accepted outdated credentials, and their connections must be closed.
func (n *Node) SetDynamicConfigs(values map[string]string) (mustReconnect bool) {
	if n.dynamic.Load() == nil {
		return n.finishStart(values)
	}
	n.dynamic.Store(&values)
	select {
	case n.changed <- struct{}{}:
	default:
	}
	return false
}

// finishStart loads the stores of the first dynamic configs. It does not compare them with those of the
// configuration file, which may be many changes older.
func (n *Node) finishStart(values map[string]string) (mustReconnect bool) {
	n.reloading.Lock()
	n.dynamic.Store(&values)
	for _, s := range n.stores {
		s.isOutdated = hasOwnSettings(values, s.listener)
	}
	n.reloading.Unlock()
	n.reload(time.Now())
	return slices.ContainsFunc(n.config.ControllerListeners, func(l config.Listener) bool {
		return n.Listeners[l.Name].SASL.UsesSCRAM() || hasOwnSettings(values, l.Name)
	})
}

// hasOwnSettings reports whether there are TLS settings with the prefix of a listener.
func hasOwnSettings(values map[string]string, listener string) bool {
	prefix := config.Security{Listener: listener}.FullName("ssl.")
	return slices.ContainsFunc(config.SettingsFrom(values), func(s config.Setting) bool {
		return strings.HasPrefix(s.Key, prefix)
	})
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
	n.reloading.Lock()
	defer n.reloading.Unlock()
	values, redact, valuesErr := n.currentValues()
	for _, s := range n.stores {
		changed, err := false, valuesErr
		if err == nil {
			changed, err = s.reload(values)
		}
		if err != nil {
			err = errors.New(redact.Replace(err.Error()))
		}
		s.logReload(changed, err)
		s.warnOfExpiry(now)
	}
}

// currentValues returns the TLS settings with dynamic configs and the current values of variables. Only the
// configuration file can name config providers.
//
// redact puts the variables back into the names of files, which errors quote: a variable may name a secret.
func (n *Node) currentValues() (_ map[string]string, redact *strings.Replacer, _ error) {
	values := maps.Clone(n.config.Static)
	maps.Copy(values, n.config.Unresolved)
	if dynamic := n.dynamic.Load(); dynamic != nil {
		maps.Copy(values, *dynamic)
	}
	maps.DeleteFunc(values, func(key, _ string) bool { return !strings.Contains("."+key, ".ssl.") })
	resolved, err := secrets.NewProviders(n.config.Static).Resolve(config.SettingsFrom(values))
	var pairs []string
	// the longest match wins
	slices.SortFunc(resolved, func(a, b config.Setting) int { return len(b.Value) - len(a.Value) })
	for _, s := range resolved {
		file := strings.TrimSpace(s.Value)
		if file != "" && s.Value != values[s.Key] && strings.HasSuffix(s.Key, ".location") {
			pairs = append(pairs, file, values[s.Key])
		}
	}
	return config.Values(resolved), strings.NewReplacer(pairs...), err
}

func (s *watchedStore) reload(values map[string]string) (changed bool, err error) {
	checks := s.checks
	if s.isOutdated {
		checks = certs.NoChecks
	}
	changed, err = s.Reload(config.Security{Values: values, Listener: s.listener}, checks)
	s.isOutdated = s.isOutdated && err != nil
	return changed, err
}

func (s *watchedStore) logReload(changed bool, err error) {
	if err != nil && err.Error() != s.lastError {
		s.log(env.Error, fmt.Sprintf("listener %s: cannot reload the certificates, the previous ones stay in use: %v",
			s.listener, err))
	}
	s.lastError = fmt.Sprint(err)
	if changed {
		s.logUnusedEntries()
	}
	if changed && err != nil {
		s.log(env.Info, fmt.Sprintf("listener %s: reloaded only the trust store", s.listener))
	} else if changed {
		s.nextWarning = time.Time{}
		s.log(env.Info, fmt.Sprintf("listener %s: reloaded the certificates", s.listener))
	}
}

func (s *watchedStore) logUnusedEntries() {
	for _, text := range s.Warnings() {
		s.log(env.Warn, fmt.Sprintf("listener %s: %s", s.listener, text))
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
	s.log(level, fmt.Sprintf(
		"listener %s: the certificate %q %s at %s. Replace the key store; the node reloads it without a restart",
		s.listener, e.Subject, verb, e.NotAfter.Format(time.RFC3339)))
}
