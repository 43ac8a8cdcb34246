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

// Retention is the retention policy: how long records are kept and how much space they may use. Records are archived in
// files called segments. A record's class is its kind, such as alert or ticket.
type Retention struct {
	Days  func() int // for all classes, except where minCaseRetention is longer
	Bytes uint64     // for all segments together
}

// minCaseRetention is the minimum retention of warnings, incidents and tickets.
const minCaseRetention = 3 * 365 * day

func (r Retention) forClass(class wire.Class) time.Duration {
	d := time.Duration(r.Days()) * day
	switch class {
	case wire.ClassWarning, wire.ClassIncident, wire.ClassTicket:
		return max(d, minCaseRetention)
	}
	return d
}

// These thresholds are in percent of the quota. A record is legally protected if its class counts as history or log
// data, and it is younger than the six months for which such data must be kept (journal.LegalFloor).
const (
	warnPercent           = 80 // operators are warned and shown how many days fit
	evictPercent          = 95 // records without legal protection are evicted
	evictProtectedPercent = 98 // legally protected records are evicted too
)

// evictableClasses lists the classes that may be evicted to free space, in order of eviction. Other classes are never
// evicted.
func evictableClasses() []wire.Class {
	return []wire.Class{
		wire.ClassAlertLog, wire.ClassAsset, wire.ClassKnowledge,
		wire.ClassStatistics, wire.ClassPosture, wire.ClassIntel,
		wire.ClassAlert, wire.ClassAuthentication, wire.ClassAlarm,
	}
}

// Usage describes how full the archive is.
type Usage struct {
	Segments       uint64
	Bytes          uint64 // of all segments
	Quota          uint64
	Days           int          // days that fit at the rate of the last 30 days; -1 if not known yet
	EvictedRecords uint64       // evicted records that would still be within their retention
	Shares         []ChildUsage // usage per child site, the largest first
	Alarm          string       // set while an operator should act
}

// survey is a snapshot of all runs and of the space that they use.
//
// A run is a contiguous range of journal records of one class. It is sealed when it is written to the archive as one
// segment file. Trimming a run produces a new segment, in which some records are replaced with gaps. A gap is a
// placeholder for discarded records.
type survey struct {
	usage          Usage
	runs           map[wire.Class][]*journal.Run // runs with an unexpired segment, the oldest first
	parentPosition map[wire.Class]uint64         // the parent holds everything before this position
	obsolete       []archive.Digest              // segments that are no longer needed
	// bytesByRun holds the bytes of each child in each run.
	bytesByRun   map[*journal.Run]map[identity.Site]uint64
	bytesByChild map[identity.Site]uint64 // total bytes per child
}

func (m *Manager) takeSurvey(now time.Time) (*survey, error) {
	s := &survey{
		runs:           map[wire.Class][]*journal.Run{},
		parentPosition: map[wire.Class]uint64{},
		usage:          Usage{Quota: m.cfg.Retention.Bytes, Days: -1},
	}
	// The rate of growth is measured over the runs that received records within growthWindow.
	const growthWindow = 30 * day
	recentSince, recentBytes := now, uint64(0)
	if err := m.forEachJournal(nil, func(state *journal.ClassState, runs []*journal.Run) {
		class := state.Class
		// The parent site holds all records before the position state.Above.
		s.parentPosition[class] = state.Above
		for _, r := range runs {
			newest := time.Unix(0, r.Newest)
			opened := time.Unix(0, r.Opened)
			// Unlike the system clock, cfg.Clock guards against clock jumps, so its Age never overstates an age.
			if m.cfg.Clock.Age(newest) < m.cfg.Retention.forClass(class) {
				// The run is still within its retention, so any records that it has lost were evicted. r.Given is the
				// number of records that trimming has removed. If the run has already expired, its remaining records
				// count too.
				s.usage.EvictedRecords += r.Given
				if r.Expired {
					s.usage.EvictedRecords += r.Records - r.Given
				}
			}
			// A segment is obsolete once a trim has replaced it, or once its run has expired. r.Past is the replaced
			// segment.
			if r.Past != (journal.Hash{}) {
				s.obsolete = append(s.obsolete, archive.Digest(r.Past))
			}
			if r.Sealed && r.Expired {
				s.obsolete = append(s.obsolete, archive.Digest(r.Segment))
			}
			if !r.Sealed || r.Expired {
				continue
			}
			size := r.Size
			if r.Next.Exists() {
				size = r.Next.Size
			}
			s.runs[class] = append(s.runs[class], r)
			s.usage.Segments++
			s.usage.Bytes += size
			if now.Sub(newest) < growthWindow {
				recentBytes += size
				if opened.Before(recentSince) {
					recentSince = opened
				}
			}
		}
	}); err != nil {
		return nil, err
	}
	// Estimate how many days fit in the quota from recent growth, up to 100 years.
	const maxDays = 100 * 365
	if elapsed := min(now.Sub(recentSince), growthWindow); recentBytes > 0 && elapsed >= time.Hour {
		perDay := float64(recentBytes) / (float64(elapsed) / float64(day))
		s.usage.Days = int(min(float64(s.usage.Quota)/perDay, maxDays))
	}
	return s, nil
}

// expire deletes the runs whose retention has ended. The journal makes two more checks when it applies the command. The
// run must not be legally protected, and the parent must hold its records, unless this is the top site.
func (m *Manager) expire(ctx context.Context, s *survey) error {
	for class, runs := range s.runs {
		for _, r := range runs {
			if m.cfg.Clock.Age(time.Unix(0, r.Newest)) < m.cfg.Retention.forClass(class) {
				break // the remaining runs are newer
			}
			// Skip runs whose records are still in the Raft state (not Dropped), and runs that an operator has put on
			// hold.
			if !r.Dropped || r.Held {
				continue
			}
			if err := m.propose(ctx, journal.KindExpire, journal.ExpireBody(runRef(r), m.cfg.IsTop())); err != nil {
				return err
			}
			r.Expired = true
		}
	}
	return nil
}

// evictRun discards a run to free space. The records that the parent has not received yet are replaced with gaps, which
// mark them as discarded.
//
// A run mixes records from several streams. A stream is the hash chain of one origin site's records. The command lists
// the run's stretches, each of which is an unbroken range of one stream. Lane identifies the stream, and Before and
// After are its chain hashes at the two ends of the range.
func (m *Manager) evictRun(ctx context.Context, run *journal.Run, reason string) error {
	segment, err := m.cfg.Archive.Segment(ctx, run.Segment)
	if err != nil {
		return err
	}
	stretches := make([]journal.Stretch, len(segment.Stretches))
	for i, s := range segment.Stretches {
		stretches[i] = journal.Stretch{
			Lane: journalStream(run.Class, s.Lane),
			Link: journal.Link{First: s.First, Before: s.Before, Last: s.Last, After: s.After},
		}
	}
	return m.propose(ctx, journal.KindShed, journal.ShedBody(runRef(run), m.cfg.Site, reason, stretches))
}

// alarmText returns the warning for operators about the archive's space, or "".
func (u *Usage) alarmText() string {
	if u.Quota == 0 {
		return ""
	}
	percent := u.Bytes * 100 / u.Quota
	text := fmt.Sprintf("the archive is %d %% full", percent)
	if u.Days >= 0 {
		text += fmt.Sprintf(" and holds %d days at this pace", u.Days)
	}
	switch {
	case u.EvictedRecords > 0:
		return fmt.Sprintf("%d records were given up for room; %s: make room or raise history.quota", u.EvictedRecords,
			text)
	case percent < warnPercent:
		return ""
	case u.Days >= 0 && time.Duration(u.Days)*day < journal.LegalFloor:
		return text + "; T/DSAG 003-2025 §6.2 c wants 6 months: make room or raise history.quota"
	}
	return text
}

// Intervals of the maintenance tasks.
const (
	surveyInterval         = 10 * time.Minute
	surveyIntervalWhenFull = 10 * time.Second // when little space is left
	sweepInterval          = day
	minSweepAge            = day // of an unreferenced file
	scrubPeriod            = 30 * day
	scrubBlockDelay        = 7 * time.Millisecond // after each block: about 5 MB/s
)

// maintenanceState records when each maintenance task last ran.
type maintenanceState struct {
	surveyed, swept, scrubbed time.Time
	lastScrubbed              archive.Digest         // the segment scrubbed most recently
	throttled                 map[identity.Site]bool // children that must wait because the archive is full
}

// maintain runs the maintenance tasks that are due. It repairs damaged segments, expires old runs, evicts records if
// space is short, removes unreferenced files (sweep) and verifies a segment (scrub).
func (m *Manager) maintain(ctx context.Context) error {
	now := time.Now()
	var errs []error
	// Ensure repairs a segment by fetching its damaged blocks again.
	for _, d := range m.cfg.Archive.Stats().Damaged {
		errs = append(errs, m.cfg.Archive.Ensure(ctx, d))
	}
	interval := surveyInterval
	if usage := m.Stats().Usage; usage.Bytes*100 > usage.Quota*warnPercent {
		interval = surveyIntervalWhenFull
	}
	if now.Sub(m.maintenance.surveyed) < interval {
		return errors.Join(errs...)
	}
	s, err := m.takeSurvey(now)
	if err != nil {
		return errors.Join(append(errs, err)...)
	}
	m.maintenance.surveyed = now
	if m.cfg.Jobs.IsLeader() {
		errs = append(errs, m.expire(ctx, s))
	}
	// Add the usage of each child site to the survey, and let trimmed segments replace the ones they were made from.
	errs = append(errs, m.computeUsage(ctx, s), m.replaceTrimmed(ctx, s))
	s.usage.Shares = m.listChildUsage(s)
	errs = append(errs, m.freeSpace(ctx, s, m.cfg.Clock.Now()))
	for i := range s.usage.Shares {
		s.usage.Shares[i].Throttled = m.maintenance.throttled[s.usage.Shares[i].Site]
	}
	for _, d := range s.obsolete {
		if m.cfg.Archive.Has(d) {
			errs = append(errs, m.cfg.Archive.Remove(d))
		}
	}
	m.mu.Lock()
	s.usage.Alarm = s.usage.alarmText()
	m.stats.Usage = s.usage
	m.mu.Unlock()
	return errors.Join(append(errs, m.sweep(ctx, now), m.scrub(ctx, s, now))...)
}

// sweep removes unreferenced files once a day.
func (m *Manager) sweep(ctx context.Context, now time.Time) error {
	if now.Sub(m.maintenance.swept) < sweepInterval {
		return nil
	}
	if err := m.cfg.ReadBarrier(ctx); err != nil {
		return nil // this node's state may lag behind the leader's, and lack references; try again later
	}
	s, err := m.takeSurvey(now)
	if err != nil {
		return err
	}
	referenced := map[archive.Digest]bool{}
	for _, runs := range s.runs {
		for _, r := range runs {
			referenced[r.Segment], referenced[r.Next.Segment] = true, true
		}
	}
	m.maintenance.swept = now
	n, err := m.cfg.Archive.Sweep(m.cfg.Clock.Now().Add(-minSweepAge), func(d archive.Digest) bool {
		return referenced[d]
	})
	if n > 0 {
		m.cfg.Logger.Info("history: unreferenced files were removed", "count", n)
	}
	return err
}

// scrub verifies one whole segment, at a rate that covers every segment once a month.
func (m *Manager) scrub(ctx context.Context, s *survey, now time.Time) error {
	// Go through the segments in digest order: take the one after lastScrubbed, or wrap around to the lowest.
	var next, lowest *archive.Digest
	less := func(a, b archive.Digest) bool { return string(a[:]) < string(b[:]) }
	for _, runs := range s.runs {
		for _, r := range runs {
			d := archive.Digest(r.Segment)
			if lowest == nil || less(d, *lowest) {
				lowest = &d
			}
			if less(m.maintenance.lastScrubbed, d) && (next == nil || less(d, *next)) {
				next = &d
			}
		}
	}
	if next == nil {
		next = lowest
	}
	// Do nothing if there is no segment, the next scrub is not due yet, or this node lacks the file.
	if next == nil || now.Sub(m.maintenance.scrubbed) < scrubPeriod/time.Duration(s.usage.Segments) ||
		!m.cfg.Archive.Has(*next) {
		return nil
	}
	m.maintenance.lastScrubbed = *next
	m.maintenance.scrubbed = now
	// If the check fails, repair the segment.
	if err := m.cfg.Archive.Check(ctx, *next, scrubBlockDelay); err != nil {
		return errors.Join(err, m.cfg.Archive.Ensure(ctx, *next))
	}
	return nil
}
