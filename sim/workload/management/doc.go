// Package management has an administrator who changes objects of its own, also with invalid requests and with
// validate_only, and keeps a model of what was acknowledged. Each step uses a session with a random broker:
//
//	catch up -> compare the objects of the last step with the model -> send a change, and check its errors
//
// After the restart every broker must describe all objects as the model has them. A change with an unknown outcome may
// take effect at any later time, so its objects are replaced by ones with new names.
//
//	topics.go    topics, partitions, replicas and leaders
//	configs.go   configs of topics, groups, brokers and client metrics; loggers
//	access.go    users and quotas
//	cluster.go   features, voters, registrations and producer ids
//	roles.go     requests to nodes that do not have the role for them
//	monitor.go   metrics, readiness and lists
package management
