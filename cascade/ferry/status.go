package ferry

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
)

// Outcome is what has become of a file in an inbox.
type Outcome string

// These are the outcomes.
const (
	Taken    Outcome = "taken"    // stored, and removed
	Repeated Outcome = "repeated" // taken in before, and removed
	Ignored  Outcome = "ignored"  // not for this site, and left where it is
	Refused  Outcome = "refused"  // moved to the subfolder "refused"
	Waiting  Outcome = "waiting"  // will be tried again
)

// Notice names a file that was not taken in.
type Notice struct {
	Time    time.Time
	File    string
	From    identity.Site // as the file claims; may be empty
	Outcome Outcome
	Reason  string
}

// Status describes the inboxes and links of a site.
type Status struct {
	Links   []LinkStatus
	Counts  map[Outcome]uint64
	Notices []Notice // the most recent of each outcome, and then the first files that wait
	Fault   string   // why an inbox cannot be read
}

// LinkStatus describes the link with one neighbour.
type LinkStatus struct {
	Site             identity.Site
	ToParent, OneWay bool
	Fault            string

	Received, Written     time.Time // when the last file was
	NewestReceived        time.Time // when the neighbour wrote the newest file that has come
	FilesIn, FilesOut     uint64
	LyingFiles            int // written files that are still in the outbox
	LyingBytes            int64
	Missing, WaitsToWrite map[string]Ranges // by feed

	// CompleteAsOf is a time, by the neighbour's clock, until which nothing is missing. If CanResendSince is set, the
	// neighbour's ResendSince with that time covers all that is.
	CompleteAsOf   time.Time
	CanResendSince bool
}

// Status returns the state that the running node has last stored.
func (f *Ferry) Status() (Status, error) {
	links, t, err := loadState(f.cfg.Store)
	if err != nil {
		return Status{}, err
	}
	s := Status{Counts: map[Outcome]uint64{}, Notices: slices.Concat(t.Notices, t.Waiting), Fault: t.Fault}
	maps.Copy(s.Counts, t.Counts)
	s.Counts[Waiting] = uint64(max(t.WaitingFiles, 0))
	for _, site := range slices.Sorted(maps.Keys(links)) {
		s.Links = append(s.Links, f.describeLink(links[site]))
	}
	return s, nil
}

func (f *Ferry) describeLink(l *link) LinkStatus {
	s := LinkStatus{
		Site:         l.Site,
		ToParent:     l.ToParent,
		OneWay:       !l.In.Listens,
		Fault:        l.Fault,
		Received:     l.In.Arrived,
		Written:      l.Out.Written,
		FilesIn:      l.In.Files,
		FilesOut:     l.Out.Files,
		LyingFiles:   l.Out.LyingFiles,
		LyingBytes:   l.Out.LyingBytes,
		Missing:      map[string]Ranges{},
		WaitsToWrite: map[string]Ranges{},
	}
	if l.ToParent {
		s.OneWay = f.cfg.Settings.FromParent == ""
	}
	if l.In.Written > 0 {
		s.NewestReceived = time.Unix(0, l.In.Written)
	}
	if l.In.Complete > 0 {
		s.CompleteAsOf = time.Unix(0, l.In.Complete)
	}
	s.CanResendSince = l.In.HasCheckpoints
	for name, received := range l.In.Feeds {
		if missing := received.missing(); len(missing) > 0 {
			s.Missing[name] = missing
		}
	}
	for name, sent := range l.Out.Feeds {
		if len(sent.Again) > 0 {
			s.WaitsToWrite[name] = sent.Again
		}
	}
	return s
}

// resendRequest waits in the store for the node that writes the files.
type resendRequest struct {
	To     identity.Site     `json:"to"`
	Ranges map[string]Ranges `json:"ranges"`
}

const resendRequestsMax = 64

// ErrCannotResend is wrapped by the errors of Resend that the request itself causes.
var ErrCannotResend = errors.New("it cannot be written again")

// Resend has ranges of feeds written again for a neighbour. Without ranges, it has everything written again that was
// ever written for it.
func (f *Ferry) Resend(to identity.Site, ranges map[string]Ranges) error {
	if len(ranges) == 0 {
		return f.ResendSince(to, time.Time{})
	}
	l, err := f.findWrittenLink(to)
	if err != nil {
		return err
	}
	for name, wanted := range ranges {
		sent := l.Out.Feeds[name]
		if sent == nil {
			return fmt.Errorf("%w: nothing named %q was written for %s", ErrCannotResend, name, to)
		}
		if wanted.upTo(sent.End).Count() != wanted.Count() {
			return fmt.Errorf("%w: %s was written only up to position %d", ErrCannotResend, name, sent.End)
		}
	}
	return f.requestResend(to, ranges)
}

// ResendSince has everything written again that was written for a neighbour after a time, and perhaps somewhat more. On
// a two-way link, which keeps no checkpoints, that is everything.
func (f *Ferry) ResendSince(to identity.Site, since time.Time) error {
	l, err := f.findWrittenLink(to)
	if err != nil {
		return err
	}
	ranges := map[string]Ranges{}
	for name, sent := range l.Out.Feeds {
		ranges[name] = sent.writtenSince(since)
	}
	return f.requestResend(to, ranges)
}

func (f *Ferry) findWrittenLink(to identity.Site) (*link, error) {
	links, _, err := loadState(f.cfg.Store)
	if err != nil {
		return nil, err
	}
	l := links[to]
	if l == nil || l.Out.Files == 0 {
		return nil, fmt.Errorf("%w: this site writes no files for %s", ErrCannotResend, to)
	}
	return l, nil
}

func (f *Ferry) requestResend(to identity.Site, ranges map[string]Ranges) error {
	waiting, err := f.cfg.Store.List(prefixResend)
	if err != nil {
		return err
	}
	if len(waiting) >= resendRequestsMax {
		return fmt.Errorf("%w: %d requests are waiting already", ErrCannotResend, len(waiting))
	}
	encoded, err := json.Marshal(resendRequest{To: to, Ranges: ranges})
	if err != nil {
		return err
	}
	return f.cfg.Store.Put(prefixResend+newID(), encoded)
}

// takeResendRequests queues the ranges that people have asked for.
func (r *runner) takeResendRequests() error {
	requests, errs := r.Store.List(prefixResend)
	for key, encoded := range requests {
		var request resendRequest
		errs = errors.Join(errs, json.Unmarshal(encoded, &request))
		if l := r.links[request.To]; l != nil {
			for name, f := range l.Out.Feeds {
				f.Again = f.Again.with(request.Ranges[name].upTo(f.End)...).widened()
			}
		}
		if err := r.save(); err != nil {
			return err
		}
		errs = errors.Join(errs, r.Store.Delete(key))
	}
	return errs
}
