package security

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/host/certs"
	"odradek/node/host/sasl"
)

// Node has the security settings of all connections of a node. The zero value is plain text.
type Node struct {
	Listeners                map[string]Listener // by name
	ToBrokers, ToControllers Client
	Users                    sasl.Users

	config    *config.Broker
	log       func(env.Level, string)
	stores    map[string]*watchedStore // by name of the listener
	reloading sync.Mutex               // protects the fields of the stores
	dynamic   atomic.Pointer[map[string]string]
	changed   chan struct{} // wakes up Watch after dynamic was set
}

// New reads the keys, certificates and passwords that a configuration names.
func New(b *config.Broker, log func(env.Level, string)) (_ *Node, err error) {
	n := &Node{
		Listeners: map[string]Listener{},
		config:    b,
		log:       log,
		stores:    map[string]*watchedStore{},
		changed:   make(chan struct{}, 1),
	}
	for _, l := range slices.Concat(b.Listeners, b.ControllerListeners) {
		n.Listeners[l.Name], err = n.newListener(l)
		if err == nil && l.Name == b.InterBrokerListener {
			n.ToBrokers, err = n.newClient(l, config.SASLMechanismInterBrokerProtocol)
		}
		if err != nil {
			return nil, fmt.Errorf("listener %s: %w", l.Name, err)
		}
	}
	controllers := config.Listener{Name: b.ControllerListenerName, Protocol: b.ControllerProtocol}
	n.ToControllers, err = n.newClient(controllers, config.SASLMechanismControllerProtocol)
	if err != nil {
		return nil, fmt.Errorf("listener %s: %w", controllers.Name, err)
	}
	n.Users.Set(env.SetCredentials{Credentials: n.startupUsers()})
	return n, nil
}

// startupUsers returns the SCRAM users until the node has the current metadata. Controllers need connections
// to one another to get it. Listeners of brokers are not open before.
func (n *Node) startupUsers() []env.Credential {
	users := slices.Clone(n.config.FileUsers)
	if login := n.ToControllers.SASL; login != nil {
		if own, ok := login.Credential(); ok {
			users = append(users, own)
		}
	}
	return users
}

func (n *Node) settings(listener string) config.Security {
	return config.Security{Values: n.config.Static, Listener: listener}
}

// newClient returns the client for connections to a listener of other nodes.
func (n *Node) newClient(to config.Listener, mechanismKey config.TextKey) (c Client, err error) {
	if to.UsesTLS() {
		c.TLS, err = n.openStore(to)
		if err != nil {
			return c, err
		}
		n.stores[to.Name].checks = certs.NodeChecks
	}
	if !to.UsesSASL() {
		return c, nil
	}
	s := n.settings(to.Name)
	isEnabled := slices.Contains(s.List(config.SASLEnabledMechanisms), s.Text(mechanismKey))
	if n.Listeners[to.Name].SASL != nil && !isEnabled {
		return c, fmt.Errorf("%s is %s: set it to one of sasl.enabled.mechanisms", mechanismKey, s.Text(mechanismKey))
	}
	c.SASL, err = sasl.NewClient(s, mechanismKey)
	if errors.Is(err, sasl.ErrNoPassword) { // a single node needs none
		n.log(env.Warn, fmt.Sprintf("listener %s: this node cannot connect to other nodes: %v", to.Name, err))
		return c, nil
	}
	return c, err
}

// openStore returns the store of a listener. Accepted and dialed connections share it.
func (n *Node) openStore(l config.Listener) (*certs.Store, error) {
	if n.stores[l.Name] == nil {
		s := n.settings(l.Name)
		store, err := certs.Open(s, clientAuth(l, s))
		if err = errors.Join(err, s.CheckClasses(config.SSLEngineFactoryClass)); err != nil {
			return nil, err
		}
		n.stores[l.Name] = &watchedStore{Store: store, listener: l.Name, log: n.log, checks: certs.ClientChecks}
		n.stores[l.Name].logUnusedEntries()
	}
	return n.stores[l.Name].Store, nil
}

// Expiries returns when the certificates expire, by name of the listener.
func (n *Node) Expiries() map[string]certs.Expiry {
	all := map[string]certs.Expiry{}
	for name, s := range n.stores {
		if e, ok := s.Expiry(); ok {
			all[name] = e
		}
	}
	return all
}
