package main

// clusterCmd holds the commands that concern the cluster as a whole.
type clusterCmd struct {
	Describe     clusterDescribeCmd `cmd:"" help:"Show the metadata quorum, the brokers, unhealthy partitions, and how to fix problems."`
	Bundle       bundleCmd          `cmd:"" help:"Write what a bug report needs into a file, without secrets or records."`
	Top          topCmd             `cmd:"" help:"Show the busiest clients, users and topics, and the users that are closest to a limit."`
	Balance      balanceCmd         `cmd:"" help:"Plan moves that even out the replicas, bytes and leaders of the brokers; --execute carries them out."`
	Drain        drainCmd           `cmd:"" help:"Cordon brokers, and move all their replicas to others."`
	Remove       removeCmd          `cmd:"" help:"End the membership of a drained node, as a broker and as a voter."`
	CanStop      canStopCmd         `cmd:"" help:"Check whether the cluster keeps working if a node is stopped now."`
	Upgrade      clusterUpgradeCmd  `cmd:"" help:"Finalize an upgrade after all nodes run the new version. It cannot be undone."`
	AddVoter     addVoterCmd        `cmd:"" help:"Add a controller to the voters of the metadata quorum, or add it again after it lost its directory."`
	Recover      recoverCmd         `cmd:"" help:"Rebuild the metadata quorum from the files of stopped nodes, after most voters are lost."`
	ElectLeaders electLeadersCmd    `cmd:"" help:"Elect the replica with the longest log in partitions of which every replica has lost files."`
}
