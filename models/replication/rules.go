package replication

// Rule is the name of a rule in proof/replication_model.ivy, which explains it, or that of an action there.
type Rule string

// Rules lists the rules in the order of the proof.
var Rules []Rule

func define(name Rule) Rule {
	Rules = append(Rules, name)
	return name
}

// The rules.
var (
	lostReplicaDoesNotLead       = define("lost_replica_does_not_lead")
	deleteOnlyCommitted          = define("delete_only_committed")
	removeOnlyUnassigned         = define("remove_only_unassigned")
	recordHasLeaderEpoch         = define("record_has_leader_epoch")
	countOnlyIfLogsAgree         = define("count_only_if_logs_agree")
	mayCommit                    = define("may_commit")
	leaderSyncsBeforeCommit      = define("leader_syncs_before_commit")
	wholeISRAcknowledges         = define("whole_isr_acknowledges")
	maximalISR                   = define("maximal_isr")
	oneChangeAtATime             = define("one_change_at_a_time")
	joinerHasHighWatermark       = define("joiner_has_high_watermark")
	joinerHasStartOfEpoch        = define("joiner_has_start_of_epoch")
	noFetchFromBeforeRestart     = define("no_fetch_from_before_restart")
	timeoutIsNoRejection         = define("timeout_is_no_rejection")
	syncBeforeFetch              = define("sync_before_fetch")
	appendOnlyIfLogsAgree        = define("append_only_if_logs_agree")
	learnOnlyIfLogsAgree         = define("learn_only_if_logs_agree")
	leaderNamesEndOfEpoch        = define("leader_names_end_of_epoch")
	truncateByEpoch              = define("truncate_by_epoch")
	restartOnlyBeforeLeaderStart = define("restart_only_before_leader_start")
	membersComeFromMembers       = define("members_come_from_members")
	leaderIsInISR                = define("leader_is_in_isr")
	removalEndsEpoch             = define("removal_ends_epoch")
	noELRBesideLargeISR          = define("no_elr_beside_large_isr")
	leaversStayEligible          = define("leavers_stay_eligible")
	requestHasPartitionEpoch     = define("request_has_partition_epoch")
	brokerEpochIsChecked         = define("broker_epoch_is_checked")
	cancelKeepsMinISR            = define("cancel_keeps_min_isr")
	newMinISRClearsELR           = define("new_min_isr_clears_elr")
	restartEndsEpoch             = define("restart_ends_epoch")
	lostStorageLeavesISRAndELR   = define("lost_storage_leaves_isr_and_elr")
	noFetchFromBeforeLoss        = define("no_fetch_from_before_loss")
)

// Violation is a step that the model does not allow.
type Violation struct {
	Rule Rule
	Text string
}

// ComparesEpochs reports whether the rule depends on the leader epochs of records.
func (r Rule) ComparesEpochs() bool {
	switch r {
	case countOnlyIfLogsAgree, appendOnlyIfLogsAgree, learnOnlyIfLogsAgree, leaderNamesEndOfEpoch, truncateByEpoch:
		return true
	}
	return false
}
