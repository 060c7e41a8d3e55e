package limit

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/config"
)

// Client is the sender of a request. The zero value is the node itself.
type Client struct {
	Principal string
	IsTenant  bool
}

// Tenant returns the client that an owner stands for.
func Tenant(owner string) Client { return Client{owner, owner != NoOwner} }

// NoOwner is the owner of the state of administrators and nodes.
const NoOwner = ""

// Owner returns the owner of the state that the client adds.
func (c Client) Owner() string {
	if c.IsTenant {
		return c.Principal
	}
	return NoOwner
}

// Fractions of a limit.
const (
	reserveFraction = 8  // only for administrators and nodes
	leastFraction   = 64 // for each tenant, even if the others have more than the limit; not of strict limits
)

// Rule is a limit with its settings. The zero value allows everything.
type Rule struct {
	Kind    Kind
	Size    int64
	Percent int64 // odradek.limit.principal.percent
}

// NewRule returns the rule that a configuration has for a kind.
func NewRule(k Kind, c *config.Broker) Rule {
	return Rule{k, kinds[k].size(c), c.Int(config.OdradekLimitPrincipalPercent)}
}

// Part returns how much an owner may have while all others together have an amount.
func (r Rule) Part(owner string, others int64) int64 {
	part, least := r.Size-others, r.Size/reserveFraction
	if owner != NoOwner {
		part = ((part-r.Size/reserveFraction)*r.Percent + 99) / 100
		least = r.Size / leastFraction
	}
	if kinds[r.Kind].isStrict {
		least = 0
	}
	return max(part, least)
}

// Check returns a refusal unless a client may add an amount. moved is state of other owners that the client takes over
// with it.
func (r Rule) Check(u *Usage, c Client, amount, moved int64) *Refusal {
	own := u.Of(c.Owner())
	part := r.Part(c.Owner(), u.Total()-own-moved)
	if r.Size == 0 || amount <= 0 || own+moved+amount <= part {
		return nil
	}
	text := fmt.Sprintf("the limit %v (%d) is reached: %d are in use, and %d more are needed. %s",
		r.Kind, r.Size, u.Total(), amount, kinds[r.Kind].remedy)
	if c.IsTenant {
		text = fmt.Sprintf(
			"%.200s has used its part of the limit %v (%d): it may have %d, has %d, and needs %d more. %s",
			c.Principal, r.Kind, r.Size, part, own, moved+amount, kinds[r.Kind].remedy)
	}
	return &Refusal{r.Kind.String(), text}
}

// Allows reports whether a client may have one more item of a limit that has no setting, and is never exceeded.
func Allows(size int64, u *Usage, c Client) bool {
	const percent = 50
	own := u.Of(c.Owner())
	return own < Rule{Metadata, size, percent}.Part(c.Owner(), u.Total()-own)
}

// Refusal is the error of a request that would exceed a limit.
type Refusal struct {
	Limit   string // its name
	Message string
}

// Error returns the message for the client and the operator.
func (r *Refusal) Error() string { return r.Message }

// Unwrap returns POLICY_VIOLATION.
func (r *Refusal) Unwrap() error { return kerr.PolicyViolation }
