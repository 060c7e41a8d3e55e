package invariant

import (
	"strconv"
	"strings"

	"odradek/sim/exemption"
	"odradek/sim/hostile"
	"odradek/sim/workload/unclean"
)

// notePremises derives from the configs of a topic which invariants hold for one of its partitions. What a config
// has allowed may have happened, and so it stays allowed when the config changes again:
//
//	cleanup.policy has compact                      replicas may lack what compaction removes
//	flush.messages > 1, or unclean leader election  committed records may be lost and replaced
//
// Those about metadata and leaders always hold, and so do those about high watermarks if there are several replicas.
func (x *Checker) notePremises(p *partitionState, all map[string]string) {
	if p.original == nil && strings.Contains(strings.ToLower(all["cleanup.policy"]), "compact") {
		p.original = &OriginalLog{}
	}
	flushMessages, _ := strconv.ParseInt(strings.TrimSpace(all["flush.messages"]), 10, 64)
	isUnclean := strings.EqualFold(strings.TrimSpace(all["unclean.leader.election.enable"]), "true")
	p.followsUnclean = isUnclean && strings.HasPrefix(p.name, unclean.FaultsTopic)
	isUnclean = isUnclean && !p.followsUnclean
	// The loss budget does not wait for the replicas of the hostile client's topics, which may be single ones.
	isOutsideBudget := x.mayLoseRecords() && strings.HasPrefix(p.name, hostile.OwnPrefix)
	isOutsideBudget = isOutsideBudget || p.name == "rot-0" // the workload damages all its replicas
	p.mayLoseCommitted = p.mayLoseCommitted || x.w.Exempts(exemption.UnsafeTopic, flushMessages > 1 || isUnclean) ||
		x.w.Exempts(exemption.NoCopyLeft, isOutsideBudget)
}
