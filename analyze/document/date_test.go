package document

import (
	"strings"
	"testing"
	"time"

	"fengsui/analyze/document/table/tabletest"
	"fengsui/analyze/document/usertext"
)

func TestDatesAsPeopleWriteThem(t *testing.T) {
	china := time.FixedZone("", 8*3600)
	f := func(want string, clock bool, texts ...string) {
		t.Helper()
		for _, s := range texts {
			if d, err := ParseDate(s, china); err != nil || d.In(china).Format(time.DateTime) != want ||
				d.HasClock != clock {
				t.Errorf("%q: %v, %v; want %s", s, d, err, want)
			}
		}
	}
	f("2026-01-05 00:00:00", false, "2026-01-05", "2026/1/5", "2026.1.5", "2026.01.05.", "2026年1月5日", "2026 年 1 月 5 号",
		"20260105", "46027", "２０２６／１／５",
		"二〇二六年一月五日", "2026年1月5日（星期一）", "2026/1/5 周一", "5-Jan-26", "January 5, 2026", "Mon, 5 Jan 2026")
	f("2026-12-21 00:00:00", false, "21/12/2026", "12/21/2026", "二〇二六年十二月二十一日")
	f("2026-01-05 18:00:00", true, "2026/1/5 18:00", "46027.75", "2026年1月5日18时", "2026年1月5日 下午6:00",
		"2026-01-05T10:00:00Z", "2026-01-05 6:00:00 PM",
		"20260105180000", "2026-01-05T18:00:00.000+08:00", "2026-01-05 05:00 -0500", "2026-01-05 18:00 UTC+8")
	f("2026-01-06 00:00:00", true, "2026年1月5日24时", "2026-01-05 24:00")
	for s, want := range map[string]string{
		"01/02/2026":              "told apart",
		"2026-02-30":              "not a date",
		"2026":                    "not a date",
		"12345":                   "not a date",
		"1月5日":                    "not a date",
		"26/1/5":                  "not a date",
		"2026-01-05 25:00":        "not a date",
		"2026-01-05 至 2026-01-07": "not a date",
		"2026-01-051":             "not a date",
		"":                        "not a date",
	} {
		if d, err := ParseDate(s, china); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v; want %q", s, d, err, want)
		}
	}
}

func FuzzParseDate(f *testing.F) {
	f.Add("2026年1月5日 下午6:00")
	f.Add("46027.75")
	f.Fuzz(func(t *testing.T, s string) {
		if d, err := ParseDate(s, time.UTC); err == nil && d.Year() < 1900 {
			t.Errorf("%q is %v", s, d)
		}
	})
}

func TestFolding(t *testing.T) {
	for got, want := range map[string]string{
		usertext.Fold("\u202d１０．０．０．１\u00a0"): "10.0.0.1",
		usertext.Fold("020—8313"):             "020-8313",
		usertext.FoldName("李　四\u200b"):        "李四",
		usertext.FoldName(" ＯＡ  系统（一期） "):     "OA 系统（一期）",
		usertext.Heading("* IP 地址（必填）："):      "ip地址",
		usertext.Heading("Asset_Name"):        "assetname",
	} {
		if got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestEveryFormOfATextIsDecoded(t *testing.T) {
	const clean = "# 封禁名单\n45.33.10.7\n45.33.11.0/24"
	for seed := range uint64(300) {
		file, form := tabletest.Text(seed, clean+"\n")
		if got, _, err := usertext.Decode(file); err != nil || strings.TrimRight(string(got), "\n") != clean ||
			string(usertext.PlainText(file)) != string(got) {
			t.Fatalf("seed %d (%s): %q, %v", seed, form, got, err)
		}
	}
}
