package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Warning is a setting that has no effect.
type Warning struct {
	Setting
	Reason string // what is wrong
}

func (w Warning) String() string { return linePrefix(w.Setting) + w.Reason }

// SettingError is an invalid setting.
type SettingError struct {
	Setting
	Reason error
}

func (e *SettingError) Error() string { return linePrefix(e.Setting) + e.Reason.Error() }

func (e *SettingError) Unwrap() error { return e.Reason }

// linePrefix returns "line N: " if the setting comes from a file.
func linePrefix(s Setting) string {
	if s.Line == 0 {
		return ""
	}
	return fmt.Sprintf("line %d: ", s.Line)
}

// SettingsFrom converts a map to settings, sorted by name.
func SettingsFrom(properties map[string]string) []Setting {
	var list []Setting
	for _, key := range slices.Sorted(maps.Keys(properties)) {
		list = append(list, Setting{Key: key, Value: properties[key]})
	}
	return list
}

// Load returns the configuration of a node. settings come from its server.properties, overrides
// replace them. Warnings are returned for settings without an effect: unknown keys, keys that
// Odradek does not support, and keys that are set again further down. The error joins a
// *SettingError for each invalid setting.
//
// Some properties that Kafka requires have a default for a single node: node.id is 1, and the node
// is both broker and controller, without a listener for controllers.
func Load(settings, overrides []Setting) (*Broker, []Warning, error) {
	l := loader{given: map[string]Setting{}}
	for _, s := range settings {
		if old, twice := l.given[s.Key]; twice {
			l.addWarning(old, "%s is ignored: it is set again on line %d", old.Key, s.Line)
		}
		l.given[s.Key] = s
	}
	for _, s := range overrides {
		l.given[s.Key] = s
	}
	l.checkEach()
	b := &Broker{Static: l.withImpliedDefaults()}
	if l.errs == nil {
		b.setStaticFields()
		l.loadListeners(b)
		l.checkRules(b)
	}
	if l.errs == nil {
		l.warnOfIgnored(b)
		l.warnOfTinyLimits(b)
	}
	slices.SortStableFunc(l.warnings, func(a, b Warning) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), strings.Compare(a.Key, b.Key))
	})
	if err := l.joinErrors(); err != nil {
		return nil, l.warnings, err
	}
	return b, l.warnings, nil
}

// loader collects warnings and errors during Load.
type loader struct {
	given    map[string]Setting // by the current name of the key
	warnings []Warning
	errs     []*SettingError
}

// addWarning adds a warning about a setting.
func (l *loader) addWarning(s Setting, format string, args ...any) {
	l.warnings = append(l.warnings, Warning{s, fmt.Sprintf(format, args...)})
}

// addError adds an error for the first of these keys that is set.
func (l *loader) addError(reason error, keys ...string) {
	for _, key := range keys {
		if s, ok := l.given[key]; ok {
			l.errs = append(l.errs, &SettingError{s, reason})
			return
		}
	}
	l.errs = append(l.errs, &SettingError{Setting{Key: keys[0]}, reason})
}

// joinErrors returns all errors in the order of their lines.
func (l *loader) joinErrors() error {
	slices.SortStableFunc(l.errs, func(a, b *SettingError) int { return cmp.Compare(a.Line, b.Line) })
	var all []error
	for _, e := range l.errs {
		all = append(all, e)
	}
	return errors.Join(all...)
}

// maxUnknownWord is the length above which an unknown name without dots is not logged: it may be a line of a
// private key.
const maxUnknownWord = 24

// checkEach checks each setting by itself.
func (l *loader) checkEach() {
	for _, name := range slices.Sorted(maps.Keys(l.given)) {
		s := l.given[name]
		k := brokerKey(s.Key)
		switch {
		case strings.HasPrefix(name, "config.providers."):
			continue
		case k == nil && len(name) > maxUnknownWord && !strings.Contains(name, "."):
			l.addWarning(s, "the line is ignored. If it continues a value, end the line before with a backslash")
			continue
		case k == nil:
			l.addWarning(s, "unknown property %s is ignored", name)
			continue
		}
		if _, err := k.parseChecked(s.Value); err != nil {
			l.addError(err, name)
		}
	}
}

// warnOfIgnored adds a warning for each known key without an effect.
func (l *loader) warnOfIgnored(b *Broker) {
	for _, name := range slices.Sorted(maps.Keys(l.given)) {
		if brokerKey(name) == nil {
			continue
		}
		if reason := b.ignoredReason(name); reason != "" {
			l.addWarning(l.given[name], "%s %s", name, reason)
		}
	}
}

// withImpliedDefaults returns all settings as a map, with the defaults for a single node.
func (l *loader) withImpliedDefaults() map[string]string {
	p := map[string]string{"process.roles": "broker,controller", "node.id": "1"}
	if s, ok := l.given["broker.id"]; ok {
		p["node.id"] = s.Value
	}
	for _, name := range slices.Sorted(maps.Keys(l.given)) {
		p[name] = l.given[name].Value
	}
	if _, ok := p["broker.id"]; !ok {
		p["broker.id"] = p["node.id"]
	}
	return p
}
