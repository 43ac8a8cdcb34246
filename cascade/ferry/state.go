package ferry

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/ferry/feed"
	"fengsui/gmcrypto/identity"
)

// These are the keys of the Store. The values are JSON, so fields may only be added.
const (
	keyTally     = "tally"
	prefixLink   = "link/"
	prefixResend = "resend/"
)

const (
	seriesMax  = 32 // of a neighbour, whose file numbers are remembered
	noticesMax = 20 // of each outcome
)

// link is the state of the exchange with one neighbour.
type link struct {
	Site     identity.Site `json:"site"`
	ToParent bool          `json:"to_parent,omitempty"`
	Fault    string        `json:"fault,omitempty"`
	In       inbound       `json:"in"`
	Out      outbound      `json:"out"`
}

// inbound is what has come from a neighbour.
type inbound struct {
	Arrived time.Time `json:"arrived,omitzero"` // when its last file was taken in
	Files   uint64    `json:"files,omitempty"`

	// These come from the newest file.
	Written int64                    `json:"written,omitempty"`
	Series  string                   `json:"series,omitempty"`
	Number  uint64                   `json:"number,omitempty"`
	Listens bool                     `json:"listens,omitempty"`
	Key     []byte                   `json:"key,omitempty"` // the neighbour's site key
	Feeds   map[string]*receivedFeed `json:"feeds,omitempty"`
	Pauses  []feed.Period            `json:"pauses,omitempty"`

	Losses []loss `json:"losses,omitempty"`

	HasCheckpoints bool  `json:"has_checkpoints,omitempty"`
	Complete       int64 `json:"complete,omitempty"` // Written, when nothing was last missing

	Notes     map[string]int64 `json:"notes,omitempty"`     // when the applied version of each note was written
	Taken     []takenSeries    `json:"taken,omitempty"`     // the most recently begun last
	Forgotten int64            `json:"forgotten,omitempty"` // newest time of a series that has left Taken
}

// receivedFeed is a neighbour's newest announcement of a feed, with the positions that have been stored here.
type receivedFeed struct {
	announcement
	Have Ranges `json:"have,omitempty"`
}

func (f *receivedFeed) missing() Ranges { return between(f.Floor, f.End).without(f.Have...) }

// takenSeries lists the files of a series that have been taken in.
type takenSeries struct {
	ID      string `json:"id"`
	Numbers Ranges `json:"numbers"`
	Written int64  `json:"written"` // of its newest file
}

// outbound is what has been written for a neighbour.
type outbound struct {
	Written time.Time            `json:"written,omitzero"` // when the last file was
	Files   uint64               `json:"files,omitempty"`
	Feeds   map[string]*sentFeed `json:"feeds,omitempty"`
	Pauses  []feed.Period        `json:"pauses,omitempty"`
	// RepeatAt holds the time of the next repetition, for each of the repeatDelays.
	RepeatAt [repeats]time.Time `json:"repeat_at"`

	LyingFiles int   `json:"lying_files,omitempty"` // files that are still in the outbox
	LyingBytes int64 `json:"lying_bytes,omitempty"`

	series      string
	number      uint64
	ackDue      bool
	notes       map[string][32]byte // digest of each note as it was last sent
	notesReadAt time.Time
	allNotesAt  time.Time
	idleFile    string          // path of the last file, if it had no parts
	idleNotes   map[string]bool // the notes in that file
}

// sentFeed is the progress of one feed.
type sentFeed struct {
	announcement
	Acked     Ranges `json:"acked,omitempty"`
	Again     Ranges `json:"again,omitempty"` // waits to be written again
	Confirmed uint64 `json:"confirmed,omitempty"`
	// A repetition covers the positions after Repeated, up to Marked. Marked is End at the previous repetition.
	Repeated [repeats]uint64 `json:"repeated"`
	Marked   [repeats]uint64 `json:"marked"`

	Checkpoints []checkpoint `json:"checkpoints,omitempty"` // oldest first; only on a one-way link

	available uint64 // the source's newest position
	scanned   uint64 // the positions after End, up to this one, hold nothing for the neighbour
	holes     Ranges // what the last acknowledgement lacked
	holesAt   time.Time
	holeDelay time.Duration
}

// beginSeries starts to number the files anew.
func (l *link) beginSeries() {
	l.Out.recordPause()
	l.Out.series = newID()
	l.Out.number = 0
	l.Out.notes = map[string][32]byte{}
	for _, f := range l.Out.Feeds {
		f.Base = f.End
	}
}

// cutBack forgets the positions beyond last, which the source no longer has.
func (f *sentFeed) cutBack(last uint64) {
	f.Floor = min(f.Floor, last)
	f.End = last
	f.scanned = last
	f.Confirmed = min(f.Confirmed, last)
	f.Acked = f.Acked.upTo(last)
	f.Again = f.Again.upTo(last)
	f.Checkpoints = slices.DeleteFunc(f.Checkpoints, func(c checkpoint) bool { return c.End > last })
	for i := range repeats {
		f.Repeated[i] = min(f.Repeated[i], last)
		f.Marked[i] = min(f.Marked[i], last)
	}
}

func (in *inbound) findSeries(id string) int {
	return slices.IndexFunc(in.Taken, func(s takenSeries) bool { return s.ID == id })
}

// hasTaken reports whether a file was taken in before, or is too old to tell.
func (in *inbound) hasTaken(m *manifest, written int64) bool {
	if i := in.findSeries(m.Series); i >= 0 {
		return in.Taken[i].Numbers.contains(m.Number)
	}
	return written <= in.Forgotten
}

func (in *inbound) markTaken(m *manifest, written int64) {
	i := in.findSeries(m.Series)
	if i < 0 {
		i = len(in.Taken)
		in.Taken = append(in.Taken, takenSeries{ID: m.Series})
	}
	s := &in.Taken[i]
	s.Written = max(s.Written, written)
	s.Numbers = s.Numbers.with(Range{First: m.Number, Last: m.Number})
	// A file whose number is forgotten is applied again if it returns, which changes nothing.
	s.Numbers = s.Numbers[max(len(s.Numbers)-rangesMax, 0):]
	if len(in.Taken) > seriesMax {
		in.Forgotten = max(in.Forgotten, in.Taken[0].Written)
		in.Taken = in.Taken[1:]
	}
	in.Files++
	in.Arrived = time.Now()
}

// adoptAnnouncements replaces the account of the neighbour's feeds with that of its newest file.
func (in *inbound) adoptAnnouncements(m *manifest) {
	feeds := make(map[string]*receivedFeed, len(m.Feeds))
	for name, announced := range m.Feeds {
		f := &receivedFeed{announcement: announced}
		if old := in.Feeds[name]; old != nil && old.Log == announced.Log {
			f.Have = old.Have
		}
		if m.Series != in.Series {
			f.Have = f.Have.upTo(announced.Base)
		}
		feeds[name] = f
	}
	in.Feeds = feeds
	in.Series = m.Series
	in.Number = m.Number
	in.Listens = m.Listens
	in.HasCheckpoints = m.HasCheckpoints
}

// markStored counts a part of a file as received.
func (in *inbound) markStored(m *manifest, p part) {
	f := in.Feeds[p.Feed]
	if f == nil || f.Log != m.Feeds[p.Feed].Log {
		return
	}
	stored := Ranges{p.Range}
	if m.Series != in.Series {
		stored = stored.upTo(f.Base)
	}
	f.Have = f.Have.with(stored...).lowest()
}

// tally counts the files of all inboxes by their outcome.
type tally struct {
	Counts  map[Outcome]uint64 `json:"counts,omitempty"`
	Notices []Notice           `json:"notices,omitempty"` // the newest last
	Waiting []Notice           `json:"waiting,omitempty"`
	// WaitingFiles counts all files that wait, of which Waiting names only the first.
	WaitingFiles int    `json:"waiting_files,omitempty"`
	Fault        string `json:"fault,omitempty"`
}

// add counts a file. Each outcome has its own share of the notices, so that stray files cannot hide a refused one.
func (t *tally) add(n Notice) {
	if t.Counts == nil {
		t.Counts = map[Outcome]uint64{}
	}
	t.Counts[n.Outcome]++
	if n.Outcome == Taken {
		return
	}
	t.Notices = append(t.Notices, n)
	if t.Counts[n.Outcome] > noticesMax {
		oldest := slices.IndexFunc(t.Notices, func(old Notice) bool { return old.Outcome == n.Outcome })
		t.Notices = slices.Delete(t.Notices, oldest, oldest+1)
	}
}

func loadState(store Store) (map[identity.Site]*link, tally, error) {
	links := map[identity.Site]*link{}
	var t tally
	values, err := store.List("")
	if err != nil {
		return nil, t, err
	}
	for key, value := range values {
		switch {
		case key == keyTally:
			err = json.Unmarshal(value, &t)
		case strings.HasPrefix(key, prefixLink):
			l := &link{}
			err = json.Unmarshal(value, l)
			links[identity.Site(strings.TrimPrefix(key, prefixLink))] = l
		}
		if err != nil {
			return nil, t, fmt.Errorf("read %s: %w", key, err)
		}
	}
	return links, t, nil
}

// save stores what has changed, and removes the links that have ended.
func (r *runner) save() error {
	values := map[string]any{keyTally: r.tally}
	for site, l := range r.links {
		values[prefixLink+site.String()] = l
	}
	var errs []error
	for key, value := range values {
		encoded, err := json.Marshal(value)
		if err == nil && !bytes.Equal(encoded, r.saved[key]) {
			err = r.Store.Put(key, encoded)
		}
		if err == nil {
			r.saved[key] = encoded
		}
		errs = append(errs, err)
	}
	for key := range r.saved {
		if values[key] == nil {
			errs = append(errs, r.Store.Delete(key))
			delete(r.saved, key)
		}
	}
	return errors.Join(errs...)
}
