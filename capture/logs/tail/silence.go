package tail

import (
	"time"

	"fengsui/internal/lazyregexp"
)

// minGrowthTime is how long a file must have kept growing before its silence is reported. An upload ends sooner.
const minGrowthTime = 10 * time.Minute

var digits = lazyregexp.New(`\d+`)

// watchGrowth lets the node report the silence of a file that a program keeps writing.
func (f *follower) watchGrowth(s *followedFile) {
	part := s.parts[0]
	hasGrown := s.idlePolls == 0 && s.Size > part.size
	if hasGrown && !s.wasRotated && part.sender != nil && time.Since(part.senderSince) >= minGrowthTime {
		part.sender.MarkEndless()
	}
}

// endPredecessors takes a new file for the successor of those whose paths differ only in their numbers, such as dates.
// One that still grows becomes endless again.
func (f *follower) endPredecessors(s *followedFile) {
	if f.firstRun || s.isArchive || s.wasRotated {
		return
	}
	series := digits.ReplaceAllString(s.Path, "0")
	for _, other := range f.followed {
		if other.isArchive || other.Path == s.Path {
			continue
		}
		if sender := other.parts[0].sender; sender != nil && digits.ReplaceAllString(other.Path, "0") == series {
			sender.MarkFinite()
		}
	}
}
