package report

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/internal/timeutil"
	"fengsui/node/infra/limits"
	"fengsui/node/soc/stats"
)

const (
	// frequentReportsMax limits the daily reports and the reports for one unit, so that they leave space for the weekly
	// and monthly reports that the emergency plan requires.
	frequentReportsMax = 22_500
	// frequentYearsMin is how long such a report is kept at least.
	frequentYearsMin = 3
	// actionExpire deletes a report to make space for a new one.
	actionExpire = "expire"
)

func (h *Head) isFrequent() bool { return h.isForUnit() || h.Period.Purpose == stats.Daily }

func (svc *Service) listFrequent() ([]workflow, error) {
	all, err := svc.listOwn()
	return slices.DeleteFunc(all, func(w workflow) bool { return !w.isFrequent() }), err
}

// makeSpaceFor deletes the oldest daily or unit report if the site has limit of them and h is another. It refuses h
// if none is old enough.
func (svc *Service) makeSpaceFor(ctx context.Context, h *Head, limit int) error {
	if !h.isFrequent() {
		return nil
	}
	frequent, err := svc.listFrequent()
	if err != nil || len(frequent) < limit {
		return err
	}
	oldest := slices.MinFunc(frequent, func(a, b workflow) int { return a.findLastUse().Compare(b.findLastUse()) })
	if oldest.findLastUse().AddDate(frequentYearsMin, 0, 0).After(svc.Clock.Now()) {
		return refusal(fmt.Sprintf("近三年的日报和单位报告已达 %d 份的上限，先删除不用的草稿", limit),
			fmt.Sprintf("a site keeps at most %d daily and unit reports of three years: discard drafts", limit))
	}
	r, err := svc.loadOwn(oldest.ID)
	if err == nil {
		err = svc.commit(ctx, actionExpire, r, r.Content)
	}
	if err == nil {
		svc.expiredCount.Add(1)
	}
	if errors.Is(err, ErrUnknown) || isConflict(err) { // another draft has just deleted it
		return nil
	}
	return err
}

func (w *workflow) findLastUse() time.Time { return timeutil.Later(w.Period.To, w.lastStep().At) }

// ListLimits returns the number of daily and unit reports when they were last listed, and how many have expired.
func (svc *Service) ListLimits() []limits.Fixed {
	return []limits.Fixed{{
		Name: "daily and unit reports", Used: svc.ownList.frequentCount.Load(), Max: frequentReportsMax, Lost: svc.expiredCount.Load(),
	}}
}
