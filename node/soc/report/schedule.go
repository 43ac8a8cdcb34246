package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/federation/ledger"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/stats"
	"fengsui/node/storage/docstore"
)

const (
	maxSchedules = 50
	// maxCatchUp is the number of periods that a schedule drafts after downtime. Older ones are left to people.
	maxCatchUp = 3
	// maxScheduleDay is the last day that every month has.
	maxScheduleDay      = 28
	defaultScheduleTime = "08:00"
	everyDay            = "day"
)

// ScheduleKinds lists the periods that can be scheduled, the shortest first.
func ScheduleKinds() []string {
	return []string{everyDay, stats.Week, stats.Month, stats.Half, stats.Year}
}

// ScheduleRequest sets when the report of each period is drafted. A site has one schedule for each kind and unit.
type ScheduleRequest struct {
	Every string `json:"every" enum:"day,week,month,half,year"`
	Day   int    `json:"day,omitempty" doc:"of the next period: 1 (Monday) to 7 for a week, else 1 to 28; default: 1"`
	Time  string `json:"time,omitempty" format:"clock" maxLength:"5" doc:"Beijing time; default: 08:00"`
	Unit  string `json:"unit,omitempty" maxLength:"100" doc:"ID or name of the one unit to report on; default: all"`
}

// Schedule says when the report of each period is drafted. It is stored as JSON, so fields may only be added.
type Schedule struct {
	docstore.Head
	Every string     `json:"every" enum:"day,week,month,half,year"`
	Day   int        `json:"day" doc:"of the period after the one that is reported on"`
	Time  string     `json:"time" example:"08:00" doc:"Beijing time"`
	Unit  cases.Unit `json:"unit,omitzero"`

	Through    time.Time  `json:"through" doc:"the end of the last period that needs no more draft"`
	LastReport string     `json:"last_report,omitempty" doc:"the ID of that period's report"`
	Failure    cases.Word `json:"failure,omitzero" doc:"why that period has no report"`
	Next       time.Time  `json:"next,omitzero" doc:"when the next draft is due"`
}

// Scheduler drafts reports at set times. People still edit, sign and issue them.
type Scheduler struct {
	reports   *Service
	schedules *docstore.Collection[*Schedule]
	send      func(context.Context, ...notify.Message) error
	audit     func(ctx context.Context, call, object, refused string)
}

// NewScheduler returns the scheduler of a site. send must deduplicate messages by their key. audit records each
// draft, because the ledger audits only the changes that people make.
func NewScheduler(
	reports *Service, send func(context.Context, ...notify.Message) error,
	audit func(ctx context.Context, call, object, refused string),
) *Scheduler {
	schedules := docstore.Open[*Schedule](reports.Documents, "report schedules", maxSchedules)
	return &Scheduler{reports: reports, schedules: schedules, send: send, audit: audit}
}

// List returns the schedules, those of the shortest periods first.
func (s *Scheduler) List() ([]Schedule, error) {
	all, err := s.schedules.All()
	list := []Schedule{}
	for schedule := range maps.Values(all) {
		list = append(list, schedule.withNext())
	}
	kinds := ScheduleKinds()
	slices.SortFunc(list, func(a, b Schedule) int {
		return cmp.Or(slices.Index(kinds, a.Every)-slices.Index(kinds, b.Every), cmp.Compare(a.Unit.Name, b.Unit.Name))
	})
	return list, err
}

// Set adds a schedule, or changes its day and time. A new schedule drafts nothing that was due before it existed.
func (s *Scheduler) Set(ctx context.Context, request ScheduleRequest) (Schedule, error) {
	schedule, err := parseSchedule(request)
	if err != nil {
		return Schedule{}, err
	}
	unit, err := s.reports.FindUnit(request.Unit)
	if err != nil {
		return Schedule{}, err
	}
	if unit != nil {
		schedule.Unit = unit.Unit
		schedule.ID += unitSuffix(unit.Unit)
	}
	err = docstore.Retry(func() error {
		all, err := s.schedules.All()
		if err != nil {
			return err
		}
		next := schedule
		next.Through = next.latestDuePeriod(s.reports.Clock.Now()).To
		if stored := all[schedule.ID]; stored != nil {
			next = *stored
			next.Day = schedule.Day
			next.Time = schedule.Time
			next.Unit = schedule.Unit
		}
		return s.commit(ctx, &next, fmt.Sprintf("set to day %d at %s", next.Day, next.Time))
	})
	if err != nil {
		return Schedule{}, err
	}
	stored, err := s.schedules.Get(schedule.ID)
	if err != nil {
		return Schedule{}, err
	}
	return stored.withNext(), nil
}

func parseSchedule(request ScheduleRequest) (Schedule, error) {
	if !slices.Contains(ScheduleKinds(), request.Every) {
		return Schedule{}, docstore.Invalidf("a report is scheduled for each day, week, month, half or year")
	}
	lastDay := maxScheduleDay
	switch request.Every {
	case everyDay:
		lastDay = 1
	case stats.Week:
		lastDay = 7
	}
	day := cmp.Or(request.Day, 1)
	if day < 1 || day > lastDay {
		return Schedule{}, docstore.Invalidf("the day of this schedule must be from 1 to %d", lastDay)
	}
	at, err := time.Parse("15:04", cmp.Or(request.Time, defaultScheduleTime))
	if err != nil {
		return Schedule{}, docstore.Invalidf("%q is no time of day, such as 08:00", request.Time)
	}
	return Schedule{Head: docstore.Head{ID: request.Every}, Every: request.Every, Day: day, Time: at.Format("15:04")}, nil
}

// Remove deletes a schedule. Its reports stay.
func (s *Scheduler) Remove(ctx context.Context, id string) error {
	return docstore.Retry(func() error {
		schedule, err := s.schedules.Get(id)
		if err != nil {
			return err
		}
		return s.reports.Documents.Commit(ctx, auditObject(id), "remove", s.schedules.Remove(schedule))
	})
}

func auditObject(id string) string { return "report schedule " + id }

func (s *Scheduler) commit(ctx context.Context, schedule *Schedule, action string) error {
	return s.reports.Documents.Commit(ctx, auditObject(schedule.ID), action, s.schedules.Put(schedule))
}

// periodAt returns the period of the schedule's kind that contains a time.
func (sc *Schedule) periodAt(at time.Time) stats.Period {
	period, _ := stats.ParsePeriod(sc.Every, at) // the name of a kind always has a current period
	return period
}

func (sc *Schedule) periodBefore(p stats.Period) stats.Period {
	return sc.periodAt(p.From.Add(-time.Hour))
}

// dueTime returns when the report of a period is to be drafted.
func (sc *Schedule) dueTime(p stats.Period) time.Time {
	clock, _ := time.Parse("15:04", sc.Time) // parseSchedule has checked it
	year, month, day := p.To.Date()
	return time.Date(year, month, day+sc.Day-1, clock.Hour(), clock.Minute(), 0, 0, stats.Beijing())
}

func (sc *Schedule) latestDuePeriod(now time.Time) stats.Period {
	ended := sc.periodBefore(sc.periodAt(now))
	if sc.dueTime(ended).After(now) {
		return sc.periodBefore(ended)
	}
	return ended
}

// listDuePeriods returns the latest periods that are due and have not been drafted, the oldest first.
func (sc *Schedule) listDuePeriods(now time.Time) (list []stats.Period) {
	for p := sc.latestDuePeriod(now); p.To.After(sc.Through) && len(list) < maxCatchUp; p = sc.periodBefore(p) {
		list = append(list, p)
	}
	slices.Reverse(list)
	return list
}

func (sc *Schedule) withNext() Schedule {
	out := *sc
	out.Next = sc.dueTime(sc.periodAt(sc.Through))
	return out
}

// DraftDue drafts the reports that are due, and notifies those who issue them. It is meant for the site's leader, and
// may be interrupted or repeated: a report's ID and a message's key follow from the period, and the schedule moves on
// only when both exist.
func (s *Scheduler) DraftDue(ctx context.Context) error {
	all, failures := s.schedules.All()
	for _, id := range slices.Sorted(maps.Keys(all)) {
		for _, period := range all[id].listDuePeriods(s.reports.Clock.Now()) {
			if err := s.draftPeriod(ctx, all[id], period); err != nil {
				failures = errors.Join(failures, fmt.Errorf("draft the report of %s: %w", period.Name, err))
				break
			}
		}
	}
	return failures
}

func (s *Scheduler) draftPeriod(ctx context.Context, schedule *Schedule, period stats.Period) error {
	view, err := s.ensureDraft(ctx, schedule, period)
	failure, isLasting := describeLastingFailure(err)
	if err != nil && !isLasting {
		return err
	}
	// A report that people have already submitted or issued needs no reminder.
	if isLasting || view.State == Draft {
		if err := s.notifyIssuers(ctx, describeDraft(schedule, period, &view, failure)); err != nil {
			return err
		}
	}
	object, refused := "report "+view.ID, ""
	if isLasting {
		object, refused = auditObject(schedule.ID), "refused"
	}
	return docstore.Retry(func() error {
		all, err := s.schedules.All()
		stored := all[schedule.ID]
		// The schedule may have been removed meanwhile, or another leader may have been faster.
		if err != nil || stored == nil || !stored.Through.Before(period.To) {
			return err
		}
		next := *stored
		next.Through = period.To
		next.LastReport = view.ID
		next.Failure = failure
		if err := s.commit(ctx, &next, "advance"); err != nil {
			return err
		}
		s.audit(ctx, "draft-scheduled-report", object, refused)
		return nil
	})
}

// ensureDraft returns the report of a period. If somebody has drafted it before the period ended, it counts again.
func (s *Scheduler) ensureDraft(ctx context.Context, schedule *Schedule, period stats.Period) (View, error) {
	program := Caller{Caller: cases.Caller{Staff: true}}
	view, err := s.reports.BeginForUnit(ctx, program, period.Name, schedule.Unit.ID)
	if err != nil || view.State != Draft || !view.Stats.Until.Before(period.To) {
		return view, err
	}
	return s.reports.Act(ctx, program, view.ID, Request{Action: Recount})
}

// describeLastingFailure explains an error that trying again would not cure.
func describeLastingFailure(err error) (_ cases.Word, isLasting bool) {
	if refused, ok := errors.AsType[*cases.Refusal](err); ok {
		return refused.Message, true
	}
	switch {
	case errors.Is(err, stats.ErrUnit):
		return cases.Word{ZH: "通讯录中已没有该单位", EN: "the unit is no longer in the directory"}, true
	case errors.Is(err, &ledger.Refusal{Code: codeFull}):
		return cases.Word{ZH: "报告数量已达上限，请删除不用的草稿", EN: "the site has too many reports: discard drafts"}, true
	}
	return cases.Word{}, false
}

// notifyIssuers sends a message to the duty officer, and to the accounts that can issue a report, because a small site
// may have no roster. These are the leaders or, if there are none, all staff, who then record an approval.
func (s *Scheduler) notifyIssuers(ctx context.Context, m notify.Message) error {
	staff, err := s.reports.Staff()
	if err != nil {
		return err
	}
	hasLeader := slices.ContainsFunc(staff, func(who Caller) bool { return who.Leader })
	for _, who := range staff {
		if who.Leader || !hasLeader {
			m.To = append(m.To, notify.Address{Account: who.Name})
		}
	}
	m.To = append(m.To, notify.Address{Post: duty.Officer})
	return s.send(ctx, m)
}

func describeDraft(schedule *Schedule, period stats.Period, view *View, failure cases.Word) notify.Message {
	m := notify.Message{
		Key:   "report/scheduled/" + schedule.ID + "/" + period.Name,
		Kind:  "report",
		Title: notify.Text{ZH: "定期报告已起草，请核对并签发", EN: "A scheduled report is drafted: check and issue it"},
		Body:  notify.Text(view.Title),
		Link:  "/reports/" + view.ID,
	}
	if failure != (cases.Word{}) {
		title, _ := titleOf(period)
		m.Title = notify.Text{ZH: "定期报告未能起草", EN: "A scheduled report could not be drafted"}
		m.Body = notify.Text{
			ZH: strings.TrimSpace(schedule.Unit.Name + " " + title.ZH + "：" + failure.ZH),
			EN: strings.TrimSpace(schedule.Unit.Name + " " + title.EN + ": " + failure.EN),
		}
		m.Link = "/reports"
	}
	return m
}
