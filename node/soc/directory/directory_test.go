package directory_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
)

func sure[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func same(t testing.TB, got any, want string) {
	t.Helper()
	if fmt.Sprint(got) != want {
		t.Errorf("got  %v\nwant %s", got, want)
	}
}

func outcome(done directory.Imported, err error) string {
	text := fmt.Sprint(sure(done, err).Added, done.Changed, done.Unchanged)
	for _, f := range done.Faults {
		text += fmt.Sprintf(", %d %s %s", f.Row, f.Column, f.Code)
	}
	return text
}

func split(lines ...string) (rows [][]string) {
	for _, line := range lines {
		rows = append(rows, strings.Split(line, ","))
	}
	return rows
}

func assets(n int) [][]string {
	lines := []string{"名称,类型,IP 地址,业务系统,部署位置,责任人,单位,重要性,标签"}
	for i := range n {
		lines = append(lines,
			fmt.Sprintf("=主机%d,类型%d,10.2.%d.%d,系统%d,机房,林楚珊,教育局,重要,批次%d", i, i%3, i/256, i%256, i%300, i%2))
	}
	return split(lines...)
}

func TestTenThousandRowsWithBadOnesAmongThem(t *testing.T) {
	b, rows := directorytest.County(t, docstoretest.New(t)), assets(10_000)
	rows[10][2], rows[20][0], rows[30][6], rows[40][2], rows[50][7], rows[60][0], rows[70] = "10.2.0.300", " ",
		"没有的局", rows[1][2], "很重要", "a\r\nb", nil
	same(t, outcome(b.Assets.Import(t.Context(), through("csv", rows), false)),
		"9993 0 0, 11 ip malformed, 21 name missing, 31 unit unknown, 41 ip twice, 51 importance malformed, 61 name malformed")
	found := sure(b.Search(directory.Filter{Limit: 1}, time.Now()))
	for by, groups := range found.Groups {
		sum := 0
		for _, g := range groups {
			sum += g.Count
		}
		same(t, fmt.Sprint(by, sum), by+"9993")
	}
	same(t, sure(b.Search(directory.Filter{Tag: "批次0", Text: "教育局 主机999"}, time.Now())).Total, "5")
	same(t, found.Counts, "map[all:9993 important:9993]")
	same(t, sure(b.Search(directory.Filter{Only: "overdue"}, time.Now().AddDate(0, 2, 0))).Total, "9993")
}

func through(format string, rows [][]string) directory.Upload {
	var file bytes.Buffer
	sure(0, spreadsheet.Write(&file, format, spreadsheet.Table{Name: "x", Columns: rows[0], Rows: rows[1:]}))
	return directory.Upload{Content: file.Bytes()}
}

func TestAnExportImportsAsNoChange(t *testing.T) {
	b, ctx := directorytest.County(t, docstoretest.New(t)), t.Context()
	same(t, outcome(b.Assets.Import(ctx, through("csv", assets(3)), true)), "3 0 0")
	same(t, outcome(b.Assets.Import(ctx, through("csv", assets(3)), false)), "3 0 0")
	same(t,
		outcome(b.Assets.Import(ctx, directorytest.Rows("ip,cii,data", "10.2.0.1,是,国家秘密、关键数据", "10.9.9.9,是"), false)),
		"0 1 0, 3 name missing")
	for format, zh := range map[string]bool{"xlsx": true, "csv": false} {
		same(t, outcome(b.Units.Import(ctx, through(format, sure(b.Units.Export("", zh))), false)), "0 0 2")
		same(t, outcome(b.Persons.Import(ctx, through(format, sure(b.Persons.Export("", zh))), false)), "0 0 5")
		same(t, outcome(b.Assets.Import(ctx, through(format, sure(b.Assets.Export("", zh))), false)), "0 0 3")
	}
	v := sure(b.View())
	same(t, v.Addresses()[netip.MustParsePrefix("10.2.0.1/32")], "{=主机1 教育局 林楚珊}")
	same(t, v.UnitAt(netip.MustParseAddr("10.1.2.3")), "school")
	same(t, v.Ownership(nil).Claims(directory.Owner{Unit: "school"}),
		"[10.1.0.0/16 10.2.0.0/32 10.2.0.1/32 10.2.0.2/32]")
}

func TestEntriesMustFitEachOther(t *testing.T) {
	b, ctx := directorytest.County(t, docstoretest.New(t)), t.Context()
	same(t,
		outcome(b.Units.Import(ctx, directorytest.Rows("name,parent,roles", "网信办,教育局", "教育局,网信办", "甲,,皇帝", "乙,甲"),
			false)),
		"1 1 0, 3 parent circle, 4 roles unknown")
	same(t, sure(b.View()).Unit("乙").Parent, "")
	persons := directorytest.Rows("name,account,deputy,mail", "甲,chen", "乙,nobody",
		"丙,,丙", "丁,,,\"a@b.cn\r\nBcc: c@d.cn\"")
	same(t, outcome(b.Persons.Import(ctx, persons, false)),
		"0 0 0, 2 account twice, 3 account unknown, 4 deputy circle, 5 mail malformed")
	for _, err := range []error{b.Units.Remove(ctx, "school"), b.Persons.Remove(ctx, "zheng")} {
		if !errors.Is(err, docstore.ErrInvalid) {
			t.Errorf("removing what others name: %v", err)
		}
	}
}

func TestPeopleHoldTheRolesOfBothEscalationChains(t *testing.T) {
	book := directorytest.County(t, docstoretest.New(t))
	person := *sure(book.View()).Person("luo")
	titles := []string{"技术负责人", "技术支持中心", "研发中心", "项目经理", "项目管理团队", "项目领导小组"}
	person.Roles = slices.Clone(titles)
	sure(book.Persons.Save(t.Context(), person))
	var got []string
	for _, holding := range sure(book.View()).Holdings(sure(plan.Load("default")), "here") {
		if !holding.MustFill && slices.Equal(holding.Persons, []string{"luo"}) {
			got = append(got, holding.ZH)
		}
	}
	if !slices.Equal(got, titles) {
		t.Errorf("got the optional roles %v, want %v", got, titles)
	}
}

func TestWhoHoldsWhichRole(t *testing.T) {
	b, now := directorytest.County(t, docstoretest.New(t)), time.Now()
	luo := *sure(b.View()).Person("luo")
	luo.AwayUntil = now.Add(time.Hour)
	sure(b.Persons.Save(t.Context(), luo))
	v := sure(b.View())
	same(t, v.Member("zheng", nil, now), "{zheng office [county cyberspace office county government]}")
	same(t, v.Member("zheng", []string{"teachers"}, luo.AwayUntil), "{zheng office [county cyberspace office]}")
	same(t, v.Member("wang", []string{"teachers"}, now), "{ school [member unit]}")
	same(t, v.Member("", nil, now), "{  []}")
	lacks := map[string]string{}
	for _, h := range v.Holdings(sure(plan.Load("default")), "here") {
		lacks[h.ZH] = h.Shortfall
	}
	same(t, fmt.Sprintf("%q", []string{lacks["县公安局"], lacks["县委"], lacks["县政府"], lacks["县委网信办"], lacks["市应急指挥部"]}),
		`["nobody" "deputy" "" "" ""]`)
}

// line stands for the cascade between a county and its city.
type line struct{ records [][]byte }

func (l *line) send(_ context.Context, records [][]byte) error {
	l.records = append(l.records, records...)
	return nil
}

func (l *line) read(_ context.Context, from uint64, _ int, show func(identity.Site, []byte)) (uint64, error) {
	for _, r := range l.records[from-1:] {
		show("440106", r)
	}
	return uint64(len(l.records) + 1), nil
}

func TestChangesAreFiledAsNewVersions(t *testing.T) {
	county, city, ctx, l := directorytest.County(t, docstoretest.New(t)),
		directorytest.Empty(docstoretest.New(t), "440100"), t.Context(), &line{}
	filed := func(parent string) (text string) {
		sure(0, errors.Join(county.File(ctx, parent, nil, l.send), city.Collect(ctx, l.read)))
		for _, p := range sure(city.Below("440106")).Persons {
			text += fmt.Sprint(p.ID, p.Version, p.Account, " ")
		}
		return text
	}
	same(t, filed("440100"), "zhou1 lin1 luo1 chen1 ")
	changes := directorytest.Rows("id,phone,filed", "chen,10000000009,responder", "luo,,")
	changes.ClearEmpty = true
	sure(county.Persons.Import(ctx, changes, false))
	sure(0, county.Persons.Remove(ctx, "lin"))
	l.records = append(l.records, []byte(`{"person":{"id":"ghost","name":"x"}}`), []byte(`{"asset":{"id":"a"}}`),
		[]byte(`{"unit":{"id":"../440111"}}`))
	before := len(l.records)
	same(t, filed("440100"), "ghost0 zhou1 chen2 ")
	same(t, fmt.Sprint(len(l.records)-before, city.Refused()), "3 2")
	same(t, filed("440300"), "zhou1 chen2 ") // a whole round sweeps away what the county does not have
}

func FuzzImportAndFiling(f *testing.F) {
	f.Add("id,name,deputy", "a,甲,郑凯", []byte(`{"round":"r","unit":{"id":"u","name":"局","networks":["10.0.0.0/8"]}}`))
	f.Add("编号,上级单位", "office,office", []byte(`{"round":"s","end":true}`))
	f.Add("名称,网段,电话,IP", "甲,10.0.0.0-10.0.0.255,(020)83123456转8,１０。0.0.1/24", []byte(`{}`))
	county, city, l := directorytest.County(f, docstoretest.New(f)),
		directorytest.Empty(docstoretest.New(f), "440100"), &line{}
	f.Fuzz(func(t *testing.T, headings, row string, record []byte) {
		rows := directorytest.Rows(headings, row, row)
		_, _ = county.Units.Import(t.Context(), rows, true)
		_, _ = county.Persons.Import(t.Context(), rows, true)
		_, _ = county.Assets.Import(t.Context(), rows, true)
		l.records = append(l.records, record)
		sure(0, city.Collect(t.Context(), l.read)) // no record of one county may stop the reading of all
		sure(city.Assets.Export("440106", true))
	})
}

func TestNameAndAddressSufficeForAnAsset(t *testing.T) {
	county, city, ctx, l := directorytest.Empty(docstoretest.New(t), "440106"),
		directorytest.Empty(docstoretest.New(t), "440100"), t.Context(), &line{}
	_, err := county.Assets.Save(ctx, directory.Asset{Type: "server"})
	same(t, err, "name: it must not be empty, nor must ip")
	sure(county.Assets.Save(ctx, directory.Asset{Name: "门户", IP: "10.0.0.1"}))
	same(t, outcome(county.Assets.Import(ctx, directorytest.Rows("名称,IP地址", "邮件,10.0.0.2"), false)), "1 0 0")
	sure(0, county.File(ctx, "440100", func(string) string { return "" }, l.send))
	l.records[0] = bytes.ReplaceAll(l.records[0], []byte(`:""`), []byte(`:"（未填写）"`)) // as release 0.7.0 files it
	sure(0, city.Collect(ctx, l.read))
	var filed []string
	for _, a := range sure(city.Below("440106")).Assets {
		filed = append(filed, fmt.Sprint(a.Name, a.Type, a.System, a.Place, a.Owner, a.IsComplete()))
	}
	same(t, filed, "[门户false 邮件false]")
}
