package replicas

import "odradek/node/meta"

// LogEnds returns the ends of the logs of partitions without a leader, as far as this shard has them
// and knows them. If all replicas have lost files, a closed log is opened first: only the recovery
// shows which records it has.
func (s *Set) LogEnds(keys []meta.PartitionKey) (all []meta.LogEnd) {
	for _, key := range keys {
		r := s.Get(key)
		if r == nil {
			continue
		}
		state := r.partition.State()
		end := meta.LogEnd{Key: key, LeaderEpoch: state.LeaderEpoch, LastEpoch: -1, Offset: -1}
		switch {
		case r.state.isFailed():
			all = append(all, end)
		case r.isClosed() && state.NumElectable() == 0:
			s.loader.reopen(r)
		case r.isClosed(), r.isReady() && !r.partition.Loss().IsPending():
			r.lastUsed = s.Now.Mono
			l := r.partition.Log()
			end.Offset = l.End()
			if l.End() > l.Start() {
				end.LastEpoch = l.Epochs().EpochAt(l.End() - 1)
			}
			all = append(all, end)
		}
	}
	return all
}
