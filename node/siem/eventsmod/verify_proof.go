package eventsmod

import (
	"slices"
	"strings"

	"fengsui/node/module/command"
	"fengsui/node/storage/eventstore/maintenance"
	"fengsui/node/storage/eventstore/wal"
)

// describeJournalProof returns alternating labels and texts for the proved and the pending files of the journal.
func describeJournalProof(e command.Env, found wal.Findings) (lines []any) {
	unproved := slices.Clone(found.Pending)
	for _, text := range found.Changed {
		name, _, _ := strings.Cut(text, ":")
		unproved = append(unproved, name)
	}
	lines = describeProved(e, found.Proved, unproved)
	for _, name := range found.Pending {
		lines = append(lines, "not proved", e.Sprintf("%s: not signed yet", name))
	}
	return lines
}

// describeStoreProof returns alternating labels and texts for the proved and the pending days of a storage.
func describeStoreProof(e command.Env, found maintenance.Findings) (lines []any) {
	unproved := slices.Clone(found.BadManifests)
	for _, damage := range found.Damaged {
		unproved = append(unproved, damage.Day)
	}
	for _, day := range found.Pending {
		unproved = append(unproved, day.Day)
		lines = append(lines, "not proved", e.Sprintf("%s: %d parts are not signed yet", day.Day, day.Parts))
	}
	return append(describeProved(e, found.Proved, unproved), lines...)
}

// describeProved returns a label and a text for each range of the sorted names in proved that no unproved name divides.
func describeProved(e command.Env, proved, unproved []string) (lines []any) {
	first := 0
	for i, name := range proved {
		liesBeforeNext := func(other string) bool { return name < other && other < proved[i+1] }
		if i+1 < len(proved) && !slices.ContainsFunc(unproved, liesBeforeNext) {
			continue
		}
		if first < i {
			name = e.Sprintf("%s to %s", proved[first], name)
		}
		lines = append(lines, "proved", name)
		first = i + 1
	}
	return lines
}

// hasUnsignedFinished reports whether anything is pending besides the journal's newest file and the days that are
// still written.
func hasUnsignedFinished(journal wal.Findings, storages map[string]maintenance.Findings) bool {
	for _, found := range storages {
		if slices.ContainsFunc(found.Pending, func(day maintenance.PendingDay) bool { return day.Finished }) {
			return true
		}
	}
	return len(journal.Pending) > 1
}
