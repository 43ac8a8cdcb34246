package duty

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/table/tabletest"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/storage/docstore/docstoretest"
)

// atCounty runs a test on Saturday 2000-01-01 at 08:00 in Beijing.
func atCounty(t *testing.T, test func(*testing.T, *Service)) {
	synctest.Test(t, func(t *testing.T) {
		s := docstoretest.New(t)
		people := directorytest.County(t, s)
		for _, p := range []directory.Person{{Name: "王伟", Unit: "office"}, {Name: "王伟", Unit: "school"}} {
			p.ID = "wang-" + p.Unit
			sure(people.Persons.Save(t.Context(), p))
		}
		test(t, New(s, people.View))
	})
}

// brief writes watches as "3.08 luo chen|": day, hour, and who holds each post.
func brief(watches []Watch) string {
	var list []string
	for _, w := range watches {
		text := strings.TrimSuffix(w.Start.Format("2.15:04"), ":00")
		for _, s := range w.Holders {
			text += " " + cmp.Or(s.Person, "-")
		}
		list = append(list, text)
	}
	return strings.Join(list, "|")
}

func stored(b *Service, from, to string) string {
	return brief(sure(b.Watches(timeAt(from, "08:00"), timeAt(to, "23:59"))))
}

func TestTablesAsOfficesWriteThem(t *testing.T) {
	const week = "1.08 zheng|2.08 zheng|3.08 chen|4.08 chen|5.08 chen|6.08 chen|7.08 chen"
	for name, c := range map[string][2]string{
		"title and leader": {
			"2000年1月值班表\n序号,日期,星期,带班领导,值班人员,联系电话\n1,2000/1/3,一,罗文斌,陈志远,10000000001\n2,2000.1.4,星期二,周建民,郑　凯,10000000002\n",
			"3.08 luo chen|4.08 zhou zheng",
		},
		"no year": {"日期,值班员\n12月31日（周五）,陈志远\n1月1日 星期六,郑 凯\n", "31.08 chen|1.08 zheng"},
		"ranges": {
			"日期,值班员\n1月3日-4日,陈志远\n2000-01-05至2000-01-06,郑凯\n2000/1/7-2000/1/8,林楚珊\n2000-01-09～01-10,罗文斌\n",
			"3.08 chen|4.08 chen|5.08 zheng|6.08 zheng|7.08 lin|8.08 lin|9.08 luo|10.08 luo",
		},
		"month in the title": {
			"2000年2月值班表\n制表：1999年12月20日\n日期,星期,值班员\n1日,二,陈志远\n2,三,郑凯\n3-4日,,林楚珊\n",
			"1.08 chen|2.08 zheng|3.08 lin|4.08 lin",
		},
		"dates as weekdays": {"日期,星期,值班员\n2000-01-03,36528,陈志远\n2000-01-04,2000-01-04,郑凯\n", "3.08 chen|4.08 zheng"},
		"month in words":    {"二〇〇〇年一月值班表\n日期,值班员\n4号,陈志远\n", "4.08 chen"},
		"list of days":      {"时间,值班员\n1月3日、5日,陈志远\n1月4日,郑凯\n", "3.08 chen|4.08 zheng|5.08 chen"},
		"first and last day": {
			"开始日期,结束日期,星期,值班员\n2000-01-07,2000-01-10,周一至周五,陈志远\n2000-01-07,2000-01-10,周末,郑凯\n",
			"7.08 chen|8.08 zheng|9.08 zheng|10.08 chen",
		},
		"shifts in rows": {
			"日期,班次,时间,值班员\n2000-01-03,白班,8：30—17：30,陈志远\n,夜班,17:30-次日8:30,郑凯\n2000-01-04,白班,,同上\n,夜班,,无\n",
			"3.08:30 chen|3.17:30 zheng|4.08:30 zheng|4.17:30 -",
		},
		"shifts in columns": {
			"日期,带班领导,白班（9点-晚9点）,夜班（21:00-9:00）,白班电话\n2000-01-03,罗文斌,陈志远,郑凯,10000000001\n",
			"3.09 luo chen|3.21 luo zheng",
		},
		"usual hours": {"日期,白班,夜班\n2000-01-03,陈志远,郑凯\n", "3.08 chen|3.20 zheng"},
		"three shifts": {
			"日期,班次,开始时间,结束时间,姓名\n2000-01-03,夜班,0:00,8:00,陈志远\n2000-01-03,早班,8:00,16:00,郑凯\n2000-01-03,中班,16:00,24:00,林楚珊\n",
			"3.00 chen|3.08 zheng|3.16 lin",
		},
		"one whole day": {
			"日期,班次,值班员\n2000-01-03,24小时,陈志远\n2000-01-04,白班,郑凯\n2000-01-04,夜班,林楚珊\n2000-01-05,夜班,罗文斌\n",
			"3.08 chen|4.08 zheng|4.20 lin|5.08 -|5.20 luo",
		},
		"several in a cell": {
			"日期,值班员\n2000-01-03,陈志远、郑凯\n2000-01-04,郑　凯　林楚珊\n2000-01-05,\"林楚珊 100-0000-0004\n陈志远（10000000001）\"\n2000-01-06,陈志远\n",
			"3.08 chen zheng|4.08 zheng lin|5.08 lin chen|6.08 chen",
		},
		"numbered columns":  {"日期,值班员1,值班员2\n2000-01-03,陈志远,郑凯\n", "3.08 chen zheng"},
		"one heading twice": {"日期,值班人员,值班人员\n2000-01-03,陈志远,郑凯\n", "3.08 chen zheng"},
		"shift in brackets": {"日期,值班人员（白班）,值班人员（夜班）\n2000-01-03,陈志远,郑凯\n", "3.08 chen|3.20 zheng"},
		"shifts below post": {"日期,带班领导,值班人员,\n,,白班,夜班\n2000-01-03,罗文斌,陈志远,郑凯\n", "3.08 luo chen|3.20 luo zheng"},
		"posts below shift": {
			"日期,白班,,夜班,\n,带班领导,值班员,带班领导,值班员\n2000-01-03,罗文斌,陈志远,周建民,郑凯\n", "3.08 luo chen|3.20 zhou zheng",
		},
		"names below posts": {
			"日期,带班领导,,值班人员,\n,姓名,电话,姓名,电话\n2000-01-03,罗文斌,10000000003,陈志远,10000000001\n", "3.08 luo chen",
		},
		"cells like headings": {"日期,班次,岗位,姓名\n2000-01-03,白班,值班员,陈志远\n,夜班,值班员,郑凯\n", "3.08 chen|3.20 zheng"},
		"merged headings":     {"日期,带班领导,带班领导,值班员\n日期,姓名,电话,值班员\n2000-01-03,罗文斌,10000000003,陈志远\n", "3.08 luo chen"},
		"posts in rows":       {"日期,岗位,姓名\n2000-01-03,带班领导,罗文斌\n2000-01-03,值班员,王伟（教育局）\n", "3.08 luo wang-school"},
		"weekdays":            {"星期,值班员\n周一至周五,陈志远\n周六、日,郑凯\n", week},
		"english":             {"weekday,officer,backup\nMon-Fri,chen,\n\"Saturday, Sunday\",zheng,\n", week},
		"weekdays across":     {"岗位,周一,周二,周三,周四,周五,周六,周日\n值班员,陈志远,陈志远,陈志远,陈志远,陈志远,郑凯,郑凯\n", week},
		"dates across": {
			"班次,1月3日,1月4日\n带班领导,罗文斌,周建民\n白班,陈志远,郑凯\n夜班,林楚珊,陈志远\n",
			"3.08 luo chen|3.20 luo lin|4.08 zhou zheng|4.20 zhou chen",
		},
	} {
		t.Run(name, func(t *testing.T) {
			atCounty(t, func(t *testing.T, b *Service) {
				done, err := b.Import(t.Context(), []byte(c[0]), nil, false)
				if got := brief(done.Watches); err != nil || got != c[1] || !done.Applied {
					t.Fatalf("got  %s\nwant %s\n%v %v", got, c[1], done.Faults, err)
				}
				if got := brief(sure(b.Watches(done.Watches[0].Start,
					done.Watches[len(done.Watches)-1].End))); got != c[1] {
					t.Errorf("stored: %s", got)
				}
			})
		})
	}
}

func TestATitleGivesNoWrongDays(t *testing.T) {
	atCounty(t, func(t *testing.T, b *Service) {
		for file, want := range map[string]string{
			"1999年1月值班表\n日期,值班员\n1月4日,郑凯\n":        "ended on 1999-01-04",
			"2000年1月值班表\n日期,值班员\n31日,郑凯\n1日,陈志远\n": "begin anew",
			"1月至2月值班表\n日期,值班员\n4日,郑凯\n":            "write the date like",
			"2000年1月值班表\n日期,值班员\n1.4,郑凯\n":         "write the date like",
		} {
			if done := sure(b.Import(t.Context(), []byte(file), nil,
				true)); len(done.Faults) != 1 || !strings.Contains(done.Faults[0].Text, want) {
				t.Errorf("%q: %+v; want %q", file, done.Faults, want)
			}
		}
	})
}

func TestABadRowPutsNothingInForce(t *testing.T) {
	atCounty(t, func(t *testing.T, b *Service) {
		for row, want := range map[string]string{
			"2000-01-04,,,张三":                       `"张三" is not a person`,
			"2000-01-04,,,王伟":                       "2 persons of the directory",
			"2000-01-04,,,陈志远（上午）":                  `"上午" is not a person`,
			"2000-01-04,,,10000000001":              "names nobody",
			"2000-01-04,,,陈志远、郑凯、林楚珊、罗文斌":           "too many persons",
			"2000-01-04,周三,,郑凯":                     "is a Tuesday",
			"1月4日（周三）,,,郑凯":                         "is a Tuesday",
			"2000-01-04,36528,,郑凯":                  "is a Tuesday",
			"2000-01-04,节日,,郑凯":                     "write weekdays",
			"2月30日,,,郑凯":                            "no such day",
			"1/4,,,郑凯":                              "write the date like",
			"1月9日-1月4日,,,郑凯":                        "ends before",
			"2020-01-04,,,郑凯":                       "400 days",
			"2000-01-04,,中班,郑凯":                     "give the hours",
			"2000-01-04,,8:00-25:00,郑凯":             "no such time",
			"2000-01-04,,8:00-12:00 14:00-18:00,郑凯": "one shift's hours",
			",周二,,郑凯":                               "no date",
		} {
			done, err := b.Import(t.Context(), []byte("日期,星期,班次,值班员\n2000-01-03,,,陈志远\n"+row+"\n"), nil, false)
			if err != nil || len(done.Faults) != 1 || done.Faults[0].Row != 3 ||
				!strings.Contains(done.Faults[0].Text, want) || done.Applied {
				t.Errorf("%s: %+v, %v; want %q", row, done.Faults, err, want)
			}
		}
		for _, file := range []string{
			"日期,值班员\n",
			"日期,谁\n2000-01-03,陈志远\n",
			"日期,值班员\n1999-12-03,陈志远\n",
			"值班员\n陈志远\n",
			"甲,乙\n1,2\n",
			strings.Repeat("a", TableBytesMax+1),
		} {
			if done, err := b.Import(t.Context(), []byte(file), nil, false); err == nil && len(done.Faults) == 0 {
				t.Errorf("%.40q was taken", file)
			}
		}
		done := sure(b.Import(t.Context(), []byte("日期,谁\n2000-01-03,陈志远\n"), table.Mapping{"谁": Officer}, true))
		if brief(done.Watches) != "3.08 chen" || sure(b.Latest()) != nil {
			t.Errorf("a trial with a mapping: %+v", done)
		}
	})
}

func TestATableOfDatesSetsOnlyItsDays(t *testing.T) {
	atCounty(t, func(t *testing.T, b *Service) {
		sure(b.Import(t.Context(), []byte("日期,值班员\n1999-12-31,林楚珊\n2000-01-01,林楚珊\n"), nil, false))
		if got := stored(b, "1999-12-31", "2000-01-03"); got != "31.08 lin|1.08 lin|2.08 -|3.08 -" {
			t.Errorf("after its end: %s", got)
		}
		sure(0, b.SetRoster(t.Context(), Roster{
			From:   "2000-01-01",
			Shifts: []Shift{officers("08:00", "chen", "zheng", "luo")},
		}))
		for range 2 {
			sure(b.Import(t.Context(), []byte("日期,值班员\n1999-12-31,周建民\n1月2日,周建民\n1月4日-5日,周建民\n"), nil, false))
			if got := stored(b, "1999-12-31",
				"2000-01-07"); got != "31.08 lin|1.08 chen|2.08 zhou|3.08 luo|4.08 zhou|5.08 zhou|6.08 luo|7.08 chen" {
				t.Errorf("over a rotation: %s", got)
			}
		}
	})
}

func yearTable(days int) []byte {
	file := []byte("日期,带班领导,白班,夜班\n")
	for i := range days {
		file = fmt.Appendf(file, "%s,罗文斌,%s,郑凯\n", formatDate(time.Now().AddDate(0, 0, i)),
			[]string{"陈志远", "林楚珊", "周建民"}[i%3])
	}
	return file
}

// The first releases read only these fields, and their API takes at most 62 persons for a post.
func TestAYearIsStoredAsEarlierReleasesReadIt(t *testing.T) {
	atCounty(t, func(t *testing.T, b *Service) {
		sure(b.Import(t.Context(), yearTable(366), nil, false))
		for from, r := range sure(b.rosters.All()) {
			var old struct {
				ID, From, Changed string
				Version           int
				Shifts            []struct {
					Name, Start string
					Turns       []struct {
						Post    string
						Persons []string
					}
				}
			}
			in := json.NewDecoder(strings.NewReader(string(sure(json.Marshal(r)))))
			in.DisallowUnknownFields()
			if err := in.Decode(&old); err != nil || old.From != from || len(old.Shifts[0].Turns[0].Persons) > 62 {
				t.Errorf("%s: %+v, %v", from, old, err)
			}
		}
		if got := stored(b, "2000-12-31", "2001-01-01"); got != "31.08 luo zhou|31.20 luo zheng|1.08 - -|1.20 - -" {
			t.Error(got)
		}
	})
}

func TestSavedFormsGiveTheSameRoster(t *testing.T) {
	atCounty(t, func(t *testing.T, b *Service) {
		rows := [][]string{
			{"日期", "班次", "时间", "带班领导", "值班员"},
			{"2000-01-03", "白班", "08:00-20:00", "罗文斌", "陈志远"},
			{"2000-01-03", "夜班", "20:00-08:00", "罗文斌", "郑凯"},
			{"2000-01-04", "白班", "08:00-20:00", "周建民", "林楚珊、郑凯"},
			{"2000-01-04", "夜班", "20:00-08:00", "周建民", "陈志远"},
		}
		const forms, want = 300, "3.08 luo chen|3.20 luo zheng|4.08 zhou lin zheng|4.20 zhou chen"
		refused := 0
		for seed := range uint64(forms) {
			file, form := tabletest.Table(seed, rows, tabletest.Options{
				Fields: Fields(),
				Folded: []int{0, 2},
				Dates:  []int{0},
			})
			if done, err := b.Import(t.Context(), file, nil, true); err != nil || len(done.Faults) > 0 {
				refused++
				t.Logf("%s: %v %v", form, done.Faults, err)
			} else if got := brief(done.Watches); got != want {
				t.Errorf("%s: %s", form, got)
			}
		}
		if t.Logf("%d forms, %d refused", forms, refused); refused > forms/20 {
			t.Error("more than 5 % were refused")
		}
	})
}

func FuzzImport(f *testing.F) {
	s := docstoretest.New(f)
	b := New(s, directorytest.County(f, s).View)
	f.Add(yearTable(3))
	f.Add([]byte("星期,班次,值班员\n周一至五,全天 9点,chen\n周末,夜班,chen/lin\n周日,白班(8:00-17:00),luo\n"))
	f.Fuzz(func(t *testing.T, file []byte) {
		done, err := b.Import(t.Context(), file, nil, true)
		if err == nil && (len(done.Faults) == 0) != (len(done.Watches) > 0) {
			t.Errorf("%d faults and %d watches", len(done.Faults), len(done.Watches))
		}
	})
}

func BenchmarkImportRoster(b *testing.B) {
	s := docstoretest.New(b)
	service := New(s, directorytest.County(b, s).View)
	for _, days := range []int{31, 310} {
		b.Run(fmt.Sprint(days, " days"), func(b *testing.B) {
			for file := yearTable(days); b.Loop(); {
				if done := sure(service.Import(b.Context(), file, nil, true)); len(done.Watches) != 2*days {
					b.Fatal(done.Faults)
				}
			}
		})
	}
}
