package group

import (
	"encoding/binary"
	"slices"

	"odradek/node/coordinator"
)

// Earlier versions wrote GroupMetadata records with strings of more than 32,767 bytes, whose 16-bit
// lengths have overflowed. Such a group is loaded without members. It keeps its offsets, which are
// in other records.

// groupFromOverflowedRecord returns the empty group that stands for such a record.
func (c *Coordinator) groupFromOverflowedRecord(id string, value []byte) *classicGroup {
	g := newClassicGroup(c, id)
	d := newDecoder(value[2:])
	g.protocolType, g.hasLostMembers = d.String(), true
	if g.protocolType == "" {
		g.protocolType = consumerProtocolType // without a type, the offsets would count as older
	}
	g.updateSubscribedTopics()
	return g
}

// GroupsWithLostMembers returns the ids of the groups that were loaded without their members, because
// their last record has a string that is too long. The result is valid until Loaded.
func (c *Coordinator) GroupsWithLostMembers() []string {
	return slices.DeleteFunc(c.groupIDs(), func(id string) bool {
		g, ok := c.groups[id].(*classicGroup)
		return !ok || !g.hasLostMembers
	})
}

// hasOverflowedLength reports whether a value is a complete GroupMetadata of version 3 if, and only if,
// some of its strings are taken to be longer than coordinator.MaxStringBytes.
func hasOverflowedLength(value []byte) bool {
	if len(value) <= coordinator.MaxStringBytes || binary.BigEndian.Uint16(value) != classicMetadataVersion {
		return false
	}
	return !lengthScan{value, coordinator.MaxStringBytes}.isComplete() && lengthScan{value, len(value)}.isComplete()
}

// lengthScan follows the lengths in a GroupMetadata value. A stored length may stand for several real
// ones, so its methods take and return all positions that are possible.
type lengthScan struct {
	value     []byte
	maxString int // bytes
}

// isComplete reports whether the last member can end where the value does.
func (s lengthScan) isComplete() bool {
	const generationBytes, timestampBytes, timeoutsBytes = 4, 8, 8
	positions := s.skip(s.skipString([]int{2}), generationBytes) // after the version and the protocol type
	positions = s.skipString(s.skipString(positions))            // protocol, leader
	for _, first := range s.skip(positions, timestampBytes+4) {
		positions = []int{first}
		for n := binary.BigEndian.Uint32(s.value[first-4:]); n > 0 && len(positions) > 0; n-- {
			for range 4 { // member id, instance id, client id, host
				positions = s.skipString(positions)
			}
			positions = s.skipBytes(s.skipBytes(s.skip(positions, timeoutsBytes))) // subscription, assignment
		}
		if slices.Contains(positions, len(s.value)) {
			return true
		}
	}
	return false
}

// skip returns the positions n bytes later.
func (s lengthScan) skip(positions []int, n int) (next []int) {
	for _, at := range positions {
		if at+n <= len(s.value) {
			next = append(next, at+n)
		}
	}
	return next
}

// skipString returns the positions after a string, which may be null.
func (s lengthScan) skipString(positions []int) (next []int) {
	for _, at := range s.skip(positions, 2) {
		stored := int(binary.BigEndian.Uint16(s.value[at-2:]))
		if int16(stored) == -1 {
			next = append(next, at)
		}
		for n := stored; n <= min(s.maxString, len(s.value)-at); n += 1 << 16 {
			next = append(next, at+n)
		}
	}
	slices.Sort(next)
	return slices.Compact(next)
}

// skipBytes returns the positions after bytes with a 32-bit length.
func (s lengthScan) skipBytes(positions []int) (next []int) {
	for _, at := range s.skip(positions, 4) {
		n := int(int32(binary.BigEndian.Uint32(s.value[at-4:])))
		if n >= 0 && n <= len(s.value)-at {
			next = append(next, at+n)
		}
	}
	return next
}
