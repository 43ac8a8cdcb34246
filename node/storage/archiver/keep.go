package archiver

import (
	"context"
	"errors"
	"fmt"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/archive"
	"fengsui/gmcrypto/identity"
)

const day = 24 * time.Hour

// Keep says how long records are kept and how much room they may take.
type Keep struct {
	Days  int    // of most classes; those for people are kept three years at least
	Bytes uint64 // all segments together
}

// forPeople is how long warnings, incidents and tickets are kept.
const forPeople = 3 * 365 * day

func (p Keep) of(class wire.Class) time.Duration {
	d := time.Duration(p.Days) * day
	switch class {
	case wire.ClassWarning, wire.ClassIncident, wire.ClassTicket:
		return max(d, forPeople)
	}
	return d
}

// Parts of the room at which something happens, in percent.
const (
	roomTold  = 80 // a person is told how long it lasts
	roomShed  = 95 // what the law does not protect goes
	roomFloor = 98 // what it does protect, too
)

// sheddable lists the classes that may be given up for room, the first to go first. The others never are.
func sheddable() []wire.Class {
	return []wire.Class{
		wire.ClassAlertLog, wire.ClassAsset, wire.ClassKnowledge, wire.ClassStatistics, wire.ClassPosture, wire.ClassIntel,
		wire.ClassAlert, wire.ClassAuthentication, wire.ClassAlarm,
	}
}

// Usage tells how full the archive is.
type Usage struct {
	Segments uint64
	Bytes    uint64 // of all segments
	Quota    uint64
	Days     int     // that fit at the pace of the last 30 days; -1: nothing to tell by yet
	Shed     uint64  // records given up that would still be kept if there had been room
	Parts    []Share // who has how much of it, the most first
	Alarm    string  // stands as long as a person should do something
}

// survey reads the rows of all runs.
type survey struct {
	room  Usage
	runs  map[wire.Class][]*journal.Run // with a segment that has not expired, the oldest first
	above map[wire.Class]uint64         // the parent holds what lies before
	gone  []archive.Digest              // files that nobody needs any more
	parts map[*journal.Run]map[identity.Site]uint64
	used  map[identity.Site]uint64 // by each child, in all
}

func (k *Manager) survey(now time.Time) (*survey, error) {
	s := &survey{runs: map[wire.Class][]*journal.Run{}, above: map[wire.Class]uint64{}, room: Usage{Quota: k.cfg.Keep.Bytes, Days: -1}}
	first, recent := now, uint64(0)
	if err := k.look(nil, func(state *journal.ClassState, runs []*journal.Run) {
		class := state.Class
		s.above[class] = state.Above
		for _, r := range runs {
			newest, opened := time.Unix(0, r.Newest), time.Unix(0, r.Opened)
			if k.cfg.Clock.Age(newest) < k.cfg.Keep.of(class) {
				if s.room.Shed += r.Given; r.Expired {
					s.room.Shed += r.Records - r.Given
				}
			}
			if r.Past != (journal.Hash{}) {
				s.gone = append(s.gone, archive.Digest(r.Past))
			}
			if r.Sealed && r.Expired {
				s.gone = append(s.gone, archive.Digest(r.Segment))
			}
			if !r.Sealed || r.Expired {
				continue
			}
			size := r.Size
			if r.Next.Any() {
				size = r.Next.Size
			}
			s.runs[class] = append(s.runs[class], r)
			s.room.Segments++
			s.room.Bytes += size
			if now.Sub(newest) < 30*day {
				recent += size
				if opened.Before(first) {
					first = opened
				}
			}
		}
	}); err != nil {
		return nil, err
	}
	if over := min(now.Sub(first), 30*day); recent > 0 && over >= time.Hour {
		perDay := float64(recent) / (float64(over) / float64(day))
		s.room.Days = int(min(float64(s.room.Quota)/perDay, 36500))
	}
	return s, nil
}

// expire lets go what has been kept long enough. Apply also refuses what the law protects.
func (k *Manager) expire(ctx context.Context, s *survey) error {
	for class, runs := range s.runs {
		for _, r := range runs {
			if k.cfg.Clock.Age(time.Unix(0, r.Newest)) < k.cfg.Keep.of(class) {
				break // the following ones are younger
			}
			if !r.Dropped || r.Held {
				continue
			}
			if err := k.propose(ctx, journal.KindExpire, journal.ExpireBody(ref(r), k.cfg.Top())); err != nil {
				return err
			}
			r.Expired = true
		}
	}
	return nil
}

// shed puts gaps in the place of what the parent does not have of a run.
func (k *Manager) shed(ctx context.Context, run *journal.Run, reason string) error {
	segment, err := k.cfg.Archive.Segment(ctx, run.Segment)
	if err != nil {
		return err
	}
	list := make([]journal.Stretch, len(segment.Stretches))
	for i, s := range segment.Stretches {
		list[i] = journal.Stretch{Lane: laneOf(run.Class, s.Lane), Link: journal.Link{First: s.First, Before: s.Before, Last: s.Last, After: s.After}}
	}
	return k.propose(ctx, journal.KindShed, journal.ShedBody(ref(run), k.cfg.Site, reason, list))
}

// alarm words what a person should know about the room.
func (r *Usage) alarm() string {
	if r.Quota == 0 {
		return ""
	}
	part := r.Bytes * 100 / r.Quota
	text := fmt.Sprintf("the archive is %d %% full", part)
	if r.Days >= 0 {
		text += fmt.Sprintf(" and holds %d days at this pace", r.Days)
	}
	switch {
	case r.Shed > 0:
		return fmt.Sprintf("%d records were given up for room; %s: make room or raise history.quota", r.Shed, text)
	case part < roomTold:
		return ""
	case r.Days >= 0 && time.Duration(r.Days)*day < journal.LegalFloor:
		return text + "; T/DSAG 003-2025 §6.2 c wants 6 months: make room or raise history.quota"
	}
	return text
}

// Times of the chores.
const (
	surveyEvery = 10 * time.Minute
	surveyFull  = 10 * time.Second // when little room is left
	sweepEvery  = day
	sweepAge    = day // of a file that nobody names
	scrubEvery  = 30 * day
	scrubRest   = 7 * time.Millisecond // after each block: about 5 MB/s
)

// chores is when what was done last.
type chores struct {
	surveyed, swept, scrubbed time.Time
	last                      archive.Digest         // scrubbed
	told                      map[identity.Site]bool // to wait, since there is no room
}

// tend does what has no hurry.
func (k *Manager) tend(ctx context.Context) error {
	now := time.Now()
	var faults []error
	for _, d := range k.cfg.Archive.Stats().Damaged {
		faults = append(faults, k.cfg.Archive.Ensure(ctx, d))
	}
	every := surveyEvery
	if room := k.Stats().Room; room.Bytes*100 > room.Quota*roomTold {
		every = surveyFull
	}
	if now.Sub(k.chores.surveyed) < every {
		return errors.Join(faults...)
	}
	s, err := k.survey(now)
	if err != nil {
		return errors.Join(append(faults, err)...)
	}
	k.chores.surveyed = now
	if k.cfg.Leads() {
		faults = append(faults, k.expire(ctx, s))
	}
	faults = append(faults, k.divide(ctx, s), k.replace(ctx, s))
	s.room.Parts = k.table(s)
	faults = append(faults, k.makeRoom(ctx, s, k.cfg.Clock.Now()))
	for i := range s.room.Parts {
		s.room.Parts[i].Waits = k.chores.told[s.room.Parts[i].Site]
	}
	for _, d := range s.gone {
		if k.cfg.Archive.Has(d) {
			faults = append(faults, k.cfg.Archive.Remove(d))
		}
	}
	k.mu.Lock()
	s.room.Alarm = s.room.alarm()
	k.stats.Room = s.room
	k.mu.Unlock()
	return errors.Join(append(faults, k.sweep(ctx, now), k.scrub(ctx, s, now))...)
}

// sweep removes files that nobody names, once a day.
func (k *Manager) sweep(ctx context.Context, now time.Time) error {
	if now.Sub(k.chores.swept) < sweepEvery {
		return nil
	}
	if err := k.cfg.Fresh(ctx); err != nil {
		return nil // a state that may lag does not know what is named; later
	}
	s, err := k.survey(now)
	if err != nil {
		return err
	}
	named := map[archive.Digest]bool{}
	for _, runs := range s.runs {
		for _, r := range runs {
			named[r.Segment], named[r.Next.Segment] = true, true
		}
	}
	k.chores.swept = now
	n, err := k.cfg.Archive.Sweep(k.cfg.Clock.Now().Add(-sweepAge), func(d archive.Digest) bool { return named[d] })
	if n > 0 {
		k.cfg.Logger.Info("history: files that nobody names were removed", "count", n)
	}
	return err
}

// scrub reads one segment from end to end, so often that each has its turn once a month.
func (k *Manager) scrub(ctx context.Context, s *survey, now time.Time) error {
	var next, first *archive.Digest
	for _, runs := range s.runs {
		for _, r := range runs {
			d := archive.Digest(r.Segment)
			if first == nil || string(d[:]) < string(first[:]) {
				first = &d
			}
			if string(d[:]) > string(k.chores.last[:]) && (next == nil || string(d[:]) < string(next[:])) {
				next = &d
			}
		}
	}
	if next == nil {
		next = first
	}
	if next == nil || now.Sub(k.chores.scrubbed) < scrubEvery/time.Duration(s.room.Segments) || !k.cfg.Archive.Has(*next) {
		return nil
	}
	k.chores.last, k.chores.scrubbed = *next, now
	if err := k.cfg.Archive.Check(ctx, *next, scrubRest); err != nil {
		return errors.Join(err, k.cfg.Archive.Ensure(ctx, *next))
	}
	return nil
}
