package campaign

import (
	"odradek/sim/exemption"
)

// Avoided returns the exemptions for which the draw of a run has left out faults, requests or workloads.
func (k Params) Avoided() (s exemption.Set) {
	s.Excuses(exemption.NoCopyLeft, k.Campaign.ExceedsGuarantees())
	s.Excuses(exemption.HealthyNode, k.Losses.HealthyNode > 0)
	s.Excuses(exemption.LostMetadata, k.losesMetadata())
	s.Excuses(exemption.LastSecond, k.Losses.DamagedFiles)
	s.Excuses(exemption.UnfinishedRepair, k.Campaign == Default && k.Losses.DamagedFiles)
	s.Excuses(exemption.LostRecoveryPoint, k.SameDamage)
	s.Excuses(exemption.DeletionWithLoss, k.Losses.AllowLoss())
	s.Excuses(exemption.FlippedHeader, k.Campaign == BitRot)
	return s
}
