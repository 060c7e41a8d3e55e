package tools

import (
	"cmp"
	"crypto/pbkdf2"
	"crypto/rand"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/java"
	"odradek/node/meta"
)

var scramMechanisms = []string{"SCRAM-SHA-256", "SCRAM-SHA-512"}

// describeSCRAMUsers prints the mechanisms of the named users, or of all.
func describeSCRAMUsers(c *call, names []string) error {
	var req kmsg.DescribeUserSCRAMCredentialsRequest
	for _, name := range names {
		req.Users = append(req.Users, kmsg.DescribeUserSCRAMCredentialsRequestUser{Name: name})
	}
	resp, err := req.RequestWith(c.admin.Context(), c.admin)
	if err != nil {
		return err
	}
	for _, r := range resp.Results {
		if err := java.Error(r.ErrorCode, r.ErrorMessage); err == nil {
			c.printf("SCRAM credential configs for user-principal '%s' are %s\n",
				r.User, join(mapped(r.CredentialInfos, formatCredential), ", "))
		} else if !errors.Is(err, kerr.ResourceNotFound) {
			c.printf("Error retrieving SCRAM credential configs for user-principal '%s': ExecutionException: %v\n",
				r.User, err)
		}
	}
	return nil
}

func formatCredential(info kmsg.DescribeUserSCRAMCredentialsResponseResultCredentialInfo) string {
	return fmt.Sprintf("%s=iterations=%d", kadm.ScramMechanism(info.Mechanism), info.Iterations)
}

func (x configChange) applyToUser(c *call) error {
	var req kmsg.AlterUserSCRAMCredentialsRequest
	for _, mechanism := range x.deleted {
		req.Deletions = append(req.Deletions,
			kmsg.AlterUserSCRAMCredentialsRequestDeletion{Name: x.names[0], Mechanism: meta.SCRAMMechanism(mechanism)})
	}
	for _, mechanism := range sortedKeys(x.added) {
		credential, err := saltPassword(x.names[0], mechanism, x.added[mechanism])
		if err != nil {
			return err
		}
		req.Upsertions = append(req.Upsertions, credential)
	}
	return c.admin.Do(&req)
}

// saltPassword returns the credential for "iterations=N,password=P". The iterations are optional.
func saltPassword(user, mechanism, text string) (u kmsg.AlterUserSCRAMCredentialsRequestUpsertion, err error) {
	m := regexp.MustCompile(`^(?:iterations=(?:-1|(-?[0-9]{1,7})),)?password=(.*)$`).FindStringSubmatch(text)
	if m == nil {
		return u, failf("Invalid credential property %s=%s", strings.ReplaceAll(mechanism, "-", "_"), text)
	}
	iterations, _ := strconv.Atoi(cmp.Or(m[1], strconv.Itoa(meta.MinSCRAMIterations))) // digits
	if iterations < meta.MinSCRAMIterations {
		return u, failf("Iterations %d is less than the minimum %d required for %s",
			iterations, meta.MinSCRAMIterations, mechanism)
	}
	if m[2] == "" {
		return u, java.Errorf(kerr.UnacceptableCredential, "Password must not be empty")
	}
	u.Name = user
	u.Mechanism = meta.SCRAMMechanism(mechanism)
	u.Iterations = int32(iterations)
	u.Salt = []byte(rand.Text())
	hash := meta.SCRAMHash(u.Mechanism)
	u.SaltedPassword, err = pbkdf2.Key(hash, m[2], u.Salt, iterations, hash().Size())
	return u, err
}
