package trial

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"fengsui/analyze/business"
	"fengsui/capture/event"
	"fengsui/node/infra/beijing"
)

func file(t testing.TB, name, text string) []string {
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return []string{path}
}

// actsOf returns the acts of a file, one a line, and then the notes.
func actsOf(t testing.TB, name, text string, columns Columns) (string, error) {
	s := business.NewSystem()
	p, err := newPlayer([]*business.System{s}, columns)
	if err != nil {
		return "", err
	}
	var lines []string
	paths := file(t, name, text)
	err = p.play(t.Context(), paths, func(e *event.Event) {
		for _, a := range s.Acts(nil, e) {
			lines = append(lines, fmt.Sprint(beijing.Format(a.At, time.DateTime), " ", a.Account, " ", a.Role,
				" ", a.Address, " ", a.Verb, " ", a.Resource, " ", a.Refused))
		}
	})
	for _, note := range p.warnings {
		lines = append(lines, strings.TrimPrefix(note.Error(), paths[0]+": "))
	}
	return strings.Join(lines, "\n"), err
}

func TestAuditLogsAreReadByTheirHeadings(t *testing.T) {
	const (
		actions = "2026-12-22 15:18:00 li clerk 10.1.2.3 view 查看详情* false\n2026-12-22 15:19:00 wu clerk 10.1.2.4 export 导出名册 true"
		paths   = "2026-12-22 15:18:00 li clerk 10.1.2.3 view /detail.do false\n2026-12-22 15:19:00 wu clerk 10.1.2.4 export /export.do true"
		rows    = "2026-12-22 15:19:00,wu,clerk,10.1.2.4,导出名册,失败\r\n2026/12/22 15:18,li,clerk,10.1.2.3:5000,查看详情：张三,成功\r\n"
		csv     = "操作时间,操作人,角色,IP地址,操作内容,结果\r\n" + rows
		first   = `{"time":"2026-12-22T15:18:00+08:00","userName":"li","roleName":"clerk","clientIp":"10.1.2.3","method":"GET","requestUri":"/detail.do?id=1","status":200}`
		second  = `{"time":"2026-12-22T07:19:00Z","userName":"wu","roleName":"clerk","clientIp":"10.1.2.4","method":"GET","requestUri":"/export.do","status":403}`
	)
	f := func(name, text, want string, columns Columns) {
		t.Helper()
		if got, err := actsOf(t, name, text, columns); err != nil || got != want {
			t.Errorf("%q: %v\n%s", text, err, got)
		}
	}
	f("a.csv", csv, actions, nil)
	f("a.txt", "\ufeff"+strings.ReplaceAll(csv, ",", "\t"), actions, nil)
	f("a.csv", must(simplifiedchinese.GBK.NewEncoder().String(csv)), actions, nil)
	f("a.csv", "Event Time (CST),User_Name,Role,Client IP,Action,Result\n"+rows, actions, nil)
	f("a.csv",
		"日期,时间,姓名,经办人,岗位,来源IP,操作,是否成功\n2026-12-22,15:18:00,张三,li,clerk,10.1.2.3,查看详情(7),是\n20261222,15:19,,wu,clerk,10.1.2.4,导出名册,否\n",
		actions, nil)
	f("a.csv", "何时,受理人,角色,IP地址,事由,结果\n"+rows, actions, Columns{"何时": "time", "受理人": "account", "事由": "action"})
	f("a.log", first+"\n"+second+"\n", paths, nil)
	f("a.json", "[\n"+second+",\n"+first+"]", paths, nil)
	f("a.json", `{"code":0,"data":{"total":2,"rows":[`+second+","+first+"]}}", paths, nil)
	both := first + "\n" + second + "\n"
	f("a.log",
		strings.NewReplacer(`"time"`, `"operTime"`, "userName", "oper_name", "clientIp", "operIp", "requestUri",
			"operUrl", `"2026-12-22T07:19:00Z"`, "1797923940000").Replace(both),
		paths, nil)
	f("a.log", strings.NewReplacer(`"time"`, `"sj"`, "userName", "czr", "requestUri", "reason").Replace(both), paths,
		Columns{"sj": "time", "czr": "account", "reason": "path"})
	f("a.log",
		`{"auditTime":"2026-12-22 15:18:00,123","target":{"userName":"citizen"},"operator":{"name":"李","loginName":"li","role":"clerk"},`+
			`"client":{"ipAddress":"10.1.2.3"},"operation":{"code":"PERSON_VIEW"},"success":false}`,
		"2026-12-22 15:18:00 li clerk 10.1.2.3 view person_view true", nil)
	f("a.csv", "时间,用户,IP,操作\n2026-12-22 15:18,li,10.1.2.3,审批记录查询\n2026-12-22 15:19,li,10.1.2.3,查看登录日志\n",
		"2026-12-22 15:18:00 li  10.1.2.3 view 审批记录查询 false\n2026-12-22 15:19:00 li  10.1.2.3 view 查看登录日志 false", nil)

	f("a.csv", csv+"昨天,he,clerk,10.1.2.5,查询,成功\r\n2026-12-22,he,clerk,10.1.2.5,查询,成功\r\n",
		actions+"\n"+`2 records are left out, the first at row 4: "昨天" is not a date like 2026-01-05`, nil)
	f("a.log", both+strings.Replace(first, `"time"`, `"sj"`, 1)+"\n",
		paths+"\n1 records are left out because their time was not understood", nil)
	f("a.log", both+`{"status":Infinity}`+"\n", paths+"\n1 damaged records are left out", nil)
	if got, err := actsOf(t, "a.csv", "低保系统操作日志\r\n\r\n"+csv,
		nil); err != nil || !strings.HasPrefix(got, actions+"\n") || !strings.Contains(got, "低保系统操作日志") {
		t.Errorf("below a title: %v\n%s", err, got)
	}
}

func TestWhatIsNotUnderstoodIsNamed(t *testing.T) {
	f := func(name, text string, columns Columns, want ...string) {
		t.Helper()
		_, learning := Learn(t.Context(), "a", file(t, name, text), columns)
		list := must(business.Read("a.yaml", []byte("system: a\nlogs: {fengsui.collector: a}")))
		_, checking := Try(t.Context(), list, business.Site{}, file(t, name, text), columns)
		for _, err := range []error{learning, checking} {
			if err == nil ||
				slices.ContainsFunc(want, func(part string) bool { return !strings.Contains(err.Error(), part) }) {
				t.Errorf("%q: %v, want %q", text, err, want)
			}
		}
	}
	const csv = "何时,受理人,事由\n2026-12-22 15:18,li,查询\n"
	f("a.csv", csv, nil, `"何时", "受理人", "事由"`, "--column HEADING=FIELD")
	f("a.log", `{"sj":"2026-12-22 15:18:00","czr":"li","nr":"查询"}`+"\n", nil,
		`"sj", "czr", "nr"`, "--column HEADING=FIELD")
	f("a.csv", csv, Columns{"受理员": "account"}, `--column names "受理员"`, `"受理人"`)
	f("a.csv", csv, Columns{"受理人": "who"}, `"who", which is none of account, role`)
}

func TestAProposalKeepsTheFieldsAndNoCitizen(t *testing.T) {
	paths := file(t, "a.csv", "操作时间,受理人,模块,操作内容\n2026-12-22 03:18,li,低保,查看详情：张三\n")
	p := must(Learn(t.Context(), "a", paths, Columns{"受理人": "account"}))
	if text := string(p.Text); !strings.Contains(text, "fields: {account: 受理人, module: 模块, action: 操作内容}") ||
		strings.Contains(text, "张三") {
		t.Fatal(text)
	}
	text := strings.NewReplacer(`, hours: "`, `}  # "`).Replace(string(p.Text))
	if r := must(Try(t.Context(), must(business.Read("a.yaml", []byte(text))), business.Site{}, paths,
		nil)); r.Operations != 1 || len(r.Findings) != 1 || r.Findings[0].Scenario != "odd-hours" {
		t.Errorf("%+v with\n%s", r, text)
	}
}

func FuzzExport(f *testing.F) {
	f.Add("时间,用户,操作\n2026-12-22 15:18,li,查询：1\n")
	f.Add(`{"rows":[{"ts":1797923940,"user":{"name":"li"},"url":"GET /a"},[]]}`)
	f.Fuzz(func(t *testing.T, text string) {
		s := business.NewSystem()
		p := must(newPlayer([]*business.System{s}, nil))
		_, _, _ = p.playExport(file(t, "a.csv", text)[0], func(e *event.Event) {
			if e.Time == 0 && !strings.Contains(text, "1970") || !s.Understands(e) {
				t.Errorf("a record without a time or an act: %s", e.AppendJSON(nil))
			}
		})
	})
}
