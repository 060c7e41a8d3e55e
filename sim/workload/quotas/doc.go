// Package quotas checks throttling by quotas. The admin client sets quotas with one request, and removes them with
// another, again and again. They throttle the usual producers and consumers, whose histories must stay valid. They
// also limit a new user each time, by two entities:
//
//	the user                            hiddenRate    applies only if a part of a change is applied
//	the user and the default client id  probeRate     has precedence
//
// A probe of this user produces without regard for throttle times. Whatever the faults are, it must wait for them, and
// never get one of hiddenRate. Without faults a removal must take effect within quotaDelay.
//
// At the end the throttle times of all kinds of quotas are compared with a model (model.go), and the work that
// requests cause must count (work.go).
package quotas
