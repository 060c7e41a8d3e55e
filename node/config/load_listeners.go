package config

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// loadListeners sets the listeners and the advertised addresses.
func (l *loader) loadListeners(b *Broker) {
	controllers := upperCase(b.List("controller.listener.names"))
	all, err := parseListeners(b.List("listeners"))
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
			l.addError(fmt.Errorf("controller.listener.names: there is no listener %s in listeners", name), "controller.listener.names")
		}
	}
	if !b.IsBroker() {
		if len(b.Listeners) > 0 {
			l.addError(fmt.Errorf("listeners: %s is not in controller.listener.names, but process.roles makes this node a controller only", b.Listeners[0].Name), "listeners")
		}
		l.loadVoters(b)
		l.setAdvertised(b, all, controllers)
		return
	}
	if !b.IsController() && len(b.ControllerListeners) > 0 {
		l.addError(fmt.Errorf("listeners: %s is in controller.listener.names, but process.roles makes this node a broker only", b.ControllerListeners[0].Name), "listeners")
	}
	if len(b.Listeners) == 0 {
		l.addError(fmt.Errorf("listeners: a broker needs a listener that is not in controller.listener.names"), "listeners")
	}
	l.setAdvertised(b, all, controllers)
	l.setInterBrokerListener(b)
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
	protocols, err := parseProtocols(b.Text(key))
	if err != nil {
		l.addError(fmt.Errorf("%s: %w", key, err), key)
		return false
	}
	_, explicit := l.given[key]
	complete := true
	protocolOf := func(name string) string {
		if protocols[name] == "" && complete && (explicit || !slices.Contains(controllers, name)) {
			l.addError(fmt.Errorf("%s: the protocol of listener %s is missing", key, name), key, "listeners")
			complete = false
		}
		return cmp.Or(protocols[name], "PLAINTEXT")
	}
	for i := range all {
		all[i].Protocol = protocolOf(all[i].Name)
	}
	if len(controllers) > 0 {
		b.ControllerProtocol = protocolOf(controllers[0])
	}
	return complete
}

// setAdvertised sets the addresses that are announced to clients and other nodes.
func (l *loader) setAdvertised(b *Broker, all []Listener, controllers []string) {
	const key = "advertised.listeners"
	advertised := slices.Clone(all)
	if list := b.List(key); list != nil {
		var err error
		if advertised, err = parseListeners(list); err != nil {
			l.addError(fmt.Errorf("%s: %w", key, err), key)
			return
		}
	}
	for i := range advertised {
		index := slices.IndexFunc(all, func(x Listener) bool { return x.Name == advertised[i].Name })
		if index < 0 {
			l.addError(fmt.Errorf("%s: there is no listener %s in listeners", key, advertised[i].Name), key)
			return
		}
		if advertised[i].Protocol = all[index].Protocol; advertised[i].Host == "0.0.0.0" && (b.IsBroker() || b.HasDynamicQuorum()) {
			l.addError(fmt.Errorf("%s: 0.0.0.0 is not an address at which others can reach %s: set advertised.listeners", key, advertised[i].Name), key, "listeners")
			return
		}
	}
	b.Advertised, b.AdvertisedControllers = splitControllers(advertised, controllers)
	for _, x := range b.ControllerListeners {
		if !hasListener(b.AdvertisedControllers, x.Name) {
			b.AdvertisedControllers = append(b.AdvertisedControllers, x)
		}
	}
	if b.IsBroker() && len(b.Advertised) == 0 {
		l.addError(fmt.Errorf("%s: a broker needs an address that is not in controller.listener.names", key), key, "listeners")
	}
}

// setInterBrokerListener sets the listener that brokers use among themselves.
func (l *loader) setInterBrokerListener(b *Broker) {
	const key, old = "inter.broker.listener.name", "security.inter.broker.protocol"
	b.InterBrokerListener = strings.ToUpper(b.Text(key))
	if b.InterBrokerListener == "" {
		b.InterBrokerListener = b.Text(old)
	} else if _, both := l.given[old]; both {
		l.addError(fmt.Errorf("%s and %s cannot both be set", key, old), key)
		return
	}
	if !hasListener(b.Advertised, b.InterBrokerListener) {
		l.addError(fmt.Errorf("%s: %s is not an advertised listener", key, b.InterBrokerListener), key, old, "advertised.listeners", "listeners")
	}
}

// loadVoters sets the voters of the metadata quorum and the addresses of controllers, and checks
// that they match the roles of the node.
func (l *loader) loadVoters(b *Broker) {
	const key, seeds = "controller.quorum.voters", "controller.quorum.bootstrap.servers"
	var err error
	b.BootstrapServers = b.List(seeds)
	if b.Voters, err = parseVoters(b.List(key)); err != nil {
		l.addError(fmt.Errorf("%s: %w", key, err), key)
		return
	}
	named := slices.ContainsFunc(b.Voters, func(v Voter) bool { return v.ID == b.NodeID })
	switch {
	case b.IsController() && len(b.Voters) > 0 && !named:
		l.addError(fmt.Errorf("%s: node %d is missing, but process.roles makes it a controller", key, b.NodeID), key, "node.id", "process.roles")
	case !b.IsController() && named:
		l.addError(fmt.Errorf("%s: node %d is a voter, but process.roles does not make it a controller", key, b.NodeID), key, "node.id", "process.roles")
	case !b.IsController() && len(b.Voters) == 0 && len(b.BootstrapServers) == 0:
		l.addError(fmt.Errorf("%s or %s must be set on a node that is a broker only", key, seeds), key)
	case b.IsController() && b.HasDynamicQuorum() && len(b.ControllerListeners) == 0:
		l.addError(fmt.Errorf("%s: a controller needs a listener that is in controller.listener.names", seeds), seeds)
	}
	l.checkOwnVoter(b)
	for _, s := range b.BootstrapServers {
		if !addressForm.MatchString(s) {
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
			l.addWarning(l.given[key], "%s: port %d of node %d is not that of its controller listener, which is %d. Other controllers cannot reach this node unless the port is forwarded",
				key, v.Port, v.ID, own[0].Port)
		}
	}
}
