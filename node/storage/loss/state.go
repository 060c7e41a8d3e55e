package loss

import "cmp"

// State says how far a replica is in handling a loss. The zero value means that there is none.
//
//	Declare, SetFlagged --> pending --Release--> flagged --StartClearing, EndClearing--> none
//
// A pending loss keeps the replica from leading and following: the metadata may still count on its
// records. A flagged replica does not fetch, because the next start would take the new records for
// lost, too. A loss without a flag ends with Release, and that of a sole replica is never pending.
type State struct {
	pending Reason
	flag    flagState
}

type flagState uint8

const (
	noFlag flagState = iota
	flagSet
	flagClearing // a task removes it
)

// Declare makes a loss pending. One that is pending already keeps its reason.
func (s *State) Declare(reason Reason) { s.pending = cmp.Or(s.pending, reason) }

// IsPending reports whether the replica has lost records, and may be in ISR or ELR, or joining the ISR.
func (s *State) IsPending() bool { return s.pending != None }

// Release ends a pending loss: the metadata cannot count on the lost records any more.
func (s *State) Release() { s.pending = None }

// SetFlagged records that the log has the loss flag.
func (s *State) SetFlagged() { s.flag = flagSet }

// IsFlagged reports whether the log has the loss flag.
func (s *State) IsFlagged() bool { return s.flag != noFlag }

// StartClearing reports whether the caller has to remove the flag now, and then call EndClearing.
func (s *State) StartClearing() bool {
	if s.IsPending() || s.flag != flagSet {
		return false
	}
	s.flag = flagClearing
	return true
}

// EndClearing records the result of removing the flag. After an error it is still set.
func (s *State) EndClearing(err error) {
	s.flag = noFlag
	if err != nil {
		s.flag = flagSet
	}
}
