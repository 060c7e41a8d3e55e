package main

// clusterCmd holds the commands that concern the cluster as a whole.
type clusterCmd struct {
	Describe     clusterDescribeCmd `cmd:"" help:"Show the metadata quorum, the brokers, and partitions that are offline or under-replicated."`
	Upgrade      clusterUpgradeCmd  `cmd:"" help:"Finalize an upgrade after all nodes run the new version. It cannot be undone."`
	AddVoter     addVoterCmd        `cmd:"" help:"Add a controller to the voters of the metadata quorum, or add it again after it lost its directory."`
	Recover      recoverCmd         `cmd:"" help:"Rebuild the metadata quorum from the files of stopped nodes, after most voters are lost."`
	ElectLeaders electLeadersCmd    `cmd:"" help:"Elect the replica with the longest log in partitions of which every replica has lost files."`
}
