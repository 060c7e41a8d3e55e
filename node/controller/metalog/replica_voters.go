package metalog

import (
	"fmt"
	"slices"

	"odradek/node/config"
	"odradek/node/quorum"
)

// self returns this node with the current directory of its log.
func (r *Replica) self() quorum.Voter {
	return quorum.Voter{ID: r.node.ID(), Dir: r.dirs.MetadataDir().ID}
}

// isSelf reports whether a voter is this node with its current directory.
func (r *Replica) isSelf(v quorum.Voter) bool { return IsSameVoter(v, r.self()) }

// IsSameVoter reports whether two voters have the same node id and directory id.
func IsSameVoter(a, b quorum.Voter) bool { return a.ID == b.ID && a.Dir == b.Dir }

// Voters returns the voters that the log names, as far as it was read.
func (r *Replica) Voters() []quorum.Voter {
	if log := r.current(); log != nil {
		return log.Voters()
	}
	return nil
}

// HasVoter reports whether Voters has this node with this directory.
func (r *Replica) HasVoter(v quorum.Voter) bool {
	return slices.ContainsFunc(r.Voters(), func(x quorum.Voter) bool { return IsSameVoter(x, v) })
}

// HasVoterID reports whether Voters has this node, with any directory.
func (r *Replica) HasVoterID(id int32) bool {
	return slices.ContainsFunc(r.Voters(), func(v quorum.Voter) bool { return v.ID == id })
}

// IsOnlyVoter reports whether this node is the whole quorum.
func (r *Replica) IsOnlyVoter() bool {
	if v := r.Voters(); r.node.Config.HasDynamicQuorum() || len(v) > 0 {
		return len(v) == 1 && r.isSelf(v[0])
	}
	v := r.node.Config.Voters
	return len(v) == 0 || (len(v) == 1 && v[0].ID == r.node.ID())
}

// configuredVoters returns the voters of controller.quorum.voters. Only the directory id of this
// node is known. In a dynamic quorum it returns nil: the voters are in the first checkpoint.
func (r *Replica) configuredVoters() (all []quorum.Voter) {
	if r.node.Config.HasDynamicQuorum() {
		return nil
	}
	self := r.self()
	for _, v := range r.KnownVoters() {
		endpoint := quorum.Endpoint{Name: r.node.Config.ControllerListenerName, Host: v.Host, Port: uint16(v.Port)}
		x := quorum.Voter{ID: v.ID, Endpoints: []quorum.Endpoint{endpoint}}
		if v.ID == self.ID {
			x.Dir = self.Dir
		}
		all = append(all, x)
	}
	if len(all) == 0 {
		all = append(all, self)
	}
	return all
}

// KnownVoters returns all voters with a known address: those in the configuration and those in the log.
func (r *Replica) KnownVoters() []config.Voter {
	all, named := slices.Clone(r.node.Config.Voters), r.Voters()
	if r.voter != nil {
		named = r.voter.VotersInLog()
	}
	for _, v := range named {
		if len(v.Endpoints) > 0 && !slices.ContainsFunc(all, func(x config.Voter) bool { return x.ID == v.ID }) {
			all = append(all, r.endpointOf(v))
		}
	}
	return all
}

// endpointOf returns a voter's endpoint at the listener that this node uses for controllers, or else its first one.
func (r *Replica) endpointOf(v quorum.Voter) config.Voter {
	isPreferred := func(e quorum.Endpoint) bool { return e.Name == r.node.Config.ControllerListenerName }
	e := v.Endpoints[max(slices.IndexFunc(v.Endpoints, isPreferred), 0)]
	return config.Voter{ID: v.ID, Host: e.Host, Port: int(e.Port)}
}

// addressOf returns the address of a controller, or "" if it is unknown.
func (r *Replica) addressOf(id int32) string {
	for _, v := range r.KnownVoters() {
		if v.ID == id {
			return v.Address()
		}
	}
	return ""
}

// OtherControllers returns the addresses of the known controllers, without those of this node.
func (r *Replica) OtherControllers() (all []string) {
	for _, v := range r.KnownVoters() {
		if v.ID != r.node.ID() {
			all = append(all, v.Address())
		}
	}
	for _, at := range r.node.Config.BootstrapServers {
		isOwn := func(l config.Listener) bool { return l.Address() == at }
		if !slices.ContainsFunc(r.node.Config.AdvertisedControllers, isOwn) {
			all = append(all, at)
		}
	}
	return all
}

// VoterEndpoints returns the addresses at which other nodes reach this controller.
func VoterEndpoints(b *config.Broker) (all []quorum.Endpoint) {
	for _, l := range b.AdvertisedControllers {
		all = append(all, quorum.Endpoint{Name: l.Name, Host: l.Host, Port: uint16(l.Port)})
	}
	return all
}

// addVoterCommand returns the command that gives this controller a vote. It has the listeners that the
// log names, or else those of the configuration.
func (r *Replica) addVoterCommand() string {
	command := fmt.Sprintf("odradek cluster add-voter %d", r.node.ID())
	endpoints := VoterEndpoints(r.node.Config)
	for _, v := range slices.Concat(r.configuredVoters(), r.Voters()) {
		if v.ID == r.node.ID() && len(v.Endpoints) > 0 {
			endpoints = v.Endpoints
		}
	}
	for _, e := range endpoints {
		command += fmt.Sprintf(" --listener %s://%s", e.Name, config.Voter{Host: e.Host, Port: int(e.Port)}.Address())
	}
	return command + " --bootstrap-server HOST:PORT"
}
