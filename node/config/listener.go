package config

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Listener is an address at which a node is reached. Host "" means all interfaces or, for
// advertised listeners, the name of the machine.
type Listener struct {
	Name     string // for instance PLAINTEXT
	Host     string
	Port     int
	Protocol string // one of SecurityProtocols
}

// Address returns the address as host:port.
func (l Listener) Address() string {
	if strings.Contains(l.Host, ":") {
		return fmt.Sprintf("[%s]:%d", l.Host, l.Port)
	}
	return fmt.Sprintf("%s:%d", l.Host, l.Port)
}

// Voter is a member of the metadata quorum.
type Voter struct {
	ID   int32
	Host string
	Port int
}

// Address returns the address of the voter as host:port.
func (v Voter) Address() string { return Listener{Host: v.Host, Port: v.Port}.Address() }

var (
	listenerForm = regexp.MustCompile(`^(.+)://\[?([0-9a-zA-Z\-%._:]*)\]?:([0-9]+)$`)
	voterForm    = regexp.MustCompile(`^([0-9]+)@(?:[\w%.-]*://)?\[?([0-9a-zA-Z\-%._:]+)\]?:([0-9]+)$`)
	addressForm  = regexp.MustCompile(`^(?:[\w%.-]*://)?(\[?[0-9a-zA-Z\-%._:]+\]?:[0-9]+)$`)
	ipv4Form     = regexp.MustCompile(`^[0-9]+(\.[0-9]+){3}$`)
)

// parseListeners parses a list of name://host:port. Names are converted to upper case and must be
// unique.
func parseListeners(list []string) ([]Listener, error) {
	var all []Listener
	for _, s := range list {
		m := listenerForm.FindStringSubmatch(s)
		if m == nil {
			return nil, fmt.Errorf("%q is not of the form name://host:port", s)
		}
		port, err := parsePort(m[3])
		if err != nil {
			return nil, fmt.Errorf("%q: %w", s, err)
		}
		l := Listener{Name: strings.ToUpper(m[1]), Host: m[2], Port: port}
		if hasListener(all, l.Name) {
			return nil, fmt.Errorf("listener %s is defined twice", l.Name)
		}
		all = append(all, l)
	}
	return all, nil
}

func parsePort(s string) (int, error) {
	n, err := strconv.ParseUint(s, 10, 16)
	if err != nil {
		return 0, fmt.Errorf("%s is not a port", s)
	}
	return int(n), nil
}

// hasListener reports whether a listener of this name is in the list.
func hasListener(all []Listener, name string) bool {
	return slices.ContainsFunc(all, func(l Listener) bool { return l.Name == name })
}

// checkPorts returns an error if two listeners have the same port. An IPv4 and an IPv6 address can
// share a port (KIP-797).
func checkPorts(all []Listener) error {
	for i, a := range all {
		for _, b := range all[:i] {
			canShare := (ipv4Form.MatchString(a.Host) && isIPv6(b)) || (isIPv6(a) && ipv4Form.MatchString(b.Host))
			if a.Port == b.Port && a.Port != 0 && !canShare {
				return fmt.Errorf("listeners %s and %s have the same port %d", b.Name, a.Name, a.Port)
			}
		}
	}
	return nil
}

func isIPv6(l Listener) bool { return strings.Contains(l.Host, ":") }

// splitPairs returns the elements of a list of key:value, which may end with a comma.
func splitPairs(s string) []string { return splitList(strings.TrimRight(s, ", \t")) }

// parseProtocols parses a list of name:protocol.
func parseProtocols(s string) (map[string]string, error) {
	protocols := map[string]string{}
	for _, pair := range splitPairs(s) {
		name, protocol, ok := strings.Cut(pair, ":")
		if !ok {
			return nil, fmt.Errorf("%q is not of the form name:protocol", pair)
		}
		protocol = strings.ToUpper(strings.TrimSpace(protocol))
		if !slices.Contains(SecurityProtocols, protocol) {
			return nil, fmt.Errorf("%s is not a security protocol: use one of %v", protocol, SecurityProtocols)
		}
		name = strings.ToUpper(strings.TrimSpace(name))
		if old := protocols[name]; old != "" && old != protocol {
			return nil, fmt.Errorf("listener %s has the protocols %s and %s: remove one", name, old, protocol)
		}
		protocols[name] = protocol
	}
	return protocols, nil
}

// parseVoters parses a list of id@host:port.
func parseVoters(list []string) ([]Voter, error) {
	var voters []Voter
	for _, s := range list {
		m := voterForm.FindStringSubmatch(s)
		if m == nil {
			return nil, fmt.Errorf("%q is not of the form id@host:port", s)
		}
		id, err := strconv.ParseInt(m[1], 10, 32)
		if err != nil {
			return nil, fmt.Errorf("%q: %s is not a node id", s, m[1])
		}
		port, err := parsePort(m[3])
		if err != nil {
			return nil, fmt.Errorf("%q: %w", s, err)
		}
		voters = append(voters, Voter{int32(id), m[2], port})
	}
	return voters, nil
}
