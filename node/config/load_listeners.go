package config

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// loadListeners sets the listeners and the advertised addresses.
func (l *loader) loadListeners(b *Broker) {
	controllers := upperCase(b.listValue("controller.listener.names"))
	all, err := parseListeners(b.listValue("listeners"))
	if err == nil {
		err = checkPorts(all)
	}
	if err != nil {
		l.addError(fmt.Errorf("listeners: %w", err), "listeners")
		return
	}
	if !l.setProtocols(b, all, controllers) {
		return
	}
	b.Listeners, b.ControllerListeners = splitControllers(all, controllers)
	if len(controllers) > 0 {
		b.ControllerListenerName = controllers[0]
	}
	for _, name := range controllers {
		if b.IsController() && !hasListener(all, name) {
			l.addError(fmt.Errorf("controller.listener.names: there is no listener %s in listeners", name),
				"controller.listener.names")
		}
	}
	if !b.IsBroker() {
		if len(b.Listeners) > 0 {
			l.addError(fmt.Errorf("listeners: %s is not in controller.listener.names, "+
				"but process.roles makes this node a controller only", b.Listeners[0].Name), "listeners")
		}
		l.loadVoters(b)
		l.setAdvertised(b, all, controllers)
		return
	}
	if !b.IsController() && len(b.ControllerListeners) > 0 {
		l.addError(fmt.Errorf(
			"listeners: %s is in controller.listener.names, but process.roles makes this node a broker only",
			b.ControllerListeners[0].Name), "listeners")
	}
	if len(b.Listeners) == 0 {
		l.addError(fmt.Errorf("listeners: a broker needs a listener that is not in controller.listener.names"),
			"listeners")
	}
	if l.setAdvertised(b, all, controllers) {
		l.setInterBrokerListener(b)
	}
	l.loadVoters(b)
}

func upperCase(names []string) []string {
	var all []string
	for _, n := range names {
		all = append(all, strings.ToUpper(n))
	}
	return all
}

// splitControllers separates the listeners of brokers and of controllers.
func splitControllers(all []Listener, controllers []string) (brokers, rest []Listener) {
	for _, l := range all {
		if slices.Contains(controllers, l.Name) {
			rest = append(rest, l)
		} else {
			brokers = append(brokers, l)
		}
	}
	return brokers, rest
}

// setProtocols sets the security protocol of each listener, and that for connections to controllers.
// It returns false after an error.
func (l *loader) setProtocols(b *Broker, all []Listener, controllers []string) bool {
	const key = "listener.security.protocol.map"
	protocols, err := parseProtocols(b.textValue(key))
	if err != nil {
		l.addError(fmt.Errorf("%s: %w", key, err), key)
		return false
	}
	names := slices.Clone(controllers)
	for _, x := range all {
		names = append(names, x.Name)
	}
	// With TLS or SASL anywhere, a listener of controllers must not be open by default: it can change all metadata.
	_, explicit := l.given[key]
	hasDefault := !explicit && !slices.ContainsFunc(names, func(name string) bool {
		return protocols[name] != "" && protocols[name] != "PLAINTEXT"
	})
	for _, name := range names {
		if hasDefault && slices.Contains(controllers, name) {
			protocols[name] = "PLAINTEXT"
		}
		if protocols[name] == "" {
			const form = "%s: the protocol of listener %s is missing: add %[2]s:PROTOCOL, with one of %v"
			l.addError(fmt.Errorf(form, key, name, SecurityProtocols), key, "listeners")
			return false
		}
	}
	for i := range all {
		all[i].Protocol = protocols[all[i].Name]
	}
	if len(controllers) > 0 {
		b.ControllerProtocol = protocols[controllers[0]]
	}
	return true
}

// setAdvertised sets the addresses that are announced to clients and other nodes. It returns false after an
// error.
func (l *loader) setAdvertised(b *Broker, all []Listener, controllers []string) bool {
	const key = "advertised.listeners"
	brokers, _ := splitControllers(all, controllers)
	given, err := parseListeners(b.listValue(key))
	if given == nil && err == nil {
		given = brokers
	}
	for _, x := range given {
		at := slices.IndexFunc(all, func(own Listener) bool { return own.Name == x.Name })
		isController := slices.Contains(controllers, x.Name)
		switch {
		case (isController && !b.IsController()) || (!isController && !b.IsBroker()):
			l.addWarning(l.given[key], "%s: %s is ignored: it is not for a role of this node", key, x.Name)
		case at < 0:
			err = fmt.Errorf("there is no listener %s in listeners", x.Name)
		case x.Host == "0.0.0.0" && (b.IsBroker() || b.HasDynamicQuorum()):
			err = fmt.Errorf("0.0.0.0 is not an address at which others can reach %s: set %s", x.Name, key)
		case isController:
			x.Protocol = all[at].Protocol
			b.AdvertisedControllers = append(b.AdvertisedControllers, x)
		default:
			x.Protocol = all[at].Protocol
			b.Advertised = append(b.Advertised, x)
		}
	}
	for _, x := range b.ControllerListeners {
		if x.Host == "0.0.0.0" {
			x.Host = "" // the name of the machine
		}
		if !hasListener(b.AdvertisedControllers, x.Name) {
			b.AdvertisedControllers = append(b.AdvertisedControllers, x)
		}
	}
	if err == nil && b.IsBroker() && len(b.Advertised) == 0 {
		err = errors.New("a broker needs an address that is not in controller.listener.names")
	}
	if err != nil {
		l.addError(fmt.Errorf("%s: %w", key, err), key, "listeners")
	}
	return err == nil
}

// setInterBrokerListener sets the listener that brokers use among themselves.
func (l *loader) setInterBrokerListener(b *Broker) {
	const key, old = "inter.broker.listener.name", "security.inter.broker.protocol"
	b.InterBrokerListener = strings.ToUpper(b.textValue(key))
	if b.InterBrokerListener == "" {
		b.InterBrokerListener = b.textValue(old)
	} else if _, both := l.given[old]; both {
		l.addError(fmt.Errorf("%s and %s cannot both be set", key, old), key)
		return
	}
	if !hasListener(b.Advertised, b.InterBrokerListener) {
		err := fmt.Errorf("%s: %s is not an advertised listener: set it to one of them", key, b.InterBrokerListener)
		l.addError(err, key, old, "advertised.listeners", "listeners")
	}
}

// loadVoters sets the voters of the metadata quorum and the addresses of controllers, and checks
// that they match the roles of the node.
func (l *loader) loadVoters(b *Broker) {
	const key, seeds = "controller.quorum.voters", "controller.quorum.bootstrap.servers"
	var err error
	b.BootstrapServers = b.listValue(seeds)
	b.Voters, err = parseVoters(b.listValue(key))
	if err != nil {
		l.addError(fmt.Errorf("%s: %w", key, err), key)
		return
	}
	named := slices.ContainsFunc(b.Voters, func(v Voter) bool { return v.ID == b.NodeID })
	switch {
	case b.IsController() && len(b.Voters) > 0 && !named:
		const form = "%s: node %d is missing, but process.roles makes it a controller: check node.id, " +
			"or add this node to the list"
		l.addError(fmt.Errorf(form, key, b.NodeID), key, "node.id", "process.roles")
	case !b.IsController() && named:
		l.addError(fmt.Errorf("%s: node %d is a voter, but process.roles does not make it a controller", key, b.NodeID),
			key, "node.id", "process.roles")
	case !b.IsController() && len(b.Voters) == 0 && len(b.BootstrapServers) == 0:
		l.addError(fmt.Errorf("%s or %s must be set on a node that is a broker only", key, seeds), key)
	case b.IsController() && b.HasDynamicQuorum() && len(b.ControllerListeners) == 0:
		l.addError(fmt.Errorf("%s: a controller needs a listener that is in controller.listener.names", seeds), seeds)
	case b.ControllerListenerName == "" && (!b.IsController() || len(b.Voters) > 1):
		const names = "controller.listener.names"
		l.addError(errors.New(names+" must be set in a cluster: name the listener of the controllers"), names)
	}
	l.checkOwnVoter(b)
	for i, s := range b.BootstrapServers {
		if m := addressForm.FindStringSubmatch(s); m != nil {
			b.BootstrapServers[i] = m[1] // Kafka ignores the name of a listener before it
		} else {
			l.addError(fmt.Errorf("%s: %q is not of the form host:port", seeds, s), seeds)
		}
	}
}

// checkOwnVoter warns if other controllers would look for this one at a port that is none of its own.
// That is right only if the port is forwarded.
func (l *loader) checkOwnVoter(b *Broker) {
	const key = "controller.quorum.voters"
	own := slices.Concat(b.ControllerListeners, b.AdvertisedControllers)
	for _, v := range b.Voters {
		hasPort := slices.ContainsFunc(own, func(x Listener) bool { return x.Port == v.Port })
		if v.ID == b.NodeID && len(own) > 0 && !hasPort {
			l.addWarning(l.given[key], "%s: port %d of node %d is not that of its controller listener, which is %d. "+
				"Other controllers cannot reach this node unless the port is forwarded",
				key, v.Port, v.ID, own[0].Port)
		}
	}
}
