package calendarfile

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/document/table/tabletest"
	"fengsui/node/site/policy/rulefile"
	"fengsui/node/soc/plan"
)

// read returns the days as a node understands them, such as "01-01off" in 2027.
func read(t testing.TB, text string) (string, error) {
	t.Helper()
	got, err := Format().Read([]rulefile.File{{Name: "f", Content: []byte(text)}}, nil)
	if err != nil {
		return "", err
	}
	c, err := plan.ReadCalendar("f", bytes.NewReader(got.Body))
	if err != nil {
		t.Fatalf("%q became %q: %v", text, got.Body, err)
	}
	return strings.TrimSpace(strings.NewReplacer("2027-", "", ",,", "", "\n", " ").Replace(c.Text())), nil
}

func TestOrdinaryFiles(t *testing.T) {
	const one, three, both = "01-01off", "01-01off 01-02off 01-03off", "01-01off 01-09work"
	for text, want := range map[string]string{
		"date,weekday,day,occasion\r\n2027/1/1,Fri,off,元旦\r\n,,,\r\n": one,
		"date,weekday,day,occasion\r2027-01-01,Fri,off,x\r":           one,
		`"2027-01-01","Fri","off","New Year, observed"`:               one,
		"2027/1/1,周五,休,元旦\n2027/1/9,星期六,班,元旦\n":                       both,
		"2027/1/1,节假日\n2027/1/9,补班\n":                                 both,
		"2027.1.1 放假 元旦\n2027年1月9日\t补班\n":                             both,
		"2027年节假日安排\n1月1日至3日 放假\n":                                    three,
		"日期,星期,类型,节日\n2027年1月1日,星期五,放假,元旦\n２０２７／１／９,六,调休上班,\n":        both,
		"节日;安排;日期\n元旦;休;20270101\n元旦;班;46396\n":                       both,
		"日期,是否上班\n2027/1/1 0:00,否\n2027/1/9,是\n":                      both,
		"日期,是否放假\n2027/1/1,是\n2027/1/9,否\n":                           both,
		"开始日期,结束日期,类型\n2027/1/1,2027/1/3,休\n":                         three,
		"日期,类型\n2027/1/1-2027/1/3,休\n":                                three,
		"日期,类型\n2027-01-01-2027-01-03,休\n":                            three,
		"日期,类型\n2027-01-01 ~ 2027-01-03,休\n":                          three,
		"日期,类型\n2027.1.1-1.3,休\n":                                     three,
		"日期,类型\n2027年1月1日—3日,休\n":                                     three,
		"日期,类型\n2027年1月1-3日,休\n":                                      three,
		"日期,类型\n2026年12月31日至1月1日,休\n":                                 "2026-12-31off " + one,
		"节日,开始日期,结束日期,补班日期\n元旦,2027/1/1,2027/1/1,2027/1/9\n":          both,
		"年份,日期,类型\n2027,1月1日,休\n":                                     one,
		"2027年部分节假日安排,,\n节日,放假时间,调休上班日期\n元旦,1月1日（周五）至3日（周日），共3天,1月9日（周六）、10日\n清明,4月5日,无\n": three +
			" 01-09work 01-10work 04-05off",
	} {
		if got, err := read(t, text); err != nil || got != want {
			t.Errorf("%q: %q, %v; want %s", text, got, err, want)
		}
	}
}

func TestRefusals(t *testing.T) {
	for text, want := range map[string]string{
		"日期,星期,类型\n2027/1/1,周四,休\n":                    "row 2: 2027-01-01 is a Fri",
		"日期,类型\n2027/1/1(周四),休\n":                      "is a Fri",
		"日期,类型\n2027/1/9,调休\n":                         "off (休, 放假) or work",
		"日期,类型\n1月1日,休\n":                              "has no year",
		"2027年安排,\n日期,类型\n12月31日,休\n":                  "has no year",
		"日期,类型\n01/02/2027,休\n":                        "01/02/2027",
		"日期,类型\n2027/2/30,休\n":                         "row 2",
		"日期,类型\n2027/1/1-2028/1/3,休\n":                 "not a range",
		"日期,类型\n2027/1/3至2027/1/1,休\n":                 "not a range",
		"日期,类型\n2027/1/1~3,休\n2027/1/2,班\n":            "row 3: 2027-01-02 is work here, and off in row 2",
		"日期,节日\n2027/1/1,元旦\n":                         "--column",
		"节日,放假安排\n元旦,2027年1月1日放假，1月9日上班\n":             "together",
		"2027/1/1,Fri,maybe\n":                         "line 1",
		"放假安排待定\n":                                     "no entry",
		strings.Repeat("2027/1/1,,off\n", 2*maxRows+1): "at most 20000 rows",
	} {
		if got, err := read(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.80q: %q, %v; want %s", text, got, err, want)
		}
	}
}

func TestOfficeForms(t *testing.T) {
	rows := [][]string{
		{"日期", "星期", "安排", "节日"},
		{"2027-01-01", "Fri", "休", "元旦"},
		{"2027-02-06", "Sat", "休", "春节"},
		{"2027-02-14", "Sun", "班", "春节"},
	}
	const seeds = 200
	refused := 0
	for seed := range uint64(seeds) {
		file, form := tabletest.Table(seed, rows, tabletest.Options{
			Fields: Format().Fields,
			Folded: []int{0},
			Dates:  []int{0},
		})
		if got, err := read(t, string(file)); err != nil {
			refused++
			t.Logf("%s: %v", form, err)
		} else if got != "01-01off 02-06off 02-14work" {
			t.Errorf("%s: %q", form, got)
		}
	}
	if t.Logf("%d of %d refused", refused, seeds); refused > seeds/20 {
		t.Fail()
	}
}

func FuzzRead(f *testing.F) {
	f.Add("节日,放假时间,补班\n元旦,2027年1月1日至3日,2027/1/9(周六)\n")
	f.Add("2027.1.1-1.3 休 元旦")
	f.Fuzz(func(t *testing.T, text string) { _, _ = read(t, text) }) // read checks that a node takes the result
}

func BenchmarkImportCalendar(b *testing.B) {
	for _, rows := range []int{365, 3650} {
		text := []byte("日期,类型\n")
		for i := range rows {
			text = time.Date(2027, 1, 1+i, 0, 0, 0, 0, time.UTC).AppendFormat(text, "2006/1/2,休\n")
		}
		b.Run(fmt.Sprint(rows), func(b *testing.B) {
			for b.Loop() {
				if _, err := read(b, string(text)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
