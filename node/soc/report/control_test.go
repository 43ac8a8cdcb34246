package report

import (
	"fmt"
	"testing"

	"fengsui/node/soc/stats"
)

func TestAMonthlyReportSaysHowFarRisksAreUnderControl(t *testing.T) {
	summary := &stats.Summary{
		Period:  stats.Period{Kind: stats.Month},
		Total:   stats.Counts{stats.Tickets: 5, stats.Closed: 3, stats.Late: 1},
		Regions: []stats.Row{{Name: "天河区", Counts: stats.Counts{stats.Tickets: 5, stats.Closed: 3, stats.Late: 1}}},
		Units: []stats.Row{
			{Name: "档案馆", Counts: stats.Counts{stats.Tickets: 2, stats.Closed: 1, stats.Late: 1, stats.Unfixed: 1}},
			{Name: "教育局", Counts: stats.Counts{stats.Tickets: 2, stats.Closed: 1}},
			{Name: "财政局", Counts: stats.Counts{stats.Tickets: 1, stats.Closed: 1}},
			{Name: "民政局"},
		},
	}
	if got, want := suggestControl(summary), "本期风险总体未完全受控。天河区、档案馆的整改有超期。"; got != want {
		t.Errorf("suggestControl() = %q, want %q", got, want)
	}
	want := "[[天河区 5 3 1 0 未完全受控] [档案馆 2 1 1 1 未完全受控] [教育局 2 1 0 0 基本受控] [财政局 1 1 0 0 受控]]"
	if got := fmt.Sprint(controlTables(summary)[0].Rows); got != want {
		t.Errorf("controlTables() = %s, want %s", got, want)
	}
	quiet := &stats.Summary{Period: summary.Period, CompromisedHosts: &stats.CompromisedHosts{}}
	if got, want := suggestControl(quiet), "本期风险总体受控。"; got != want {
		t.Errorf("suggestControl(a quiet month) = %q, want %q", got, want)
	}
	quiet.CompromisedHosts.Unhandled = 1
	if got, want := suggestControl(quiet), "本期风险总体未完全受控。还有 {未处置主机} 台失陷主机尚未处置。"; got != want {
		t.Errorf("suggestControl(an unhandled host) = %q, want %q", got, want)
	}
}
