package access

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// Policy is what decides beside the ACLs.
type Policy struct {
	SuperUsers   []string // super.users
	AllowIfNoACL bool     // allow.everyone.if.no.acl.found
}

// Decision is the result for one action, with the rule that has decided.
type Decision struct {
	Allowed     bool
	isSuperUser bool
	hasACLs     bool   // ACLs are about the resource, for whichever principal
	entry       *Entry // the deciding ACL; nil: none matches
}

// Rule describes the deciding rule.
func (d Decision) Rule() string {
	switch {
	case d.isSuperUser:
		return "the principal is in super.users"
	case d.entry != nil:
		return d.entry.String()
	case d.hasACLs:
		return "none of the resource's ACLs allows it"
	case d.Allowed:
		return "the resource has no ACLs, and allow.everyone.if.no.acl.found is true"
	}
	return "the resource has no ACLs"
}

// IsSuperUser reports whether a principal may do everything.
func (p *Policy) IsSuperUser(principal string) bool { return slices.Contains(p.SuperUsers, principal) }

// Decide decides an action. The first of these that applies counts: super users, an ACL that denies, an
// ACL that allows, AllowIfNoACL for a resource without ACLs. It does not allocate.
func (p *Policy) Decide(acls *Set, from *wire.Sender, action wire.Action) Decision {
	if p.IsSuperUser(from.Principal) {
		return Decision{Allowed: true, isSuperUser: true}
	}
	d := acls.decide(from, action, true)
	d.Allowed = d.Allowed || (!d.hasACLs && p.AllowIfNoACL)
	return d
}

// decide returns what the ACLs alone say.
func (s *Set) decide(from *wire.Sender, action wire.Action, withLiterals bool) (d Decision) {
	s.trees[action.Type].visit(action.Name, withLiterals, func(entries *patternEntries) {
		d.hasACLs = true
		entries.decide(&d, from, action.Operation)
	})
	return d
}

// consider updates the decision with those of the entries that match.
func (d *Decision) consider(entries []*Entry, from *wire.Sender, op kmsg.ACLOperation) {
	for _, e := range entries {
		if d.canBeChangedBy(e) && e.covers(op) && e.matchesClient(from) {
			d.entry, d.Allowed = e, e.Permission == allow
		}
	}
}

// canBeChangedBy reports whether an ACL that matches would take precedence.
func (d *Decision) canBeChangedBy(e *Entry) bool {
	return d.entry == nil || (d.Allowed && e.Permission == deny)
}

// probeName is the resource with which Kafka's authorizeByResourceType tries super users and the default.
const probeName = "hardcode"

// AllowsAny reports whether an operation is allowed on at least one resource of a type: an ACL allows
// it, and no ACL denies it for that whole pattern. Implied operations do not count.
func (p *Policy) AllowsAny(acls *Set, from *wire.Sender, op kmsg.ACLOperation, of kmsg.ACLResourceType) bool {
	if p.Decide(acls, from, wire.Action{Operation: op, Type: of, Name: probeName}).Allowed {
		return true
	}
	allows := func(e *Entry) bool {
		name, isPrefix := e.place()
		return e.Type == of && e.Permission == allow && (e.Operation == op || e.Operation == kmsg.ACLOperationAll) &&
			e.matchesClient(from) &&
			acls.decide(from, wire.Action{Operation: op, Type: of, Name: name}, !isPrefix).Allowed
	}
	return slices.ContainsFunc(acls.byPrincipal[from.Principal], allows) ||
		slices.ContainsFunc(acls.byPrincipal[wildcardPrincipal], allows)
}

// AllowsNone reports whether an operation is denied on every possible resource of a type. Unlike AllowsAny, which
// follows Kafka, it agrees with Decide. Its cost depends only on the ACLs about the client.
func (p *Policy) AllowsNone(acls *Set, from *wire.Sender, op kmsg.ACLOperation, of kmsg.ACLResourceType) bool {
	onPattern := func(name string, isPrefix bool) Decision {
		return acls.decide(from, wire.Action{Operation: op, Type: of, Name: name}, !isPrefix)
	}
	if p.IsSuperUser(from.Principal) || (p.AllowIfNoACL && !onPattern("", true).hasACLs) {
		return false
	}
	allows := func(e *Entry) bool {
		return e.Type == of && e.Permission == allow && e.covers(op) && onPattern(e.place()).Allowed
	}
	return !slices.ContainsFunc(acls.byPrincipal[from.Principal], allows) &&
		!slices.ContainsFunc(acls.byPrincipal[wildcardPrincipal], allows)
}
