package query

import (
	"errors"

	"fengsui/cascade/wire"
)

// These are the reasons given for sites whose answer cannot be used.
const (
	foreignText  = "a third-party platform cannot answer this kind of query"
	badStateText = "its statistics cannot be read"
)

// canPlatformAnswer reports whether a third-party platform can answer q. It is not told of statistics, rare values or a
// search of all stores, and would answer another question than was asked.
func canPlatformAnswer(q *wire.Query) bool {
	return !q.GetGrouped() && !q.GetFigure().GetRare() && q.GetStore() != StoreAll
}

// asRefused returns a result without the rows and aggregates of p, which lists the sites that searched as refused. The
// same goes for those that did not understand the query. Other failures keep their reasons. The caller holds p.mu.
func (p *partialResult) asRefused(q *wire.Query, code wire.Code, text string) *partialResult {
	refused := newPartialResult(q).end(wire.Refused, code, text)
	for _, s := range p.sites {
		if hasSearched(s) || s.GetCode() == wire.CodeQuery {
			s = &wire.SiteAnswer{Site: s.GetSite(), Completeness: wire.Refused, Code: code, Text: text}
		}
		refused.sites = append(refused.sites, s)
	}
	return refused
}

// newAccumulator returns the Accumulator for q, or nil if q is not grouped.
func (h *Hub) newAccumulator(q *wire.Query) (Accumulator, error) {
	switch {
	case !q.GetGrouped():
		return nil, nil
	case q.GetFigure() != nil:
		return nil, wire.Refuse(wire.CodeMalformed, "a grouped query cannot also ask for a top list or a histogram")
	case h.cfg.NewAccumulator == nil:
		return nil, wire.Refuse(wire.CodeRejected, "it computes no statistics")
	}
	return h.cfg.NewAccumulator(q, h.cfg.Site)
}

// addState merges the partial statistics of p, if it has any.
func (m *merger) addState(p *partialResult) error {
	state := p.aggregates.GetState()
	switch {
	case m.statistics == nil || len(state) == 0:
		return nil
	case len(state) > wire.AggregateStateBytesMax:
		return errors.New(badStateText)
	}
	return m.statistics.Add(state)
}
