package sharing

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/feature/threatintel"
	"fengsui/node/site/policy"
	"fengsui/node/storage/docstore"
)

// reportReturnPeriod is how long an adoption that was taken back lasts without a report. The sites below upload their
// reports again, but may be offline.
const reportReturnPeriod = 30 * 24 * time.Hour

// Repeat implements threatintel.Adoptions.
func (d *Decisions) Repeat(before, after []threatintel.Adopted) ([]docstore.Change, error) {
	toDecisions := func(list []threatintel.Adopted) map[string]decision {
		byID := map[string]decision{}
		for _, a := range list {
			adoption := decision{Indicator: &a.Claim, Added: a.Added}
			if a.AlertOnly {
				adoption.Rule = RuleTrusted
			}
			byID[indicatorKind.id(a.Key())] = adoption
		}
		return byID
	}
	return d.repeatAdoptions(toDecisions(before), toDecisions(after))
}

// repeatAdoptions returns the changes from before to after that no later decision has overtaken.
func (d *Decisions) repeatAdoptions(before, after map[string]decision) (changes []docstore.Change, _ error) {
	stored, err := d.all.All()
	for id, old := range before {
		if _, isKept := after[id]; !isKept && stored[id] != nil && stored[id].Added.Equal(old.Added) {
			changes = append(changes, d.all.Remove(stored[id]))
		}
	}
	for id, lost := range after {
		lost.ID = id
		lost.TakenBack = time.Now()
		isOvertaken := false
		if current := stored[id]; current != nil {
			lost.Head = current.Head
			isOvertaken = !lost.Added.After(current.Added)
		}
		if !isOvertaken && lost.Added.After(before[id].Added) {
			changes = append(changes, d.all.Put(&lost))
		}
	}
	return changes, err
}

// awaitsReports reports whether an adoption was taken back, and its reports have not arrived again.
func (s *snapshot) awaitsReports(d *decision) bool {
	return s.now.Sub(d.TakenBack) < reportReturnPeriod && s.byID[d.ID] == nil && !s.withdrawn[d.ID]
}

// TakeBack repeats the changes between two of this site's lessons policies, the second of which the site had lost. It
// returns the body of the resulting policy. If base is nil, nothing is repeated.
func (s *Service) TakeBack(ctx context.Context, base, lost *wire.Document) ([]byte, error) {
	if base != nil {
		if err := s.repeatLessons(ctx, base, lost); err != nil {
			return nil, err
		}
	}
	text, err := s.renderLessons()
	if err != nil {
		return nil, err
	}
	return threatintel.Compress(text)
}

func (s *Service) repeatLessons(ctx context.Context, base, lost *wire.Document) error {
	ownBefore, adoptedBefore, baseErr := s.splitLessons(base)
	ownAfter, adoptedAfter, lostErr := s.splitLessons(lost)
	if err := errors.Join(baseErr, lostErr); err != nil {
		return docstore.Invalidf("%v", err)
	}
	e, err := s.beginEdit()
	if err != nil {
		return err
	}
	for id, old := range ownBefore {
		if _, isKept := ownAfter[id]; !isKept && e.get(id).Since.Equal(old.Added) {
			e.withdraw(id, true /* byUser */)
		}
	}
	for id, l := range ownAfter {
		if l.Added.After(ownBefore[id].Added) && l.Added.After(e.get(id).Changed) {
			if err := e.put(lessonKind, outgoing{Item: item{Lesson: l.Lesson}, Since: l.Added, ByUser: true}); err != nil {
				return err
			}
		}
	}
	changes, err := s.cfg.Decisions.repeatAdoptions(adoptedBefore, adoptedAfter)
	if err != nil {
		return err
	}
	return s.commit(ctx, "site", "has taken lost intelligence back", append(changes, e.changes()...))
}

// splitLessons returns this site's own lessons in a policy, and those that it has adopted, by ID.
func (s *Service) splitLessons(d *wire.Document) (own, adopted map[string]decision, err error) {
	var list []publishedLesson
	text, err := policy.Text(d.GetBody())
	if err == nil && text != "" {
		err = json.Unmarshal([]byte(text), &list)
	}
	own = map[string]decision{}
	adopted = map[string]decision{}
	for _, l := range list {
		into := adopted
		if l.Origin == s.cfg.Site {
			into = own
		}
		into[lessonKind.id(l.Case)] = decision{Lesson: &l.Lesson, Origin: l.Origin, Added: l.Added}
	}
	return own, adopted, err
}
