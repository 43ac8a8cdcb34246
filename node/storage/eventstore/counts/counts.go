// Package counts detects lost events by comparing how many events a storage holds with how many it has acknowledged. A
// storage is the data directory of one instance of the event store's database engine.
//
// Events reach the store from the node's journal, which gives each event a sequence number. The journal records only
// the total number of events that the store has acknowledged. That total cannot be compared with the store's contents,
// because the store deletes whole days as they expire.
//
// The newly stored events, which form a range of sequence numbers, are therefore counted soon after they were stored.
// Their number is compared with the growth of the journal's total, and the count for each day is recorded. From then on
// a day must hold at least that many events until it expires. A higher count is not an error, because a restore adds
// events.
package counts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"fengsui/federation/durable"
)

const (
	day        = 24 * time.Hour
	dayLayout  = "20060102"
	hourLayout = "2006010215"
	recordFile = "counts/days.json"     // written by the node
	acceptFile = "counts/accepted.json" // written when an operator accepts the losses, with `store verify --mend`
)

// Counter counts a node's events with sequence numbers in [first, next), by day.
type Counter interface {
	Count(ctx context.Context, node string, first, next uint64) (map[string]uint64, error)
}

// Mark is a checkpoint in the journal, taken at time At. Next is a sequence number. Stored is the total number of
// events before Next that the store has acknowledged.
type Mark struct {
	Next   uint64    `json:"next"`
	Stored uint64    `json:"stored"`
	At     time.Time `json:"at"`
}

// Day holds the expected number of events of a day, and the number found at the last count.
type Day struct {
	Acknowledged uint64 `json:"acknowledged"`
	Found        uint64 `json:"found"`
}

// Record holds the counts of one storage. Mark is the checkpoint up to which events have been counted, and Recounted is
// the time of the last Recount.
type Record struct {
	Node      string         `json:"node"`
	Retention time.Duration  `json:"retention"`
	Mark      Mark           `json:"mark"`
	Recounted time.Time      `json:"recounted"`
	Days      map[string]Day `json:"days"` // by UTC day (20060102); nil before the first count

	// Hourly means that the keys of Days, and of the Counter's results, are hours (2006010215).
	Hourly bool `json:"hourly,omitempty"`
	// ExpiredBefore is the day before which the store has deliberately deleted events, regardless of this machine's
	// clock.
	ExpiredBefore string `json:"expired_before,omitempty"`
	// LostEarlier counts the events that were missing from days which have since expired.
	LostEarlier uint64 `json:"lost_earlier,omitempty"`
	// UncountedSince has the keys of Days to which events were attributed that were lost before their first count. The
	// value is the time of the count before.
	UncountedSince map[string]time.Time `json:"uncounted_since,omitempty"`
}

// Loss is a period that lacks events.
type Loss struct {
	From, Until time.Time
	Events      uint64
}

// ListLosses returns the periods that lack events and have not expired, whether or not the loss was accepted.
func (r *Record) ListLosses(now time.Time) (losses []Loss) {
	layout, length := dayLayout, day
	if r.Hourly {
		layout, length = hourLayout, time.Hour
	}
	for key, d := range r.Days {
		if d.Found >= d.Acknowledged || r.Expired(key, now) {
			continue
		}
		start, _ := time.Parse(layout, key) // a damaged key gives a period without a beginning
		loss := Loss{From: start, Until: start.Add(length), Events: d.Acknowledged - d.Found}
		// An event is counted only once the store has held it for a while.
		if since, ok := r.UncountedSince[key]; ok && since.Add(-time.Minute).Before(start) {
			loss.From = since.Add(-time.Minute)
		}
		losses = append(losses, loss)
	}
	return losses
}

// Lost returns how many acknowledged events have gone missing since the record began, whether or not the loss was
// accepted.
func (r *Record) Lost() uint64 {
	lost := r.LostEarlier
	for _, d := range r.Days {
		lost += d.Acknowledged - d.Found
	}
	return lost
}

// Gap is a day that lacks events. Events that were lost before their first count are attributed to the day of that
// count.
type Gap struct {
	Day string `json:"day"`
	// Acknowledged leaves out losses that an operator has accepted.
	Acknowledged uint64 `json:"acknowledged"`
	Found        uint64 `json:"found"`
}

// Load reads the record of the storage in dir. Without one it returns an empty record.
func Load(dir string) (Record, error) {
	var r Record
	if err := readJSON(filepath.Join(dir, recordFile), &r); err != nil {
		return Record{}, err
	}
	return r, nil
}

// Save writes the record.
func (r *Record) Save(dir string) error { return writeJSON(filepath.Join(dir, recordFile), r) }

// Advance counts the events stored between r.Mark and the newer checkpoint to, which then becomes r.Mark. It also drops
// the expired days. On error the record is unchanged.
func (r *Record) Advance(ctx context.Context, c Counter, to Mark) error {
	from, days := r.Mark, maps.Clone(r.Days)
	if to.Next < from.Next { // a new journal has restarted the numbering, so start over
		from, days = to, nil
	}
	// A new journal has restarted only its total. The days still hold, and so do their losses.
	from.Stored = min(from.Stored, to.Stored)
	// This is the first count. Events from before the record began, such as those of an earlier release, are taken as
	// the baseline.
	if days == nil {
		days = map[string]Day{}
		if _, err := r.addCounts(ctx, c, days, 0, from.Next); err != nil {
			return err
		}
	}
	found, err := r.addCounts(ctx, c, days, from.Next, to.Next)
	if err != nil {
		return err
	}
	uncountedSince := map[string]time.Time{}
	for dayKey, since := range r.UncountedSince {
		if _, isKept := days[dayKey]; isKept {
			uncountedSince[dayKey] = since
		}
	}
	// An event with an old timestamp may expire one day after it was stored. If the range spans a day or more, missing
	// events may therefore simply have expired, and are not counted as lost.
	if want := to.Stored - from.Stored; found < want && to.At.Sub(from.At) < day {
		current := to.At.UTC().Format(dayLayout)
		if r.Hourly {
			current = to.At.UTC().Format(hourLayout)
		}
		// The days of the missing events are unknown, so they are attributed to the current one.
		d := days[current]
		d.Acknowledged += want - found
		days[current] = d
		if _, isKnown := uncountedSince[current]; !isKnown {
			uncountedSince[current] = from.At
		}
	}
	r.Mark = to
	r.Days = days
	r.UncountedSince = uncountedSince
	for dayKey, d := range r.Days {
		if r.Expired(dayKey, to.At) {
			r.LostEarlier += d.Acknowledged - d.Found
			delete(r.Days, dayKey)
		}
	}
	return nil
}

// addCounts counts the events with sequence numbers in [first, next), adds them to days as both acknowledged and found,
// and returns their total.
func (r *Record) addCounts(
	ctx context.Context, c Counter, days map[string]Day, first, next uint64,
) (sum uint64, err error) {
	found, err := c.Count(ctx, r.Node, first, next)
	if err != nil {
		return 0, fmt.Errorf("count new events: %w", err)
	}
	for dayKey, n := range found {
		days[dayKey] = Day{Acknowledged: days[dayKey].Acknowledged + n, Found: days[dayKey].Found + n}
		sum += n
	}
	return sum, nil
}

// Expired reports whether the engine has deleted the day with the given key in Days, or may do so within the next hour.
// The keys sort chronologically as strings.
func (r *Record) Expired(dayKey string, now time.Time) bool {
	oldestRetainedDay := now.Add(time.Hour - r.Retention).UTC().Format(dayLayout)
	return dayKey < r.ExpiredBefore || dayKey < oldestRetainedDay
}

// Recount counts all days again, up to the mark.
func (r *Record) Recount(ctx context.Context, c Counter, now time.Time) error {
	if r.Days == nil {
		return nil
	}
	found, err := c.Count(ctx, r.Node, 0, r.Mark.Next)
	if err != nil {
		return fmt.Errorf("count stored events: %w", err)
	}
	for dayKey, d := range r.Days {
		if !r.Expired(dayKey, now) {
			r.Days[dayKey] = Day{Acknowledged: d.Acknowledged, Found: found[dayKey]}
		}
	}
	for dayKey, n := range found {
		// A day with more events than expected, as after a restore, must keep the higher count from now on.
		if n > r.Days[dayKey].Acknowledged {
			r.Days[dayKey] = Day{Acknowledged: n, Found: n}
		}
	}
	r.Recounted = now
	return nil
}

// Gaps lists the days that lack events, oldest first, without losses that were accepted.
func (r *Record) Gaps(dir string, now time.Time) ([]Gap, error) {
	// accepted holds the number of accepted losses by day.
	var accepted map[string]uint64
	err := readJSON(filepath.Join(dir, acceptFile), &accepted)
	var gaps []Gap
	for _, dayKey := range slices.Sorted(maps.Keys(r.Days)) {
		if d := r.Days[dayKey]; d.Found+accepted[dayKey] < d.Acknowledged && !r.Expired(dayKey, now) {
			gaps = append(gaps, Gap{Day: dayKey, Acknowledged: d.Acknowledged - accepted[dayKey], Found: d.Found})
		}
	}
	return gaps, err
}

// Accept marks the currently missing events as accepted losses. Any further loss is reported again.
func (r *Record) Accept(dir string) error {
	accepted := map[string]uint64{}
	for dayKey, d := range r.Days {
		if d.Found < d.Acknowledged {
			accepted[dayKey] = d.Acknowledged - d.Found
		}
	}
	return writeJSON(filepath.Join(dir, acceptFile), accepted)
}

func readJSON(path string, into any) error {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = json.Unmarshal(text, into)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	return nil
}

func writeJSON(path string, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return durable.WriteFile(path, text, 0o600)
}
