package bucket

import (
	"fmt"
	"slices"
	"time"

	"odradek/node/meta"
	"odradek/node/tier"
)

// All returns the checkpoints that the store keeps, the oldest first.
func (h *Head) All() []Checkpoint { return append(slices.Clone(h.Earlier), h.Checkpoint) }

// AsOf returns the checkpoints that were made until a time, in ms, the newest first. The error says that there is none.
func (h *Head) AsOf(time int64) ([]Checkpoint, error) {
	all := h.All()
	oldest := all[0].Time
	all = slices.DeleteFunc(all, func(c Checkpoint) bool { return c.Time > time })
	if len(all) == 0 {
		return nil, fmt.Errorf("the oldest checkpoint is of %s: choose that time or a later one", FormatTime(oldest))
	}
	slices.Reverse(all)
	return all, nil
}

// ReadAsOf returns the last checkpoint that was made until a time, in ms, and its metadata. If that is damaged, the
// error names the last intact one before it.
func (h *Head) ReadAsOf(s tier.Scanner, time int64) (Checkpoint, *meta.Image, error) {
	all, err := h.AsOf(time)
	if err != nil {
		return Checkpoint{}, nil, err
	}
	image, err := all[0].Read(s.Task, s.Requests)
	if !tier.IsDamage(err) {
		return all[0], image, err
	}
	advice := "There is no intact one before it"
	for _, c := range all[1:] {
		if _, err := c.Read(s.Task, s.Requests); !tier.IsDamage(err) {
			advice = "To use the one before it, add --as-of " + FormatTime(c.Time)
			break
		}
	}
	return all[0], nil, fmt.Errorf("the checkpoint of %s is lost: %w. %s", FormatTime(all[0].Time), err, advice)
}

// FormatTime returns a time in ms as text that tells checkpoints apart.
func FormatTime(ms int64) string { return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z") }

// thin returns the checkpoints before the last one that have to stay. age returns the age of one in ms.
//
// A checkpoint stays until it has been replaced for delay, so that each moment within delay has one. After an hour only
// the last one of each hour stays, and those that are pinned. If nothing has changed for so long that only one would
// be left, a second one with the same version stays, because one may be damaged.
func thin(all []Checkpoint, age func(Checkpoint) int64, delay time.Duration) (earlier []Checkpoint) {
	for i, c := range all[:len(all)-1] {
		next := all[i+1]
		isSpare := i == len(all)-2 && c.Version == next.Version && delay > 0
		isNeeded := age(next) < spacing(delay) || c.staysBefore(next, delay)
		if isSpare || (isNeeded && age(next) < delay.Milliseconds()) {
			earlier = append(earlier, c)
		}
	}
	return earlier
}

// spacing returns the time between the checkpoints that are not thinned out, in ms.
func spacing(delay time.Duration) int64 { return max(min(time.Hour, delay/4).Milliseconds(), 1) }

// staysBefore reports whether a checkpoint is not thinned out, given the next one.
func (c Checkpoint) staysBefore(next Checkpoint, delay time.Duration) bool {
	return c.IsPinned || c.Time/spacing(delay) != next.Time/spacing(delay)
}

// roots returns the checkpoints that decide which objects are in use: the oldest one, and the first one after each
// recovery. Any other checkpoint names only objects that the root before it names, or that are newer than that.
func (h *Head) roots() (roots []Checkpoint) {
	all := h.All()
	for i, c := range all {
		if i == 0 || c.Source.Identity != all[i-1].Source.Identity {
			roots = append(roots, c)
		}
	}
	return roots
}
