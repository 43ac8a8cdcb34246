package search

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/jsontext"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/node/infra/privacy"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
)

// Types of rows that are not alerts.
const (
	TypeEvent = "event" // a flat JSON object of texts
	TypeGroup = "group" // the same, of what a query computed
)

// events asks the event store.
func (s *Site) events(ctx context.Context, c event.Class, q *wire.Query, found func(*wire.Row) bool, only ...string) (n uint64, sums *wire.Figures, err error) {
	if s.Store == nil {
		return 0, nil, wire.Refuse(wire.CodeUnavailable, "it keeps no events")
	}
	ways := s.leaving(q)
	x := Expand(q.GetStore(), q.GetExpr())
	if x.Err != nil {
		return 0, nil, x.Err
	}
	now, sealed := time.Now(), s.sealed(q, ways)
	parsed, err := logsql.Parse(x.Text, now, sealed)
	if err == nil {
		err = s.mayAsk(q, parsed, ways)
	}
	if err != nil {
		return 0, nil, err
	}
	question := victorialogs.Query{Query: parsed.Text, Start: moment(q.GetSince()), End: moment(q.GetUntil()), Only: only}
	if fast, ok := logsql.Indexed(x.Text, now, sealed); ok {
		question.Query, question.Indexed = fast, true
	}
	if ways == nil { // from outside the fields are needed, to know what to cover in the others
		question.Hidden = columns(q.GetHidden())
	}
	a := asked{s, ctx, c, q, question, found, ways}
	if parsed.Piped {
		return a.piped()
	}
	rows, err := a.newest()
	if err != nil {
		return 0, nil, err
	}
	for _, r := range rows {
		if !found(r) {
			break
		}
	}
	switch f := q.GetFigure(); {
	case f.GetStep() > 0:
		return a.histogram(f)
	case f != nil:
		if sums, err = a.top(f); err != nil {
			return 0, nil, err
		}
	case len(rows) < int(q.GetLimit()) && q.GetAfter() == nil:
		return uint64(len(rows)), nil, nil
	}
	n, err = s.Store.Count(ctx, c, a.question)
	return n, sums, err
}

// asked is a question on its way.
type asked struct {
	site     *Site
	ctx      context.Context
	class    event.Class
	q        *wire.Query
	question victorialogs.Query
	found    func(*wire.Row) bool
	ways     *privacy.Transforms // what rows read for somebody outside; nil: as they are
}

// piped is a query that computes something itself. What it gives cannot be merged, so it is for one site.
func (a *asked) piped() (n uint64, _ *wire.Figures, err error) {
	if a.ways != nil || a.q.GetSubtree() || a.q.GetFigure() != nil || a.q.GetAfter() != nil {
		return 0, nil, wire.Refuse(wire.CodeQuery, "what stands behind \"|\" is computed by one site alone: ask site by site, or for a count, top or histogram")
	}
	if a.q.GetLimit() == 0 {
		n, err = a.site.Store.Count(a.ctx, a.class, a.question)
		return n, nil, err
	}
	a.question.Limit = int(a.q.GetLimit()) // else a query such as "* | fields x" would read out the whole store
	wanted := true
	err = a.site.Store.Query(a.ctx, a.class, a.question, func(r victorialogs.Row) error {
		id := rowID("", ^n) // keeps the order they came in
		if n++; wanted {
			wanted = a.found(&wire.Row{Origin: a.site.Records.Site().String(), Id: id, Type: TypeGroup, Payload: payload(r)})
		}
		return nil
	})
	return n, nil, err
}

// withoutStream leaves out what we do not show. The engine learns the names of a new stream a moment after its rows, and leaves out rows whose stream it is
// to name and cannot.
const withoutStream = "\n| delete _stream"

// newest returns the page that is asked for. The engine cuts where it likes among rows of one moment, so those of the last one are asked for again,
// in order.
func (a *asked) newest() ([]*wire.Row, error) {
	left := int(a.q.GetLimit())
	if left == 0 {
		return nil, nil
	}
	var rows []*wire.Row
	question := a.question
	question.Query += withoutStream
	if after := a.q.GetAfter(); after != nil {
		same, err := a.moment(after.GetAt(), after, left)
		if err != nil {
			return nil, err
		}
		rows, left = same, left-len(same)
		if end := moment(after.GetAt()); question.End.IsZero() || end.Before(question.End) {
			question.End = end
		}
	}
	if left == 0 {
		return rows, nil
	}
	question.Limit = left
	p := page{limit: left}
	err := a.site.Store.Newest(a.ctx, a.class, question, func(r victorialogs.Row) error {
		row, err := a.row(r)
		if err == nil {
			p.add(row)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if p.sort(); len(p.rows) < left {
		return append(rows, p.rows...), nil
	}
	oldest := p.rows[len(p.rows)-1].At
	for len(p.rows) > 0 && p.rows[len(p.rows)-1].At == oldest {
		p.rows = p.rows[:len(p.rows)-1]
	}
	same, err := a.moment(oldest, nil, left-len(p.rows))
	return append(append(rows, p.rows...), same...), err
}

// moment returns the first rows of one moment, behind one of them.
func (a *asked) moment(at int64, after *wire.Row, limit int) ([]*wire.Row, error) {
	question := a.question
	question.Start, question.End = time.Unix(0, at), time.Unix(0, at+1)
	if after != nil && after.GetOrigin() == a.site.Records.Site().String() { // numbers of other sites say nothing of ours
		var sequence uint64
		for _, b := range after.GetId()[:8] {
			sequence = sequence<<8 | uint64(b)
		}
		question.Only = append(slices.Clip(question.Only), "event.sequence:<="+strconv.FormatUint(^sequence, 10))
		limit++ // the row itself may be among them
	}
	question.Query += fmt.Sprintf("\n| sort by (event.sequence desc) | limit %d", limit) + withoutStream
	p := page{after: after, limit: limit}
	err := a.site.Store.Query(a.ctx, a.class, question, func(r victorialogs.Row) error {
		row, err := a.row(r)
		if err == nil && p.wants(row) {
			p.add(row)
		}
		return err
	})
	p.sort()
	return p.rows, err
}

func (a *asked) row(r victorialogs.Row) (*wire.Row, error) {
	at, err := time.Parse(time.RFC3339Nano, r.Get("_time"))
	if err != nil {
		return nil, fmt.Errorf("read the time of an event: %w", err)
	}
	sequence, _ := strconv.ParseUint(r.Get("event.sequence"), 10, 64) // a foreign row may have none
	id := rowID(r.Get(event.Node.String()), sequence)
	return &wire.Row{Origin: a.site.Records.Site().String(), Id: id, Type: TypeEvent, At: at.UnixNano(), Payload: payload(a.outward(r))}, nil
}

// payload writes a row as a flat JSON object with our names. Where that is more than a link carries, the longest texts are cut.
func payload(r victorialogs.Row) []byte {
	b := []byte{'{'}
	for most := wire.RecordPayloadBytesMax; ; most /= 2 {
		if b = members(b[:1], r, most); len(b) < wire.RecordPayloadBytesMax {
			return append(b, '}')
		}
	}
}

// members appends the fields of a row, no more than most of them and of each no more than most bytes.
func members(b []byte, r victorialogs.Row, most int) []byte {
	for _, v := range r[:min(len(r), most)] {
		name := v.Name
		switch {
		case name == "_time":
			name = "@timestamp"
		case name == "_msg":
			if name = "message"; v.Text == "-" { // the engine's word for none
				continue
			}
		case strings.HasPrefix(name, "_stream"):
			continue
		}
		if len(b) > 1 {
			b = append(b, ',')
		}
		if len(v.Text) > most {
			v.Text = strings.ToValidUTF8(v.Text[:most], "") + "…"
		}
		b = jsontext.Text(append(jsontext.Text(b, name), ':'), v.Text)
	}
	return b
}

func (a *asked) histogram(f *wire.Figure) (n uint64, _ *wire.Figures, err error) {
	list, err := a.site.Store.Histogram(a.ctx, a.class, a.question, time.Duration(f.GetStep()), time.Duration(f.GetOffset()))
	sums := &wire.Figures{}
	for _, b := range list {
		n += b.Count
		sums.Steps = append(sums.Steps, &wire.Step{At: b.At.UnixNano(), Count: b.Count})
	}
	return n, newestSteps(sums), err
}

func (a *asked) top(f *wire.Figure) (*wire.Figures, error) {
	field, question := logsql.Column(f.GetField()), a.question
	if only := f.GetOnly(); len(only) > 0 {
		quoted := make([]string, len(only))
		for i, v := range only {
			quoted[i] = strconv.Quote(v)
		}
		question.Only = append(slices.Clip(question.Only), strconv.Quote(field)+":in("+strings.Join(quoted, ",")+")")
	}
	list, rest, err := a.site.Store.Top(a.ctx, a.class, question, field, query.ValueLimit(f))
	if err != nil {
		return nil, err
	}
	counts := make(map[string]uint64, len(list))
	for _, m := range list {
		counts[m.Value] = m.Count
	}
	sums := query.AggregateCounts(f, counts)
	if len(f.GetOnly()) == 0 {
		sums.Rest = max(sums.Rest, rest)
	}
	return sums, nil
}
