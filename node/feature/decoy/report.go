package decoy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const (
	huntDays   = 7
	sourcesMax = 150 // that a report names; with the longest texts they still fit a document
)

// Current is the ID of the report of the seven days under way.
const Current = "current"

// Report is what seven days have brought. Its ID is its first day.
type Report struct {
	docstore.Head
	From      time.Time `json:"from"`
	To        time.Time `json:"to" doc:"the end of the seventh day"`
	Decoys    []string  `json:"decoys,omitempty"`
	Days      []int     `json:"days" doc:"touches of each"`
	Touches   int       `json:"touches"`
	Addresses int       `json:"addresses"`
	Inside    int       `json:"inside" doc:"addresses that are the site's own"`
	Sources   []Source  `json:"sources,omitempty" doc:"the site's own first, then by how far they went"`
}

func dateOf(t time.Time) string { return t.In(duty.Zone).Format(time.DateOnly) }

// Reports lists those that are written, the newest first, without their sources.
func (f *Service) Reports() ([]Report, error) {
	all, err := f.reports.All()
	list := []Report{}
	for _, id := range slices.Backward(slices.Sorted(maps.Keys(all))) {
		r := *all[id]
		r.Sources = nil
		list = append(list, r)
	}
	return list, err
}

// Report returns one that is written, or the Current one.
func (f *Service) Report(id string) (*Report, error) {
	if id != Current {
		return f.reports.Get(id)
	}
	r, _, err := f.hunt()
	if err != nil {
		return nil, err
	}
	return r, f.count(r)
}

// hunt returns the first seven days that have no report and in which a decoy was on, not yet counted.
func (f *Service) hunt() (r *Report, written []Report, err error) {
	decoys, errDecoys := f.Decoys()
	written, err = f.Reports()
	var reported time.Time
	if len(written) > 0 {
		reported = written[0].To
	}
	r, first := &Report{Head: docstore.Head{ID: Current}}, time.Now()
	for _, d := range decoys {
		if d.Off && d.Changed.Before(reported) {
			continue
		}
		if r.Decoys = append(r.Decoys, fmt.Sprintf("%s (%s, %s)", d.ID, d.Service, cmp.Or(d.State.Address, d.Listen))); d.Since.Before(first) {
			first = d.Since
		}
	}
	year, month, date := first.In(duty.Zone).Date()
	if r.From = time.Date(year, month, date, 0, 0, 0, 0, duty.Zone); r.From.Before(reported) {
		r.From = reported
	}
	r.To = r.From.Add(huntDays * day)
	return r, written, errors.Join(err, errDecoys)
}

func (f *Service) count(r *Report) error {
	sources := map[string]Source{}
	r.Days = make([]int, huntDays)
	for i := range r.Days {
		if err := f.tallies.Each(f.cfg.Site, dateOf(r.From.AddDate(0, 0, i)), func(it lwwstore.Item[Source]) bool {
			s := sources[it.Value.Address]
			s.join(it.Value)
			sources[s.Address] = s
			r.Days[i] += it.Value.Touches
			return true
		}); err != nil {
			return err
		}
		r.Touches += r.Days[i]
	}
	var inside, outside []Source
	for _, s := range slices.SortedFunc(maps.Values(sources), func(a, b Source) int {
		return cmp.Or(b.Deed.Rank()-a.Deed.Rank(), b.Touches-a.Touches, cmp.Compare(a.Address, b.Address))
	}) {
		if s.Asset, s.Inside = f.cfg.Whose(network(s.Address).Addr()); s.Inside {
			inside = append(inside, s)
		} else {
			outside = append(outside, s)
		}
	}
	r.Addresses, r.Inside, r.Sources = len(sources), len(inside), append(inside, outside...)[:min(len(sources), sourcesMax)]
	return nil
}

func (f *Service) writeReports(ctx context.Context) {
	for task.Sleep(ctx, visitMost) {
		if !f.cfg.Leads() {
			continue
		}
		if err := f.writeReport(ctx); err != nil && ctx.Err() == nil {
			f.cfg.Logger.Warn("the decoys' report is held up, and will be tried again", "error", err)
		}
	}
}

func (f *Service) writeReport(ctx context.Context) error {
	r, written, err := f.hunt()
	if err != nil || f.cfg.Docs.Clock.Age(r.To) < visitMost { // the last visitor may still be there
		return err
	}
	if err := f.count(r); err != nil {
		return err
	}
	r.ID = dateOf(r.From)
	changes := []docstore.Change{f.reports.Put(r)}
	if len(written) >= reportsMax {
		changes = append(changes, f.reports.Remove(&written[len(written)-1]))
	}
	if err := f.cfg.Docs.Commit(ctx, "decoy report "+r.ID, "written", changes...); err != nil {
		return err
	}
	return f.cfg.Notify(ctx, notify.Message{
		Key: "decoy/" + r.ID, Kind: notify.KindDuty, To: []notify.Address{{Post: duty.Officer}}, Link: "/watch/decoys?report=" + r.ID,
		Title: notify.Text{ZH: "蜜罐七日报告已生成", EN: "The decoys' report of seven days is ready"},
		Body:  notify.Text{ZH: r.summary(), EN: fmt.Sprintf("%d touches from %d addresses, %d of them inside.", r.Touches, r.Addresses, r.Inside)},
	})
}
