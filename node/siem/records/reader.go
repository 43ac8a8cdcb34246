package records

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/journal"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/storage/archiver"
	"fengsui/node/storage/eventstore/logsql"
)

// Config configures a Reader. Signer, Archive and Logger may be nil.
type Config struct {
	Site    identity.Site
	Ledger  *ledger.Handle // the replicated table that holds the journals, the site's logs of records
	Codec   *journal.Codec
	Sealer  journal.Sealer
	Signer  journal.Signer   // signs exports; nil: exports are not possible
	Trust   journal.Verifier // exports omit signatures made under another root certificate; nil: omit none
	Archive Archive          // holds the records that have moved out of the Raft state
	Logger  *slog.Logger
	// IsLinkOneWay means that the records which have left for the parent were only written.
	IsLinkOneWay bool
}

// Archive reads the records that have moved out of the Raft state. archiver.Manager implements it.
type Archive interface {
	journal.Archive
	Select(ctx context.Context, run *journal.Run, position uint64, backward bool, s *archiver.Selection) ([]*journal.Entry, error)
}

// Reader reads a site's alert records.
type Reader struct {
	cfg        Config
	unreadable atomic.Uint64
	decoded    atomic.Uint64
}

// CountDecoded returns how many alerts have been decoded, for the feed and for queries.
func (r *Reader) CountDecoded() uint64 { return r.decoded.Load() }

// UnreadableCount returns the number of records that were left out of answers because their files are damaged.
func (r *Reader) UnreadableCount() uint64 { return r.unreadable.Load() }

// Site returns the site whose ledger the Reader reads.
func (r *Reader) Site() identity.Site { return r.cfg.Site }

// New returns a Reader.
func New(cfg Config) (*Reader, error) {
	if cfg.Site == "" || cfg.Ledger == nil || cfg.Codec == nil || cfg.Sealer == nil {
		return nil, errors.New("records: site, ledger, codec and sealer are required")
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	return &Reader{cfg: cfg}, nil
}

// matcher selects records by a filter. It is not safe for concurrent use.
type matcher struct {
	filter       *logsql.Filter
	event        *event.Event
	row          *logsql.Row
	since, until time.Time
	origin       identity.Site // "": all
	id           journal.ID    // zero: any
}

func newMatcher(expr string, since, until time.Time, origin string) (matcher, error) {
	m, err := parseMatcher(expr)
	if err != nil {
		return matcher{}, api.Problemf(api.CodeBadRequest, "see: fengsui help query", "%v", err)
	}
	m.since = since
	m.until = until
	if origin != "" {
		m.origin, err = identity.ParseSite(origin)
		if err != nil {
			return m, api.Problemf(api.CodeBadRequest, "", "origin: %v", err)
		}
	}
	return m, nil
}

func parseMatcher(expr string) (matcher, error) {
	filter, err := logsql.ExpandFor(logsql.Alerts, expr).Compile(time.Now())
	if err != nil {
		return matcher{}, err
	}
	return matcherOf(filter), nil
}

// matcherOf returns a matcher for a LogsQL filter. If the filter asks for one record ID, the matcher notes that ID.
func matcherOf(f *logsql.Filter) matcher {
	m := matcher{filter: f, event: &event.Event{}, row: &logsql.Row{}}
	if id, err := journal.ParseID(f.ID()); err == nil {
		m.id = id // lets batches without that record be skipped
	}
	return m
}

// matchesAll reports whether the expression matches every alert, so that payloads need not be read.
func (m matcher) matchesAll() bool {
	return m.filter == nil || m.filter.MatchesAll()
}

// fillRow sets the matcher's row from an alert.
func (m matcher) fillRow(a *alertcodec.Decoded, e *journal.Entry) {
	a.FillEvent(m.event, e.Origin.String(), e.Class)
	m.row.Set(m.event, e.Origin.String()+"/"+a.Node())
	m.row.Ledger = logsql.LedgerValues{Priority: a.Priority(), GID: a.GID(), Detected: a.Detected}
}

// mayMatchBatch reports whether a batch fits the origin, the ID and the time range, so that a record of it can match.
func (m matcher) mayMatchBatch(e *journal.Entry) bool {
	switch {
	case m.origin != "" && m.origin != e.Origin:
		return false
	case m.id != (journal.ID{}) && !e.Holds(m.id):
		return false
	case !m.since.IsZero() && e.To < m.since.UnixNano():
		return false
	case !m.until.IsZero() && e.From >= m.until.UnixNano():
		return false
	}
	return true
}

// selection is like mayMatchBatch, but rules out whole blocks of the archive.
func (m matcher) selection() archiver.Selection {
	s := archiver.Selection{Since: m.since, Until: m.until, ID: m.id}
	if m.origin != "" {
		s.Origin = func(origin identity.Site) bool { return origin == m.origin }
	}
	return s
}

// inTimeRange reports whether the record's event time is within the range.
func (m matcher) inTimeRange(r *journal.Record) bool {
	return (m.since.IsZero() || r.At >= m.since.UnixNano()) && (m.until.IsZero() || r.At < m.until.UnixNano())
}

// decodeMatching returns the alert in a record, or nil if the record does not match. Records of unknown types are
// skipped, because a newer site may send them.
func (r *Reader) decodeMatching(m matcher, e *journal.Entry, rec *journal.Record) *alertcodec.Decoded {
	if !m.inTimeRange(rec) || rec.Type != alertcodec.TypeAlert {
		return nil
	}
	a := &alertcodec.Decoded{}
	if !r.decodeRecord(a, e, rec, rec.Payload()) {
		return nil
	}
	if !m.matchesAll() {
		m.fillRow(a, e)
		if !m.filter.Match(m.row) {
			return nil
		}
	}
	return a
}

// decodeRecord reports false for a bad payload. A child's are accepted as opaque bytes, and one must not hide the rest.
func (r *Reader) decodeRecord(a *alertcodec.Decoded, e *journal.Entry, rec *journal.Record, payload []byte) bool {
	r.decoded.Add(1)
	err := alertcodec.Decode(a, rec.ID, payload)
	if err != nil {
		r.cfg.Logger.Warn("a record cannot be read", "lane", e.Lane.String(), "id", rec.ID.String(), "error", err)
	}
	return err == nil
}

// FillView sets out to the alert with a sequence number in a batch. It leaves Position empty. The metadata is shared
// with other alerts.
func FillView(out *api.Alert, a *alertcodec.Decoded, e *journal.Entry, seq uint64) {
	a.FillView(out, e.Origin.String())
	// The origin, the epoch and the class identify the record's stream. A new epoch begins when a stream starts over.
	out.Epoch, out.Class, out.Seq = e.Epoch, e.Class.Word(), seq
	// ReceivedTime is when this site accepted the batch, and IngestTime is when the origin site did.
	out.Received = e.ReceivedTime().UTC()
	if out.Detected.IsZero() {
		out.Detected = e.IngestTime().UTC()
	}
}

// apiAlert is like FillView, but the caller may change the result.
func apiAlert(a *alertcodec.Decoded, e *journal.Entry, seq uint64) (out api.Alert) {
	FillView(&out, a, e, seq)
	out.Metadata = maps.Clone(out.Metadata)
	for key, values := range out.Metadata {
		out.Metadata[key] = slices.Clone(values)
	}
	return out
}

// parseStartPosition returns the cursor at which a page or a tail begins. Alerts are kept in two journals, one for each
// class of urgency, and a cursor holds a position in each. Positions start at 1, and an empty after means the start of
// both journals.
func parseStartPosition(after string) (Position, error) {
	if after == "" {
		return Start(), nil
	}
	c, err := ParsePosition(after)
	if err != nil {
		return c, api.Problemf(api.CodeBadRequest, "use a position this site gave", "after: %v", err)
	}
	return c, nil
}

// Alerts returns one page of the alerts that match f. With f.Newest it reads backward from the newest alert, and the
// result has no positions to resume from. Otherwise it reads forward from f.After.
func (r *Reader) Alerts(ctx context.Context, f api.AlertFilter) (api.AlertPage, error) {
	page := api.AlertPage{Alerts: []api.Alert{}}
	m, err := newMatcher(f.Expr, f.Since, f.Until, f.Origin)
	if err != nil {
		return page, err
	}
	// A backward walk needs no start cursor.
	from := Position{}
	if !f.Newest {
		from, err = parseStartPosition(f.After)
		if err != nil {
			return page, err
		}
	}
	walker := r.walk(from, f.Newest).only(m.selection())
	reachedEnd, err := walker.each(ctx, m.mayMatchBatch, func(e *journal.Entry, seq uint64, rec *journal.Record) error {
		if a := r.decodeMatching(m, e, rec); a != nil {
			out := apiAlert(a, e, seq)
			if !f.Newest {
				out.Position = walker.position().String()
			}
			page.Alerts = append(page.Alerts, out)
		}
		if len(page.Alerts) >= f.Limit {
			return errStopWalk
		}
		return nil
	})
	page.Unreadable = walker.unreadable
	if err == nil && !reachedEnd && !f.Newest {
		page.Next = walker.position().String()
	}
	return page, err
}

// AlertIDs returns one page of alert IDs. Without an expression, no payload is decoded.
func (r *Reader) AlertIDs(ctx context.Context, f api.AlertFilter) (api.AlertIDPage, error) {
	page := api.AlertIDPage{IDs: []api.AlertID{}}
	m, err := newMatcher(f.Expr, f.Since, f.Until, f.Origin)
	if err != nil {
		return page, err
	}
	from, err := parseStartPosition(f.After)
	if err != nil {
		return page, err
	}
	walker := r.walk(from, false /* back */).only(m.selection())
	reachedEnd, err := walker.each(ctx, m.mayMatchBatch, func(e *journal.Entry, seq uint64, rec *journal.Record) error {
		matchesWithoutDecoding := m.matchesAll() && m.inTimeRange(rec)
		if matchesWithoutDecoding || r.decodeMatching(m, e, rec) != nil {
			page.IDs = append(page.IDs, api.AlertID{
				ID:     rec.ID.String(),
				Origin: e.Origin.String(),
				Epoch:  e.Epoch,
				Class:  e.Class.Word(),
				Seq:    seq,
			})
		}
		if len(page.IDs) >= f.Limit {
			return errStopWalk
		}
		return nil
	})
	page.Unreadable = walker.unreadable
	if err == nil && !reachedEnd {
		page.Next = walker.position().String()
	}
	return page, err
}

// tailBatchSize is the maximum number of alerts that a tail emits at once.
const tailBatchSize = 256

// Tail emits alerts as they are committed, from the requested position on, until ctx ends.
func (r *Reader) Tail(ctx context.Context, req api.TailRequest, emit func([]api.Alert) error) error {
	m, err := newMatcher(req.Expr, time.Time{}, time.Time{}, req.Origin)
	if err != nil {
		return err
	}
	var from Position
	switch req.After {
	case "":
		from, err = r.EndPosition()
	case api.TailStart:
		from = Start() // the start of both journals
	default:
		from, err = parseStartPosition(req.After)
	}
	if err != nil {
		return err
	}
	// An empty call tells the caller that the start position is fixed.
	if err := emit(nil); err != nil {
		return err
	}
	for ctx.Err() == nil {
		changed := r.cfg.Ledger.Watch()
		var out []api.Alert
		walker := r.walk(from, false /* back */).only(m.selection())
		reachedEnd, err := walker.each(ctx, m.mayMatchBatch,
			func(e *journal.Entry, seq uint64, rec *journal.Record) error {
				if a := r.decodeMatching(m, e, rec); a != nil {
					row := apiAlert(a, e, seq)
					row.Position = walker.position().String()
					out = append(out, row)
				}
				if len(out) == tailBatchSize {
					return errStopWalk
				}
				return nil
			})
		if err != nil {
			if ctx.Err() != nil {
				break
			}
			return err
		}
		from = walker.position()
		if len(out) > 0 {
			if err := emit(out); err != nil {
				return err
			}
		}
		if reachedEnd {
			select {
			case <-ctx.Done():
			case <-changed:
			}
		}
	}
	return nil
}

// searchRecordsMax limits how many records one search reads. Older records are left out, and the result is marked as
// incomplete.
const searchRecordsMax = 500_000

// ErrIncomplete means that a search ended before it had seen all records. The results so far are valid.
var ErrIncomplete = errors.New("not everything was searched")

// Query selects alerts by an expression and a range of event times.
type Query struct {
	Expr         string
	Since, Until time.Time // zero = not bounded
}

// Found is one match of a search. It is valid only until the callback returns.
type Found struct {
	ID      journal.ID
	At      int64 // Unix nanoseconds
	Type    string
	record  *journal.Record
	entry   *journal.Entry
	alert   *alertcodec.Decoded
	matcher matcher
}

// Payload returns the record's payload in its wire format.
func (f *Found) Payload() []byte { return f.record.Payload() }

// Fields returns all fields of the alert, under the names of the event store's engine.
func (f *Found) Fields() []logsql.NamedValue {
	return f.filledRow().Fields()
}

// Values is like Get for several fields.
func (f *Found) Values(names []string) []string {
	row := f.filledRow()
	values := make([]string, len(names))
	for i, name := range names {
		values[i] = strings.Clone(row.Get(name))
	}
	return values
}

// Get returns a field of the alert by its event field name, or "" if the alert has no such field.
func (f *Found) Get(name string) string {
	return strings.Clone(f.filledRow().Get(name))
}

// filledRow returns the alert as a row, which is reused for the next alert.
func (f *Found) filledRow() *logsql.Row {
	if f.matcher.matchesAll() { // otherwise the row was already filled for matching
		f.matcher.fillRow(f.alert, f.entry)
	}
	return f.matcher.row
}

// Search searches this site's own alerts in order of receipt, newest first, and calls found for each match. The error
// wraps ErrIncomplete if ctx ended or the record limit was reached first; matched then counts the matches so far.
func (r *Reader) Search(ctx context.Context, q Query, found func(*Found)) (matched uint64, err error) {
	return r.search(ctx, q, r.isOwnSite, func(e *journal.Entry) bool { return r.isOwnSite(e.Origin) }, found)
}

func (r *Reader) isOwnSite(origin identity.Site) bool { return origin == r.cfg.Site }

// search is like Search, but reads the batches for which wanted returns true. isOrigin must accept their origins.
func (r *Reader) search(
	ctx context.Context, q Query, isOrigin func(identity.Site) bool, wanted func(*journal.Entry) bool, found func(*Found),
) (matched uint64, err error) {
	m, err := parseMatcher(q.Expr)
	if err != nil {
		return 0, err
	}
	m.since = q.Since
	m.until = q.Until
	recordsRead := 0
	selection := m.selection()
	selection.Origin = isOrigin
	walker := r.walk(Position{}, true /* back */).only(selection)
	shouldRead := func(e *journal.Entry) bool { return wanted(e) && m.mayMatchBatch(e) }
	_, err = walker.each(ctx, shouldRead,
		func(e *journal.Entry, _ uint64, rec *journal.Record) error {
			recordsRead++
			// A slow filter may need longer for one batch than the search has.
			if recordsRead > searchRecordsMax || ctx.Err() != nil {
				return ErrIncomplete
			}
			if a := r.decodeMatching(m, e, rec); a != nil {
				matched++
				found(&Found{ID: rec.ID, At: rec.At, Type: rec.Type, record: rec, entry: e, alert: a, matcher: m})
			}
			return nil
		})
	switch {
	case err != nil && ctx.Err() != nil:
		err = ErrIncomplete
	case err == nil && walker.unreadable > 0:
		err = fmt.Errorf("%w: %d records lie in damaged files", ErrIncomplete, walker.unreadable)
	}
	return matched, err
}
