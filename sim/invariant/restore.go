package invariant

import "odradek/node/meta"

// restored begins the checks of a cluster that was restored from the object store, with the metadata im. Its versions,
// epochs and offsets continue those of an earlier time, so the Checker forgets those of the old cluster. It keeps
// what the configs of topics have allowed there, because the store has the results.
func (x *Checker) restored(im *meta.Image) {
	old := *x
	*x = *newChecker(x.w, x.storageMayBeLost)
	x.coverage, x.hadWrongMajority, x.isFinalized = old.coverage, old.hadWrongMajority, im.Finalized(meta.TestLevel)
	x.quorum = old.quorum // to it, the new cluster is a recovered log
	x.wrongClocks, x.store = old.wrongClocks, old.store
	x.count(Restores, true)
	x.overlaps = old.overlaps
	x.overlaps.interrupt(restore)
	for t := range im.Topics() {
		for i := range t.Partitions {
			p := x.partition(partitionKey{t.ID, t.Partitions[i].Index}, t.Name)
			if was := old.partitions[p.partitionKey]; was != nil {
				p.mayLoseCommitted = was.mayLoseCommitted
				p.remote.wasLocal, p.remote.wasTiered = was.remote.wasLocal, was.remote.wasTiered
			}
			p.remote.restoredEnd = t.RemoteLog(p.index).End()
			p.remote.deletable = p.remote.restoredEnd
		}
	}
	x.store.checkpoints = []checkpointView{{image: im}}
	x.w.Store.OnChange, x.brokenRule = x.storeChanged, x.checkTakeOver()
}
