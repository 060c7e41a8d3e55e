package checker

// collectStats counts the operations and their outcomes, and reports corrupt reads.
func (c *checkRun) collectStats() {
	s := &c.result.Stats
	s.Ops, s.Partitions = len(c.history.rows), len(c.logs)
	for i := range c.history.rows {
		r := c.row(ID(i))
		if r.outcome == Corrupt {
			c.countCorrupt(ID(i), r)
		}
		switch r.kind {
		case ProduceOp:
			c.countProduce(r)
		case FetchOp:
			s.Fetches++
			s.Records += int(r.count)
		}
	}
}

func (c *checkRun) countCorrupt(id ID, r *row) {
	c.result.Stats.Corrupt++
	if !c.opts.CorruptAllowed {
		c.result.Add(Anomaly{
			Name:   "corrupt-read",
			TP:     c.history.tps.values[r.tp],
			Ops:    []ID{id},
			Detail: c.history.texts.values[r.reason],
		})
	}
}

func (c *checkRun) countProduce(r *row) {
	s := &c.result.Stats
	s.Produces++
	switch r.outcome {
	case OK:
		s.Acked++
	case Fail:
		s.Failed++
	default:
		s.Indeterminate++
	}
}
