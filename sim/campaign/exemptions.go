package campaign

import (
	"odradek/sim/exemption"
)

// Avoided returns the exemptions for which the draw of a run has left out faults, requests or workloads.
func (k Params) Avoided() (s exemption.Set) {
	s.Exempts(exemption.NoCopyLeft, k.Campaign.ExceedsGuarantees())
	s.Exempts(exemption.HealthyNode, k.Losses.HealthyNode > 0)
	s.Exempts(exemption.LostMetadata, k.losesMetadata())
	s.Exempts(exemption.LastSecond, k.Losses.DamagedFiles)
	s.Exempts(exemption.LostRecoveryPoint, k.SameDamage)
	s.Exempts(exemption.FlippedHeader, k.Campaign == BitRot)
	return s
}
