package integration

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/capture/logs/tail"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/siem/search/searchmod"
)

func TestAProvinceFindsACountysLogsByEveryFormOfSearch(t *testing.T) {
	if testing.Short() {
		t.Skip("starts two nodes with six engines")
	}
	t.Parallel()
	w := newWorld(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	w.engine = []string{self, engineWord}
	province := w.add("440000", "n1", "").start()
	county := w.add("440106", "n1", province.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true}))
	lines := []string{
		"oa portal: 【告警】用户Root登录失败，来自172.20.3.4",
		"oa edr: MimiKatz ran, from 2001:DB8::7 port 22",
		"db edr: MIMIKATZ was removed",
		"db edr: 用户名=zhangsan 结果=成功 设备=a",
	}
	logs := filepath.Join(t.TempDir(), "oa.log")
	if err := os.WriteFile(logs, []byte("Dec 17 09:08:00 "+strings.Join(lines, "\nDec 17 09:08:00 ")+"\n"),
		0o600); err != nil {
		t.Fatal(err)
	}
	in := tail.New()
	in.Paths = []string{logs}
	county.cfg.Inputs = []config.Input{{Name: "oa", Type: "file", Run: in}}
	county.start()
	request := func(expr string) api.QueryRequest {
		return api.QueryRequest{Expr: expr, Store: "logs", Scope: "subtree", Deadline: 20 * time.Second}
	}
	w.until("the lines at the province", func() error {
		if r, err := province.Query(t.Context(),
			request("*")); err != nil || !r.Complete || len(r.Events) != len(lines) {
			return fmt.Errorf("%+v, %w", r, err)
		}
		return nil
	})
	for expr, want := range map[string]int{
		"登录失败":                     1,
		"登录成功":                     0,
		"root":                     1,
		"mimikatz":                 2,
		"mimi*":                    2,
		`"mimikatz RAN"`:           1,
		"mimikatz !removed":        1,
		"【告警】":                     1,
		"172.16.0.0/12":            1,
		"172.21.0.0/16":            0,
		"2001:db8::/32":            1,
		"2001:db9::/32":            0,
		"host.name=oa":             2,
		"host.name!=oa":            2,
		"主机名：oa　！removed mimikatz": 1,
		"主机名称！＝oa":                 2,
		"结果:成功":                    1, // the sender's own field, although 结果 also names event.outcome
		"host.name：oa　（“失败” or 没有）": 1,
	} {
		r, err := province.queryInTime(request(expr))
		if err != nil || !r.Complete || len(r.Events) != want || len(r.Warnings) > 0 ||
			strings.Contains(fmt.Sprint(r.Events), "_stream") {
			t.Errorf("%s: want %d rows, got %+v, %v", expr, want, r, err)
		}
	}
	top, each := request("mimikatz"), request("mimikatz")
	top.Top, each.Step = "主机名称", time.Hour
	if r, err := province.queryInTime(top); err != nil || r.Matched != 2 || len(r.Top) != 2 {
		t.Errorf("a top list: %+v, %v", r, err)
	}
	if r, err := province.queryInTime(each); err != nil || r.Matched != 2 || len(r.Steps) == 0 {
		t.Errorf("a histogram: %+v, %v", r, err)
	}
	grouped := request("主机名称：oa | stats by (主机名称) count() 次数")
	grouped.Store = "all"
	if r, err := province.queryInTime(grouped); err != nil || fmt.Sprint(r.Events) != "[map[host.name:oa 次数:2]]" {
		t.Errorf("statistics with Chinese names: got %+v, %v, want 2 lines of oa", r, err)
	}
	top.Top = "host.nme"
	w.until("the warning of a top list", func() error {
		r, err := province.Query(t.Context(), top)
		if err != nil || len(r.Warnings) != 1 || r.Warnings[0].Suggestion != "host.name" {
			return fmt.Errorf("%+v, %w", r, err)
		}
		return nil
	})
	w.until("the warning of a standard field that no line has", func() error {
		r, err := province.Query(t.Context(), request("host.name:oa process.parent.name:cmd.exe"))
		if err != nil || len(r.Warnings) != 1 || r.Warnings[0].Term != "process.parent.name" {
			return fmt.Errorf("%+v, %w", r, err)
		}
		return nil
	})
	// an unknown field is named only if the sites answer within a second
	w.until("both warnings of an export", func() error {
		var warnings []string
		export := searchmod.ExportEventsRequest{
			QueryRequest: request("host.nme=oa or proces.name=cmd"),
			Format:       "csv",
			Warn:         func(text string) { warnings = append(warnings, text) },
		}
		err := searchmod.ExportEvents(t.Context(), province.Client, export, io.Discard)
		if err != nil || len(warnings) != 2 || !strings.HasSuffix(warnings[0], "did you mean host.name?") ||
			!strings.Contains(warnings[1], "did you mean process.name?") {
			return fmt.Errorf("%q, %w", warnings, err)
		}
		return nil
	})
}
