package search

import (
	"slices"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/wire"
	"fengsui/node/infra/privacy"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
)

// leaving returns what becomes of events that are asked for from outside; nil for this site's own questions.
func (s *Site) leaving(q *wire.Query) *privacy.Transforms {
	if s.Leaving == nil || q.GetAsker() == "" || q.GetAsker() == s.Records.Site().String() {
		return nil
	}
	return s.Leaving()
}

// sealed says as what the store has the values that are asked for; nil: as they are. Who may not read a value may not guess it either.
func (s *Site) sealed(q *wire.Query, ways *privacy.Transforms) logsql.Sealed {
	if s.Seals == nil {
		return nil
	}
	never := privacy.KindsOf(q.GetHidden())
	if ways != nil {
		never = append(never, ways.Hidden()...)
	}
	return privacy.SearchExpander{Seals: s.Seals, ForbiddenKinds: never}
}

// inSeals tells that a question about alerts is better put to the ledger: in the store, a part of a sealed value is not found.
func (s *Site) inSeals(q *wire.Query) bool {
	if s.Seals == nil {
		return false
	}
	parsed, err := logsql.Parse(Expand(q.GetStore(), q.GetExpr()).Text, time.Now(), nil)
	return err == nil && parsed.Parts
}

// mayAsk refuses questions from outside about fields that do not leave the site: a count tells as much as a row.
func (s *Site) mayAsk(q *wire.Query, parsed *logsql.Query, ways *privacy.Transforms) error {
	if ways == nil {
		return nil
	}
	refuse := func(name string) error {
		return wire.Refuse(wire.CodeForbidden, "%s does not leave this site: ask there", name)
	}
	lines := parsed.Anywhere
	for _, name := range parsed.Names {
		begin, all := strings.CutSuffix(name, "*")
		n, known := event.Lookup(name)
		if all && ways.DropsAny(begin) || known && ways.Drops(n) || slices.Contains(q.GetHidden(), name) {
			return refuse(name)
		}
		lines = lines || all || wholeLine(name)
	}
	if lines && ways.DropsPlain(s.Seals) {
		return wire.Refuse(wire.CodeForbidden, "lines of this site hold fields that do not leave it: name the field to look in, or ask there")
	}
	top := q.GetFigure().GetField()
	if n, known := event.Lookup(top); known && ways.Changes(n) || slices.Contains(q.GetHidden(), top) {
		return refuse(top)
	}
	if wholeLine(top) {
		return wire.Refuse(wire.CodeForbidden, "a list of whole lines cannot be masked: ask for rows, or ask there")
	}
	return nil
}

// wholeLine tells that a field repeats what the others say.
func wholeLine(name string) bool {
	return name == event.EventOriginal.String() || logsql.Column(name) == "_msg"
}

// columns are fields by the engine's names.
func columns(names []string) []string {
	var list []string
	for _, n := range names {
		list = append(list, logsql.Column(n))
	}
	return list
}

// row lets package privacy read what the engine gave.
type row victorialogs.Row

func (r row) Len() int          { return len(r) }
func (r row) Text(i int) string { return r[i].Text }

// Name is the field's own, not the engine's.
func (r row) Name(i int) string {
	if r[i].Name == "_msg" {
		return "message"
	}
	return r[i].Name
}

// outward is a row as it leaves the site: what was sealed is opened, and then covered as the site's rules say.
func (a *asked) outward(r victorialogs.Row) victorialogs.Row {
	if a.ways == nil {
		return r
	}
	if seals := a.site.Seals; seals != nil {
		if len(a.q.GetHidden()) > 0 {
			seals = seals.WithoutRaw()
		}
		for i := range r {
			r[i].Text = seals.OpenValue(r[i].Text)
		}
	}
	covered := privacy.NewMasker(a.ways).Row(row(r))
	out := r[:0:0]
	for i := range r {
		if text, ok := covered(i); ok && !slices.Contains(a.q.GetHidden(), r[i].Name) {
			out = append(out, victorialogs.Value{Name: r[i].Name, Text: text})
		}
	}
	return out
}
