package main

// groupCmd holds the commands for consumer groups and share groups, modelled on kafka-consumer-groups.
type groupCmd struct {
	List         groupListCmd         `cmd:"" help:"List consumer groups and share groups."`
	Describe     groupDescribeCmd     `cmd:"" help:"Show the offsets and lag of groups, their members, or their state."`
	ResetOffsets groupResetOffsetsCmd `cmd:"" help:"Reset the committed offsets of a group that has no members."`
	Delete       groupDeleteCmd       `cmd:"" help:"Delete groups that have no members, or some of their offsets."`
}
