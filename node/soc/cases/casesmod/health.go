package casesmod

import (
	"context"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/sitehealth"
)

// calendarNoticeDays makes the warning begin on 1 December. The State Council's notice has usually appeared by then.
const calendarNoticeDays = 31

func (m *Module) checkCalendar(context.Context) []telemetry.Problem {
	today := time.Now().In(chinatime.Zone())
	for _, day := range []time.Time{today, today.AddDate(0, 0, calendarNoticeDays)} {
		if !m.Engine.Plans.Calendar().Covers(day) {
			return sitehealth.CalendarMissing.Warning(day.Year())
		}
	}
	return nil
}
