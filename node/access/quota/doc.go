// Package quota limits the load that clients put on a node (KIP-13, KIP-55, KIP-124, KIP-599, KIP-612).
//
//	Client --Limits.Find--> Quota{Account, Rate} --Usage.Add(amount)--> throttle time
//	           ^
//	           '-- Set: replayed from the metadata log
//
// An Entity is what an operator configures: a user, a client id, both, or an IP address, each by name
// or as the default. An Account is what is measured. The default user is one entity, but each user who
// gets its quota has an account of their own.
//
// Each account is a token bucket, which holds the quota of the configured windows. A client may take
// more than the bucket has. Its throttle time is then the time until the bucket is back at zero.
//
// The package only computes. Shards enforce the quotas of requests, the active controller that of
// mutations, and node/host those of connections (ConnectionRates).
package quota
