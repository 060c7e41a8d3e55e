package main

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"odradek/sim"
	"odradek/sim/campaign"
)

// mutantsCmd enables one mutant (a historical bug behind a switch) after the other, and prints
// after how many seeds the simulator finds it.
type mutantsCmd struct {
	Campaign     string   `help:"Run all mutants in this campaign (see odradek sim --help). Default: each in its own." placeholder:"NAME"`
	Seeds        uint64   `help:"Number of seeds to try for each mutant." default:"200"`
	Only         []string `help:"Run only these mutants." placeholder:"ID"`
	Guided       bool     `help:"Use a guided search, on one core."`
	Small        bool     `help:"Use small runs, as odradek sim --small."`
	NoInvariants bool     `help:"Check only what clients observe, not the state inside the nodes."`
}

// expectedMutants are those that the default seeds must find.
var expectedMutants = []string{
	"J10", "J11", "J12", "J13", "J15", "J16", "J20", "J24",
	"J150", "J151", "J152", "J153",
	"W1", "W2", "H40", "H42",
	"B6", "C2", "C4", "C8", "C11", "C14",
	"A1", "A8", "A11", "A15", "A19", "A22", "A32", "A35",
	"B1", "B3", "B5", "B8", "B9", "B10", "B14", "B16", "B18", "B19", "B20", "B25", "B26",
	"B27", "B28", "B29", "B31", "B32", "B35", "D1", "D2", "D4", "D5", "D9",
	"F1", "F2", "F3", "F5", "F8", "F9", "F10", "G2", "G5", "G7",
	"I2", "I3", "I4", "I6", "I7", "I8", "I9", "I10", "I11", "I12", "I13", "I14", "I15",
	"U1", "U2",
	"J110", "J111", "J112",
	"J130", "J131", "J132", "J133", "J134",
	"N3", "N4",
	"J140", "J141", "J142", "J143", "J144", "J145", "J146", "J147", "J148",
}

// transactionMutants are run in the default seeds with --transactions: only a quarter of them would have any.
var transactionMutants = []string{
	"E1", "E2", "E3", "E4", "E6", "E7", "E8", "E10", "E12", "E13", "E15", "E16", "E18", "E19",
	"E20", "E21", "E23", "E24", "E25", "E26", "E28", "E29", "E30", "E32", "J120",
}

// campaignMutants need faults that the default seeds have rarely or never. Each is run in the
// campaign that finds it.
var campaignMutants = []struct {
	id string
	in campaign.Campaign
}{{"R2", campaign.RestoreQuorum}, {"R1", campaign.RestoreQuorum},
	{"A2", campaign.Crashes}, {"A9", campaign.LoseDisks}, {"A29", campaign.LoseVoter}, {"B30", campaign.TruncateTail},
	{"B12", campaign.BitRot}, {"B23", campaign.DamageFiles}, {"B24", campaign.BitRot}, {"J124", campaign.BitRot},
	{"H1", campaign.DamageFiles}, {"H2", campaign.DamageFiles}, {"H3", campaign.DamageFiles},
	{"H4", campaign.DamageFiles}, {"H5", campaign.DamageFiles}, {"H8", campaign.DamageFiles},
	{"I1", campaign.DamageFiles}, {"I5", campaign.DamageFiles}}

const twoLogsReason = "two metadata logs must run at the same time; a scripted test of sim/scenario finds it"

const hostReason = "TLS and SASL are not simulated; a test below node/host finds it"

// guidedMutants are run in a guided search of small runs: plain seeds take too long to find them.
var guidedMutants = []string{"A2"}

// excludedMutants are not run, for the reason given.
var excludedMutants = []struct{ id, reason string }{
	{"A3", "a replica replays every epoch; it can miss one only through a snapshot"},
	{"A4", "a fetch request carries the epoch of its last record, which detects diverging logs"},
	{"A6", "as A4"},
	{"A10", "not found in 60 seeds each of lose-disks and lose-all-but-one: " +
		"a replica must join the ISR while its broker restarts with empty storage"},
	{"A33", "not found in 60 seeds each of lose-disks and lose-all-but-one: " +
		"a fetch must arrive after its sender registered again with empty storage"},
	{"A34", "needs the loss of all members of ISR and ELR, which only exceed-two-disks allows; " +
		"T2 and T3 never lose that many"},
	{"A13", joiningFollowerReason}, {"A30", joiningFollowerReason},
	{"A16", "the fetched slice is bounded by one reading of the high watermark; " +
		"a property test of node/partition finds it"},
	{"A24", "a truncation and a sync of the same file must overlap; a property test of node/storage finds it"},
	{"A28",
		"not expressible: without unclean elections no consumed record is truncated, and the consumer is franz-go's"},
	{"B13", "not expressible: a partition directory is deleted only by a metadata record, " +
		"and a damaged snapshot stops the voter"},
	{"A18", "logs are truncated by leader epochs: a stale high watermark of a follower loses nothing"},
	{"A21", "epochs are read from the records only if the checkpoint file was damaged"},
	{"A31", "a response must overtake the metadata records that it refers to, " +
		"with a change of min.insync.replicas in between"},
	{"A36", "found at seed 1048 of the campaign damage-files: a follower must miss the deletion and the creation " +
		"of a topic; a scripted test of sim/scenario finds it"},
	{"A23", "not found in 200 seeds"},
	{"A25", "not found in 200 seeds"},
	{"B33", "not found in 200 seeds: a leader must announce a new log start before the records that delete the " +
		"old ones are durable; a property test of node/partition finds it"},
	{"B34", "a log must be truncated while journals of the previous run are replayed; " +
		"a property test of node/storage finds it"},
	{"B36", "no campaign sets flush.messages; a property test of node/storage finds it"},
	{"B37", "a topic must be recreated while a broker that was cut off in the creation of its log is down; " +
		"a test of node/storage finds it"},
	{"B38", "a topic must be recreated while a broker is down whose partition.metadata is damaged; " +
		"a test of node/storage finds it"},
	{"B15", "needs more than 2^31 offsets; a test of node/storage finds it"},
	{"C1", "the simulator does not check how long tombstones stay; a property test of node/storage finds it"},
	{"C3", "no simulated key is that of a marker; a property test of node/storage finds it"},
	{"C17", "no fault flips bits in a .txnindex; a test of node/storage finds it"},
	{"C5", cleanerReason}, {"C6", cleanerReason}, {"C7", cleanerReason}, {"C9", cleanerReason},
	{"C10", cleanerReason}, {"C12", cleanerReason}, {"C13", cleanerReason}, {"C15", cleanerReason},
	{"C16", cleanerReason},
	{"D10", "every replica must lose the same records, which no campaign allows; a test of node/storage finds it"},
	{"E22", "found only after 165 seeds with transactions: the coordinator must move during the markers of a " +
		"last epoch; a test of node/txn finds it"},
	{"E27", "not found in 30 seeds: a read must fail during the load of a coordinator; " +
		"a test of node/coordinator finds it"},
	{"E33", "a .txnindex must be lost on a replica that later leads; a test of node/storage finds it"},
	{"E34", "found at seed 1880 with transactions: the coordinator must lack a new topic for a whole transaction; " +
		"a test of node/txn finds it"},
	{"E35", "found at seed 7912 with transactions: the flipped bit must be in the entry at which a short read ends; " +
		"a test of node/storage finds it"},
	{"E36", "a repaired replica must lead or serve a consumer; a scripted test of sim/scenario finds it"},
	{"H26", "a run ends with a restart, which finds the loss; a scripted test of sim/scenario finds it"},
	{"J121", "not found in 33 seeds with transactions; found in 3 of 41 small ones whose plan stalls " +
		"ack:WriteTxnMarkers and sync:log"},
	{"J122", "a log directory must fail just after a recovery of the quorum; a scripted test of sim/scenario finds it"},
	{"J123", "the manifest must fail just after a replay, in the last copy of a partition; " +
		"a scripted test of sim/scenario finds it"},
	{"H27", "a copy must have records that are truncated later; a scripted test of sim/scenario finds it"},
	{"H28", "a partition must vanish just before its log is closed; a scripted test of sim/scenario finds it"},
	{"E31", "simulated runs are shorter than offsets.retention.minutes; a test of node/group finds it"},
	{"F7",
		"a log directory must fail while a coordinator loads its partition; a scripted test of sim/scenario finds it"},
	{"F11", "simulated members get a new member id after they were fenced; a property test of node/group finds it"},
	{"F12", "not found in 10,000 seeds: a group must be converted during a cooperative rebalance; " +
		"a scripted test of node/group finds it"},
	{"H7", "a step takes no simulated time, however long it is; a scripted test of node/group counts its work"},
	{"J14", "no simulated cluster has enough topics for the cache; a scripted test of sim/scenario finds it"},
	{"J1", hostReason}, {"J2", hostReason}, {"J3", hostReason}, {"J4", hostReason}, {"J5", hostReason},
	{"J6", hostReason},
	{"G3", "needs a voter whose committed records differ"},
	{"G4", "costs only time: decisions of a deposed controller are never committed"},
	{"G9", "not found in 200 seeds"},
	{"H9", "not found in 200 seeds of the campaign damage-files: a replica must lead before it has noticed its loss; " +
		"a test of node/partition finds it"},
	{"H10", "not found in 200 seeds of the campaign damage-files: a topic must be created during a slow deletion; " +
		"a scripted test of sim/scenario finds it"},
	{"H11", "not found in 200 seeds of the campaign damage-files: the missing segment must not be open; " +
		"a scripted test of sim/scenario finds it"},
	{"H12", "found at seed 359 of the campaign damage-files: a broker must crash twice after its journal was " +
		"deleted; a scripted test of sim/scenario finds it"},
	{"H14", "found at seed 1800 of the campaign damage-files: the log must roll while it copies lost records; " +
		"a test of node/storage finds it"},
	{"H15", "found at seed 3756 of the campaign damage-files: the last member of the ISR must lose uncommitted " +
		"records; a scripted test of sim/scenario finds it"},
	{"H16", "found at seed 3785 of the campaign damage-files: the last member of the ISR must get old leader epochs; " +
		"a test of node/storage finds it"},
	{"H17", "found at seed 8536: a process must end while it deletes a segment, and the next one lose power; " +
		"a test of node/storage finds it"},
	{"H18", "found at seed 4805 of the campaign damage-files: a segment must be cut short just after old records " +
		"were committed; a test of node/storage finds it"},
	{"H19", "found at seed 4971 of the campaign damage-files: the next leader must get an old journal; " +
		"a scripted test of sim/scenario finds it"},
	{"H20", "found at seed 5004 of the campaign damage-files: the manifest must be rewritten after a restore; " +
		"a test of node/storage/manifest finds it"},
	{"H21", "found at seed 1842 of the campaign damage-files: segments of a deleted topic must be restored before " +
		"its name is used again; a scripted test of sim/scenario finds it"},
	{"H22", "found at seed 3310 of the campaign damage-files: a segment must be copied before its truncation, " +
		"and restored after a roll; a test of node/storage finds it"},
	{"H23", "found at seed 3233 with transactions: the first write of a log must fail just before a crash; " +
		"a scripted test of sim/scenario finds it"},
	{"H24", "the campaign damage-files notices it only in runs that end on full disks; " +
		"a scripted test of sim/scenario finds it"},
	{"N1", "the voters restore their votes from each other; a test of node/quorum finds it"},
	{"N2", "needs a damaged metadata log on all voters; a scripted test of sim/scenario finds it"},
	{"L1", twoLogsReason}, {"L2", twoLogsReason}, {"L3", twoLogsReason}, {"L4", twoLogsReason},
	{"H25", "not found in 40 small seeds that stall messages to a shard; a scripted test of sim/scenario finds it"},
	{"H41", "the last copy of a partition must be in a directory that is offline during a start; " +
		"a scripted test of sim/scenario finds it"},
	{"H13", "as B38, with one more restart in between; a scripted test of sim/scenario finds it"},
	{"J21", quotaReason}, {"J22", quotaReason}, {"J23", quotaReason},
	{"H6", "it is in node/host, which the simulator replaces; a test of that package finds it"},
	{"G12", "not found in 200 seeds: a voter must vote and restart within one election; " +
		"a scripted test of node/quorum finds it"},
}

const quotaReason = "the probe of a quota has one connection; the scripted tests of quotas in sim/scenario find it"

const cleanerReason = "needs a rare event in the fifth of the seeds that compact; a test of node/storage finds it"

const joiningFollowerReason = "a follower that is about to join the ISR is waited for anyway, " +
	"until it lags for replica.lag.time.max.ms"

// Run runs the mutants and prints a line for each. It fails if one is not found.
func (c *mutantsCmd) Run() error {
	ids := c.Only
	if len(ids) == 0 {
		ids = slices.Concat(expectedMutants, transactionMutants)
		for _, m := range campaignMutants {
			ids = append(ids, m.id)
		}
	}
	relaxGC()
	missed := 0
	fmt.Printf("%-7s %6s %8s  %s\n", "mutant", "seeds", "seconds", "found by")
	for _, id := range ids {
		found, err := c.findMutant(id)
		if err != nil {
			return err
		}
		if !found {
			missed++
		}
	}
	fmt.Printf("%d of %d found\n", len(ids)-missed, len(ids))
	for _, m := range excludedMutants {
		if len(c.Only) == 0 {
			fmt.Printf("%-7s not run: %s\n", m.id, m.reason)
		}
	}
	if missed > 0 {
		return exitError{1, fmt.Sprintf("%d mutants were not found", missed)}
	}
	return nil
}

func (c *mutantsCmd) findMutant(id string) (found bool, err error) {
	in, err := c.campaignFor(id)
	if err != nil {
		return false, err
	}
	needsSearch := slices.Contains(guidedMutants, id)
	spec := runSpec{Campaign: in, Mutant: id, NoInvariants: c.NoInvariants}
	spec.Forced.Small = c.Small || needsSearch
	if slices.Contains(transactionMutants, id) {
		spec.Forced.Workloads = []string{"transactions"}
	}
	if err := spec.plantMutant(); err != nil {
		return false, err
	}
	seeds := seedRange{0, c.Seeds}
	verdicts := runInOrder(spec, seeds, uint64(runtime.GOMAXPROCS(0)))
	if c.Guided || needsSearch {
		verdicts = runGuided(spec, seeds)
	}
	start, runs := time.Now(), 0
	for v := range verdicts {
		runs++
		if v.Outcome != sim.Passed {
			fmt.Printf("%-7s %6d %8.1f  %s%s\n", id, runs, time.Since(start).Seconds(),
				foundBy(v.Verdict), campaignSuffix(in))
			return true, nil
		}
	}
	fmt.Printf("%-7s %6s %8.1f  NOT FOUND in %d seeds%s\n",
		id, "-", time.Since(start).Seconds(), c.Seeds, campaignSuffix(in))
	return false, nil
}

// isMutant reports whether one of the lists has the id.
func isMutant(id string) bool {
	all := slices.Concat(expectedMutants, transactionMutants)
	for _, m := range campaignMutants {
		all = append(all, m.id)
	}
	for _, m := range excludedMutants {
		all = append(all, m.id)
	}
	return slices.Contains(all, id)
}

// campaignFor returns the campaign in which a mutant is run.
func (c *mutantsCmd) campaignFor(id string) (campaign.Campaign, error) {
	for _, m := range campaignMutants {
		if c.Campaign == "" && m.id == id {
			return m.in, nil
		}
	}
	return campaign.Parse(c.Campaign)
}

func campaignSuffix(c campaign.Campaign) string {
	if c == "" {
		return ""
	}
	return ", in campaign " + string(c)
}

// foundBy describes what revealed the mutant: anomalies, a panic, or a violation of liveness.
func foundBy(v sim.Verdict) string {
	switch names := strings.Join(v.FailureNames(), ", "); {
	case v.FoundInside:
		return names + " (invariant)"
	case v.Outcome != sim.Violation:
		return v.Outcome.String()
	default:
		return names
	}
}
