package honeypot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/internal/netrange"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const (
	reportDays = 7
	sourcesMax = 150 // sources listed in a report; even with the longest texts they fit in one document
)

// Current is the ID of the report for the seven-day period in progress.
const Current = "current"

// Report summarizes the honeypot connections of seven days. Its ID is the date of its first day.
type Report struct {
	docstore.Head
	From time.Time `json:"from"`
	To   time.Time `json:"to" doc:"the end of the seventh day"`
	// Honeypots describes each honeypot that was enabled in the period, by its ID, service and address.
	Honeypots []string `json:"decoys,omitempty"`
	// Days holds the number of connections on each of the seven days.
	Days        []int `json:"days" doc:"touches of each"`
	Connections int   `json:"touches"`
	// Addresses is the number of distinct source addresses. Inside is the number of those that belong to the site.
	Addresses int `json:"addresses"`
	Inside    int `json:"inside" doc:"addresses that are the site's own"`
	Unlisted  int `json:"unlisted,omitempty" doc:"touches whose addresses were beyond the limit, and are not counted"`
	// Sources lists the site's own addresses first, and then the external ones. Within each group, the sources whose
	// actions were the most severe come first.
	Sources []Source `json:"sources,omitempty" doc:"the site's own first, then by how far they went"`
}

func dateOf(t time.Time) string { return t.In(chinatime.Zone()).Format(time.DateOnly) }

// Reports lists the finished reports, newest first, without their sources.
func (svc *Service) Reports() ([]Report, error) {
	all, err := svc.reports.All()
	list := []Report{}
	for _, id := range slices.Backward(slices.Sorted(maps.Keys(all))) {
		r := *all[id]
		r.Sources = nil
		list = append(list, r)
	}
	return list, err
}

// Report returns a finished report, or the Current one.
func (svc *Service) Report(id string) (*Report, error) {
	if id != Current {
		return svc.reports.Get(id)
	}
	r, _, err := svc.nextReport()
	if err != nil {
		return nil, err
	}
	return r, svc.fillReport(r)
}

// nextReport returns an empty report for the first unreported seven days in which a honeypot was enabled, and the list
// of finished reports.
func (svc *Service) nextReport() (r *Report, finished []Report, err error) {
	honeypots, honeypotsErr := svc.Honeypots()
	finished, err = svc.Reports()
	var reportedUntil time.Time
	if len(finished) > 0 {
		reportedUntil = finished[0].To
	}
	r = &Report{Head: docstore.Head{ID: Current}}
	earliestEnabled := time.Now()
	for _, honeypot := range honeypots {
		// Skip a honeypot that was switched off before the unreported period began. For such a honeypot, Changed is
		// taken as the time when it was switched off.
		if honeypot.Off && honeypot.Changed.Before(reportedUntil) {
			continue
		}
		r.Honeypots = append(r.Honeypots,
			fmt.Sprintf("%s (%s, %s)", honeypot.ID, honeypot.Service, cmp.Or(honeypot.State.Address, honeypot.Listen)))
		// Since is when the honeypot was switched on.
		if honeypot.Since.Before(earliestEnabled) {
			earliestEnabled = honeypot.Since
		}
	}
	// The period begins at midnight, in the duty roster's time zone, but never overlaps the previous report.
	year, month, date := earliestEnabled.In(chinatime.Zone()).Date()
	r.From = time.Date(year, month, date, 0, 0, 0, 0, chinatime.Zone())
	r.From = timeutil.Later(r.From, reportedUntil)
	r.To = r.From.Add(reportDays * day)
	return r, finished, errors.Join(err, honeypotsErr)
}

// fillReport adds the daily counts and the sources of r's period. It reads them from svc.dailySummaries, in which each
// item sums up the activity of one source address on one day. An item's key begins with its date.
func (svc *Service) fillReport(r *Report) error {
	sources := map[string]Source{}
	r.Days = make([]int, reportDays)
	for i := range r.Days {
		if err := svc.dailySummaries.Each(svc.cfg.Site, dateOf(r.From.AddDate(0, 0, i)),
			func(it lwwstore.Item[Source]) bool {
				r.Days[i] += it.Value.Connections
				if strings.HasSuffix(it.Key, unlistedSource) {
					r.Unlisted += it.Value.Connections
					return true
				}
				s := sources[it.Value.Address]
				s.merge(it.Value)
				sources[s.Address] = s
				return true
			}); err != nil {
			return err
		}
		r.Connections += r.Days[i]
	}
	var inside, outside []Source
	for _, s := range slices.SortedFunc(maps.Values(sources), func(a, b Source) int {
		return cmp.Or(b.Action.Rank()-a.Action.Rank(), b.Connections-a.Connections, cmp.Compare(a.Address, b.Address))
	}) {
		s.Asset, s.Inside = svc.cfg.LookupAsset(netrange.Parse(s.Address).Addr())
		if s.Inside {
			inside = append(inside, s)
		} else {
			outside = append(outside, s)
		}
	}
	r.Addresses = len(sources)
	r.Inside = len(inside)
	r.Sources = append(inside, outside...)[:min(len(sources), sourcesMax)]
	return nil
}

// writeReport stores the next report once its period is over, and notifies the duty officer.
func (svc *Service) writeReport(ctx context.Context) error {
	r, finished, err := svc.nextReport()
	if err == nil && len(finished) > 0 {
		err = svc.deleteReportedTallies(finished[0].To)
	}
	// A session that began just before the end of the period may last for maxSessionDuration, so wait that long.
	if err != nil || svc.cfg.Docs.Clock.Age(r.To) < maxSessionDuration {
		return err
	}
	if err := svc.fillReport(r); err != nil {
		return err
	}
	r.ID = dateOf(r.From)
	changes := []docstore.Change{svc.reports.Put(r)}
	if len(finished) >= reportsMax {
		changes = append(changes, svc.reports.Remove(&finished[len(finished)-1]))
	}
	if err := svc.cfg.Docs.Commit(ctx, "decoy report "+r.ID, "written", changes...); err != nil {
		return err
	}
	summary := fmt.Sprintf("%d touches from %d addresses, %d of them inside.", r.Connections, r.Addresses, r.Inside)
	if r.Unlisted > 0 {
		summary += fmt.Sprintf(" %d of the touches came from further addresses, which were not recorded.", r.Unlisted)
	}
	return svc.cfg.Notify(ctx, notify.Message{
		Key:   "decoy/" + r.ID,
		Kind:  notify.KindDuty,
		To:    []notify.Address{{Post: duty.Officer}},
		Link:  "/watch/decoys?report=" + r.ID,
		Title: notify.Text{ZH: "蜜罐七日报告已生成", EN: "The decoys' report of seven days is ready"},
		Body: notify.Text{
			ZH: r.summary(),
			EN: summary,
		},
	})
}
