package posture

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/vulnmgmttest"
)

func TestTheReportNamesTheLastDayOfAnAcceptance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, county)
		s.take(vulnmgmttest.Log4j(vulnmgmttest.Portal, "2.14.1"))
		row := vulnmgmttest.Must(s.cfg.Vulnerabilities.List(vulnmgmt.Filter{Limit: 1})).Rows[0]
		until := time.Date(2000, 1, 20, 23, 59, 59, 0, chinatime.Zone()) // The clock of synctest starts on 2000-01-01.
		verdict := vulnmgmt.Verdict{State: vulnmgmt.Accepted, Reason: "-", Until: until}
		vulnmgmttest.Must(s.cfg.Vulnerabilities.Decide(t.Context(), "huang", row.ID, verdict))

		treatments := fmt.Sprint(vulnmgmttest.Must(s.Report(t.Context(), Filter{})).Blocks[8].Table.Rows)
		if !strings.Contains(treatments, "接受至 2000 年 1 月 20 日") {
			t.Errorf("treatments: %s", treatments)
		}
	})
}
