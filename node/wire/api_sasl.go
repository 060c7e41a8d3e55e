package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Logins, which node/host/sasl handles, and the users of SCRAM.

var saslAPIs = []API{
	{Key: kmsg.SASLHandshake, Min: 0, Max: 1, Listener: OnBoth, Destination: AnyBroker,
		access:      rules(noPermission),
		request:     newSchema(never, clientText),
		errorFormat: topLevelError(func(r *kmsg.SASLHandshakeResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.SASLAuthenticate, Min: 0, Max: 2, Listener: OnBoth, Destination: AnyBroker,
		access:      rules(noPermission),
		request:     newSchema(2, requiredBytes),
		errorFormat: topLevelError(func(r *kmsg.SASLAuthenticateResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.DescribeUserSCRAMCredentials, Min: 0, Max: 0, Listener: OnBoth, Destination: AnyBroker,
		deniesSilently: true,
		access:         rules(onCluster(opDescribe)),
		request: newSchema(0,
			structs[kmsg.DescribeUserSCRAMCredentialsRequestUser](text(Principal)).nullableFrom(0)),
		errorFormat: customError(setDescribeCredentialsError,
			func(r *kmsg.DescribeUserSCRAMCredentialsResponse) int16 { return r.ErrorCode }),
	},
	{Key: kmsg.AlterUserSCRAMCredentials, Min: 0, Max: 0, Listener: OnBoth, Destination: Controller,
		access: rules(onCluster(opAlter)),
		request: newSchema(0,
			structs[kmsg.AlterUserSCRAMCredentialsRequestDeletion](text(Principal), i8),
			structs[kmsg.AlterUserSCRAMCredentialsRequestUpsertion](
				text(Principal), i8, i32, requiredBytes, requiredBytes,
			),
		),
		errorFormat: customError(setAlterCredentialsError,
			func(r *kmsg.AlterUserSCRAMCredentialsResponse) int16 { return firstOrZero(r.Results).ErrorCode }),
	},
}

// setDescribeCredentialsError sets the error in the response and for each user of the request.
func setDescribeCredentialsError(
	req *kmsg.DescribeUserSCRAMCredentialsRequest, resp *kmsg.DescribeUserSCRAMCredentialsResponse, code int16,
) {
	resp.ErrorCode = code
	resp.Results = mapItems(req.Users,
		func(_ kmsg.DescribeUserSCRAMCredentialsRequestUser, r *kmsg.DescribeUserSCRAMCredentialsResponseResult) {
			r.ErrorCode = code
		})
}

// setAlterCredentialsError sets the error once for each user.
func setAlterCredentialsError(
	req *kmsg.AlterUserSCRAMCredentialsRequest, resp *kmsg.AlterUserSCRAMCredentialsResponse, code int16,
) {
	var users []string
	for _, d := range req.Deletions {
		users = append(users, d.Name)
	}
	for _, u := range req.Upsertions {
		users = append(users, u.Name)
	}
	slices.Sort(users)
	resp.Results = mapItems(slices.Compact(users), func(user string, r *kmsg.AlterUserSCRAMCredentialsResponseResult) {
		r.User, r.ErrorCode = user, code
	})
}

// NoLoginResponse returns the response to SaslHandshake or SaslAuthenticate outside of a login.
func NoLoginResponse(req kmsg.Request) kmsg.Response {
	resp := ErrorResponse(req, kerr.IllegalSaslState.Code)
	if r, ok := resp.(*kmsg.SASLAuthenticateResponse); ok {
		r.ErrorMessage = new("the listener does not use SASL, or the client has logged in already")
	}
	return resp
}
