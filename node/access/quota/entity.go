package quota

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"strings"
)

// Entity is a user, a client id, both, or an IP address (KIP-546).
type Entity struct{ User, ClientID, IP Name }

// Name is one component of an entity. The zero value means that the entity does not have it.
type Name struct {
	IsSet bool
	Value string // "": the default
}

// Component is a Name in requests and metadata records.
type Component struct {
	Type string
	Name *string // nil: the default
}

// componentTypes are the values of Component.Type.
var componentTypes = [...]string{"client-id", "ip", "user"}

// name returns the component of a type, or nil if there is no such type.
func (e *Entity) name(componentType string) *Name {
	switch componentType {
	case "user":
		return &e.User
	case "client-id":
		return &e.ClientID
	case "ip":
		return &e.IP
	}
	return nil
}

// ErrEntityType is wrapped by errors about an unknown type of a component.
var ErrEntityType = errors.New("the type of a quota entity must be user, client-id or ip")

var errMixedEntity = errors.New("an IP address cannot be combined with a user or a client id")

// NewEntity returns the entity with these components. Of several with one type the last counts.
func NewEntity(components []Component) (e Entity, err error) {
	for _, c := range components {
		n := e.name(c.Type)
		switch {
		case n == nil:
			return e, fmt.Errorf("%w, not %.100q", ErrEntityType, c.Type)
		case c.Name == nil:
			*n = Name{IsSet: true}
		case *c.Name == "":
			return e, fmt.Errorf("the %s of a quota must not be empty", c.Type)
		default:
			*n = Name{true, *c.Name}
		}
	}
	return e, e.check()
}

func (e Entity) check() error {
	_, err := netip.ParseAddr(e.IP.Value)
	switch {
	case e == Entity{}:
		return errors.New("a quota needs a user, a client id or an IP address")
	case e.isMixed():
		return errMixedEntity
	case e.IP.Value != "" && err != nil:
		return fmt.Errorf("%.100q is not an IP address; host names are not resolved", e.IP.Value)
	}
	return nil
}

func (e Entity) isMixed() bool { return e.IP.IsSet && (e.User.IsSet || e.ClientID.IsSet) }

// Components returns the components that the entity has, ordered by type.
func (e Entity) Components() (all []Component) {
	for _, t := range componentTypes {
		if n := e.name(t); n.Value != "" {
			all = append(all, Component{t, &n.Value})
		} else if n.IsSet {
			all = append(all, Component{Type: t})
		}
	}
	return all
}

// String returns a text such as: client-id "billing", user "alice".
func (e Entity) String() string {
	var parts []string
	for _, t := range componentTypes {
		if n := e.name(t); n.IsSet {
			parts = append(parts, fmt.Sprintf("%s %.100q", t, n.Value))
		}
	}
	return strings.Join(parts, ", ")
}

func (e Entity) compare(to Entity) int {
	return cmp.Or(e.User.compare(to.User), e.ClientID.compare(to.ClientID), e.IP.compare(to.IP))
}

func (n Name) compare(to Name) int {
	switch {
	case n.IsSet == to.IsSet:
		return strings.Compare(n.Value, to.Value)
	case n.IsSet:
		return 1
	}
	return -1
}
