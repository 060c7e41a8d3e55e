package replicas

import "odradek/node/meta"

// forEach carries out op for each part of a request, and calls done with all results. op fills in
// the result and calls finish once, at once or later. The log is open when op is called, unless
// offsetsOnly says that its start and end offsets are enough.
func forEach[P, R any](
	s *Set, parts []P, key func(*P) meta.PartitionKey, offsetsOnly func(*P, *Replica) bool, done func([]R),
	op func(p *P, r *Replica, err error, result *R, finish func()),
) {
	results, left := make([]R, len(parts)), len(parts)
	finish := func() {
		left--
		if left == 0 {
			done(results)
		}
	}
	for i := range parts {
		r := s.Get(key(&parts[i]))
		if r != nil && (r.isReady() || r.isClosed()) && r.canServeNow(offsetsOnly(&parts[i], r)) {
			op(&parts[i], r, nil, &results[i], finish)
			continue
		}
		s.loader.withReplica(key(&parts[i]), func(r *Replica, err error) { op(&parts[i], r, err, &results[i], finish) })
	}
}
