package meta

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// maxSaltBytes bounds a salt, which every client that names the user gets before its login. Kafka's have 26 bytes.
const maxSaltBytes = 1024

// credentialChange is what a request does to one user: a record, or an error.
type credentialChange struct {
	record Record
	err    *responseError
}

// AlterCredentials handles AlterUserScramCredentials (API key 51, v0). As in Kafka, one request can change a
// user only once, even with different mechanisms.
func (c *Controller) AlterCredentials(
	req *kmsg.AlterUserSCRAMCredentialsRequest,
) (records []Record, _ *kmsg.AlterUserSCRAMCredentialsResponse) {
	changes := map[string]credentialChange{}
	add := func(user string, change credentialChange) {
		if previous, exists := changes[user]; !exists {
			changes[user] = change
		} else if previous.err == nil {
			changes[user] = credentialChange{
				err: errorf(kerr.DuplicateResource, "a request can change only one credential of a user"),
			}
		}
	}
	for _, d := range req.Deletions {
		add(d.Name, c.deleteCredential(d.Name, d.Mechanism))
	}
	for _, u := range req.Upsertions {
		add(u.Name, upsertCredential(u))
	}
	resp := req.ResponseKind().(*kmsg.AlterUserSCRAMCredentialsResponse)
	for _, user := range slices.Sorted(maps.Keys(changes)) {
		result := kmsg.AlterUserSCRAMCredentialsResponseResult{User: user}
		changes[user].err.fill(&result.ErrorCode, &result.ErrorMessage)
		resp.Results = append(resp.Results, result)
		if result.ErrorCode == 0 {
			records = append(records, changes[user].record)
		}
	}
	return records, resp
}

func checkCredentialKey(user string, mechanism int8) *responseError {
	if user == "" {
		return errorf(kerr.UnacceptableCredential, "the user name is empty")
	}
	if SCRAMHash(mechanism) == nil {
		return errorf(kerr.UnsupportedSaslMechanism, "%d is not a SCRAM mechanism", mechanism)
	}
	return nil
}

func (c *Controller) deleteCredential(user string, mechanism int8) credentialChange {
	err := checkCredentialKey(user, mechanism)
	hasMechanism := func(c env.Credential) bool { return c.Mechanism == mechanism }
	if err == nil && !slices.ContainsFunc(c.image.credentials[user], hasMechanism) {
		err = errorf(kerr.ResourceNotFound, "the user has no credential for this mechanism")
	}
	return credentialChange{&RemoveCredentialRecord{user, mechanism}, err}
}

func upsertCredential(u kmsg.AlterUserSCRAMCredentialsRequestUpsertion) credentialChange {
	err := checkCredentialKey(u.Name, u.Mechanism)
	switch {
	case err != nil:
	case u.Iterations < MinSCRAMIterations || u.Iterations > MaxSCRAMIterations:
		err = errorf(kerr.UnacceptableCredential, "iterations must be %d to %d", MinSCRAMIterations, MaxSCRAMIterations)
	case len(u.Salt) > maxSaltBytes:
		err = errorf(kerr.UnacceptableCredential, "the salt is longer than %d bytes", maxSaltBytes)
	case len(u.SaltedPassword) == 0:
		err = errorf(kerr.UnacceptableCredential, "the salted password is empty")
	default:
		return credentialChange{
			record: &CredentialRecord{NewCredential(u.Name, u.Mechanism, u.Iterations, u.Salt, u.SaltedPassword)},
		}
	}
	return credentialChange{err: err}
}

// DescribeCredentials handles DescribeUserScramCredentials (API key 50, v0). A request without users is for all.
func (im *Image) DescribeCredentials(
	req *kmsg.DescribeUserSCRAMCredentialsRequest,
) *kmsg.DescribeUserSCRAMCredentialsResponse {
	counts := map[string]int{}
	for _, u := range req.Users {
		counts[u.Name]++
	}
	users := slices.Sorted(maps.Keys(counts))
	if len(users) == 0 {
		users = slices.Sorted(maps.Keys(im.credentials))
	}
	resp := &kmsg.DescribeUserSCRAMCredentialsResponse{ErrorMessage: new("")}
	for _, user := range users {
		resp.Results = append(resp.Results, im.describeUser(user, counts[user] > 1))
	}
	return resp
}

func (im *Image) describeUser(user string, isDuplicate bool) kmsg.DescribeUserSCRAMCredentialsResponseResult {
	r := kmsg.DescribeUserSCRAMCredentialsResponseResult{User: user, ErrorMessage: new("")}
	switch {
	case isDuplicate:
		errorf(kerr.DuplicateResource, "the request names the user twice").fill(&r.ErrorCode, &r.ErrorMessage)
	case im.credentials[user] == nil:
		errorf(kerr.ResourceNotFound, "the user has no SCRAM credential").fill(&r.ErrorCode, &r.ErrorMessage)
	default:
		for _, c := range im.credentials[user] {
			r.CredentialInfos = append(r.CredentialInfos, kmsg.DescribeUserSCRAMCredentialsResponseResultCredentialInfo{
				Mechanism: c.Mechanism, Iterations: c.Iterations,
			})
		}
	}
	return r
}
