package report

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"fengsui/node/infra/printdoc"
	"fengsui/node/soc/stats"
)

func TestReportBeginsWithCompromisedHosts(t *testing.T) {
	host := stats.CompromisedHost{Site: county, Host: "10.0.0.5", Unit: "卫健局", Certainty: "已失陷", Threat: "挖矿"}
	for _, tc := range []struct {
		hosts stats.CompromisedHosts
		want  []string
	}{
		{stats.CompromisedHosts{}, []string{"本期未发现失陷主机。本期监测到告警"}},
		{
			stats.CompromisedHosts{Compromised: 3, Unhandled: 1, HighlySuspect: 2, Hosts: []stats.CompromisedHost{host}},
			[]string{
				"本期共有失陷主机 3 台，其中 1 台尚未处置；另有高可疑主机 2 台。本期监测到告警",
				"共 5 台，列出前 1 台",
				"10.0.0.5 卫健局 已失陷 挖矿",
			},
		},
	} {
		inTree(t, func(t *testing.T, s, _ *site) {
			s.FindCompromised = func(
				context.Context, time.Time, time.Time, func(netip.Addr) bool,
			) (*stats.CompromisedHosts, error) {
				return &tc.hosts, nil
			}
			s.says(must(s.Begin(t.Context(), staff("chen"), stats.Month)), tc.want...)
		})
	}
}

func TestAReportAndItsSpreadsheetNameTracesAndIntrusionsAcrossSites(t *testing.T) {
	const traces = "文档 {告警}补贴通知.docm；控制端 203.0.113.51:443"
	inTree(t, func(t *testing.T, s, _ *site) {
		s.FindCompromised = func(context.Context, time.Time, time.Time, func(netip.Addr) bool) (*stats.CompromisedHosts, error) {
			return &stats.CompromisedHosts{
				Compromised: 2,
				Hosts: []stats.CompromisedHost{
					{Site: county, Host: "cw-pc07", Unit: "财政局", Traces: traces},
					{Site: county, Host: "cw-pc08", Traces: strings.Repeat("很长的痕迹", 250)},
				},
				Campaigns: []stats.Campaign{{
					Threat: "远控木马", Controllers: []string{"203.0.113.51"},
					Sites: []stats.CampaignSite{{Site: county, Hosts: 2}, {Site: city, Hosts: 1}},
				}},
			}, nil
		}
		v := must(s.Begin(t.Context(), staff("chen"), stats.Week))
		s.says(v, "发现跨站点入侵 1 起。", traces)
		must(s.Print(staff("chen"), v.ID, printdoc.PDF))
		got := fmt.Sprint(sheets(must(s.loadOwn(v.ID)).document(time.Now())))
		for _, want := range []string{"cw-pc07 财政局 " + traces, "天河区 2 台、广州市 1 台 203.0.113.51"} {
			if !strings.Contains(got, want) {
				t.Errorf("got the sheets %s, want %q in them", got, want)
			}
		}
	})
}
