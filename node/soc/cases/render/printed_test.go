package render

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/federation/link/linktest"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/user/signature/signaturetest"
	"fengsui/node/soc/cases"
)

func TestAPaperShowsOnlySignaturesThatFit(t *testing.T) {
	city, government := linktest.Root(t, "440100"), cases.Word{ZH: "县政府", EN: "county government"}
	signed := func() *cases.Document {
		p := &cases.Document{
			Case:     cases.Row{Number: "42", Kind: cases.KindIncident},
			Template: "# 事件报告\n报：{收件}    签发：{签发人}    电话：{电话}\n地点在{地点}。\n[表格]\n{发文机关}",
			Report:   cases.Report{By: government, Fields: []cases.FormItem{{Name: "地点", Value: "{签发人}"}}},
		}
		s, err := Sign(p, signaturetest.Site{CA: city.Child(t, "440106")}.SignAsPerson)
		if err != nil {
			t.Fatal(err)
		}
		p.At, p.To, p.Approvals = time.Now(), []cases.Word{{ZH: "市政府"}},
			[]cases.Step{{Role: government, At: time.Now(), Signature: &s}}
		return p
	}
	for i, c := range []struct {
		change func(*cases.Document)
		want   string
	}{
		{func(*cases.Document) {}, "事件报告 [报：市政府 签发：许静] 地点在{签发人}。 3 天河区政府"},
		{func(p *cases.Document) { p.Fields[0].Value = "别处" }, "签名无效"},
		{func(p *cases.Document) { p.Case.Number = "43" }, "签名无效"},
		{func(p *cases.Document) { p.Case.Drill = true }, "签名无效"},
		{func(p *cases.Document) { p.Approvals[0].Role.EN = "vice mayor" }, "签名无效"},
		{func(p *cases.Document) { p.Approvals[0].Signature, p.Approvals[0].DecidedBy = nil, "刘建国" }, "刘建国（待补签）"},
	} {
		p := signed()
		c.change(p)
		d := Document(p, Sender{Site: "天河区"}, identity.NewTrust(city.Chain[0]))
		if got := fmt.Sprintln(d.Title, d.Blocks[0].Line, d.Blocks[1].Text, len(d.Blocks),
			d.Issuer); !strings.Contains(got, c.want) {
			t.Errorf("%d: %s, want %s", i, got, c.want)
		}
	}
}

func TestAnInvestigationReportPrintsAssetsAndCleanups(t *testing.T) {
	d := Document(&cases.Document{
		Case:     cases.Row{Kind: cases.KindIncident},
		Assets:   []cases.AffectedAsset{{Address: "10.0.0.8", Asset: cases.Asset{Name: "门户"}}},
		Cleanups: []cases.Cleanup{{At: time.Unix(0, 0), Text: "删除 shell.jsp"}},
	}, Sender{}, nil)
	blocks := d.Blocks[len(d.Blocks)-4:]
	got := fmt.Sprint(blocks[1].Table.Rows, blocks[3].Table.Rows)
	if want := "[[10.0.0.8 门户  ]] [[1970-01-01 08:00 删除 shell.jsp]]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAnInvestigationReportDrawsThePathAndListsTheRetests(t *testing.T) {
	p := &cases.Document{
		Case: cases.Row{Kind: cases.KindIncident},
		Path: []cases.Hop{
			{Source: "a", Target: "b"}, {Source: "b", Target: "c", Description: "弱口令"}, {Source: "a", Target: "d"},
		},
		Vulnerabilities: []cases.Vulnerability{
			{Name: "CVE-2021-44228", Retested: time.Unix(0, 0), Passed: true}, {Name: "默认口令"},
		},
	}
	d := Document(p, Sender{}, nil)
	blocks := d.Blocks[len(d.Blocks)-4:]
	got := fmt.Sprintln(blocks[0].Text, blocks[1].Table.Rows[1][4], blocks[3].Table.Rows)
	if want := "a —1→ b —2→ c\na —3→ d 弱口令 [[CVE-2021-44228 1970-01-01 08:00 通过 ] [默认口令  未复测 ]]\n"; got != want {
		t.Errorf("got %swant %s", got, want)
	}
}

func TestAnExportedRegisterMarksFilesThatAreNotStored(t *testing.T) {
	got := listFiles([]cases.File{{Name: "甲.pdf", SM3: "01", StoredHere: true}, {Name: "乙.pdf", SM3: "02"}})
	if want := "01-甲.pdf；02-乙.pdf（本站点未保存原件）"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
