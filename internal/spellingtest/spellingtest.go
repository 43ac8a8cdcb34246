// Package spellingtest holds the one table of spellings with which tests try every parser, flag, parameter and
// configuration key that takes a time, a duration, a size or a network.
package spellingtest

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // the machine may lack the zone database
)

// Row lists spellings of one value.
type Row[T any] struct {
	Want      T
	Spellings []string
}

// Times have a date and a time of day.
var Times = []Row[time.Time]{
	{time.Date(2027, 1, 1, 19, 54, 5, 0, time.UTC), []string{
		"2027-01-02T03:54:05+08:00", "2027-01-01T19:54:05Z", "2027-01-02 03:54:05", "2027-01-02 03:54:05.000", "2027-01-02T03:54:05",
		"2027/1/2 3:54:05", "2027年1月2日 3时54分5秒", "２０２７－０１－０２　０３：５４：０５", "2027-01-02 03：54：05", "20270102-035405",
		"2027-01-02T03:54:05.000000+0800", "2027-01-01 19:54:05 +0000 UTC", "2027-01-02 03:54:05（北京时间）", "1798833245", "1798833245000",
		"2027 年 1 月 2 日 3 时 54 分 5 秒", "Sat Jan  2 03:54:05 CST 2027", "“2027-01-02 03:54:05”",
	}},
	{time.Date(2027, 1, 2, 7, 30, 0, 0, time.UTC), []string{
		"2027-01-02 15:30", "2027年1月2日下午3点30分", " 2027.1.2 15:30 ", "2027年1月2日下午三点半", "20270102T073000Z",
	}},
}

// Dates have no time of day. Want is the start of the day.
var Dates = []Row[time.Time]{
	{time.Date(2027, 1, 1, 16, 0, 0, 0, time.UTC), []string{
		"2027-01-02", "2027/1/2", "2027年1月2日", "2027 年 1 月 2 日", "２０２７／１／２", "2027。1。2", "20270102", "二〇二七年一月二日",
	}},
}

// Offsets are times that count from now, whatever the direction of their flag or parameter.
var Offsets = []Row[time.Duration]{
	{0, []string{"now", "现在"}},
	{-72 * time.Hour, []string{"now-3d", "3 days ago", "3 Days Ago", "3天前", "最近 3 天", "近3日", "-72h"}},
	{2 * time.Hour, []string{"now+2h", "in 2 hours", "两小时后"}},
}

// Durations are lengths of time.
var Durations = []Row[time.Duration]{
	{7 * 24 * time.Hour, []string{"168h", "168h0m0s", "7d", "7D", "７ｄ", "1w", "7 days", "7天", "7 天", "七天", "一周", "6d24h", "10,080 min"}},
	{36 * time.Hour, []string{"1.5d", "1d12h", "1 天 12 小时", "1 天 12 时", "1天半", "1 day, 12 hours"}},
	{90 * time.Minute, []string{"1h30m", "1。5h", "90 min", "1 h 30 min", "1小时30分钟", "一个半小时"}},
	{2 * time.Second, []string{"2s", "2.0 s", "两秒"}},
	{30 * time.Second, []string{"30s", "30秒", "半分钟", "30000 毫秒"}},
}

// Sizes are numbers of bytes.
var Sizes = []Row[int64]{
	{256 << 20, []string{"256MiB", "256 MiB", "256 MB", "256m", "２５６ＭＢ", "256兆", "0.25GiB", "262,144 KiB", "268_435_456B", "268435456 字节"}},
	{1536 << 20, []string{"1.5GiB", "1.5 GB", "1。5G"}},
	{1 << 20, []string{"1MiB", "1048576", "1024 KB"}},
}

// Networks are addresses and CIDR networks.
var Networks = []Row[string]{
	{"10.20.1.7", []string{"10.20.1.7", "１０．２０．１．７", "10。20。1。7", " 10.20.1.7\u200b", "10.20.1.7-10.20.1.7"}},
	{"10.20.1.0/24", []string{
		"10.20.1.0/24", "１０.２０.１.０／２４", "10.20.1.0/255.255.255.0", "10.20.1.*", "10.20.1.0-10.20.1.255", "10.20.1.0～255",
	}},
	{"2001:db8::/120", []string{"2001:db8::/120", "2001：db8：：／120", "2001:db8::-2001:db8::ff"}},
}

// Ranges take several CIDR networks.
var Ranges = []Row[[]string]{
	{[]string{"10.20.1.1", "10.20.1.2/31", "10.20.1.4/30"}, []string{
		"10.20.1.1-10.20.1.7", "10.20.1.1 - 10.20.1.7", "10.20.1.1-7", "10.20.1.1至10.20.1.7", "10.20.1.1——10.20.1.7", "10。20。1。1～7",
	}},
}

// Lists hold two networks.
var Lists = []Row[string]{
	{"10.1.0.0/16,10.2.0.9", []string{"10.1.0.0/16,10.2.0.9", "10.1.0.0/16，10.2.0.9", "10.1.*.*、10.2.0.9", "10.1.0.0/16 10.2.0.9"}},
}

// RuleLists are lists of the rule language.
var RuleLists = []Row[string]{
	{"[$DMZ,!10.1.2.0/24]", []string{"[$DMZ,!10.1.2.0/24]", "【$DMZ，！10.1.2.*】"}},
	{"!$HOME_NET", []string{"!$HOME_NET"}},
}

// Clocks are times of day.
var Clocks = []Row[string]{{"20:30", []string{"20:30", "２０：３０", "20:30:00", "晚上八点三十分", "8:30 pm"}}}

// ClockRanges are hours of each day.
var ClockRanges = []Row[string]{
	{"22:00-06:00", []string{"22:00-06:00", "22：00～6：00", "22点至次日6点"}},
	{"00:00-24:00", []string{"00:00-24:00"}},
}

// Periods are those of reports.
var Periods = []Row[string]{
	{"2026-09", []string{"2026-09", "2026/9", "2026 年 9 月", "September 2026"}},
	{"2026-W05", []string{"2026-W05", "2026 年第 5 周"}},
	{"2026-H2", []string{"2026-H2", "2026年下半年"}},
	{"2026-10-01_2026-10-07", []string{"2026-10-01_2026-10-07", "2026/10/1～2026/10/7", "2026 年 10 月 1 日至 10 月 7 日"}},
	{"2026-10-01_2026-10-07_acceptance", []string{"2026-10-01_2026-10-07_acceptance"}},
	{"last-month", []string{"last-month"}},
}

// Texts that must be refused.
var (
	BadTimes = []string{
		"soon", "2027-01-02 08:00-09:00", "2027-02-30", "01/02/2027", "2027-01-02 25:00", "43200", "now1h", "2日", "--1h",
		strings.Repeat("9", 5000),
	}
	BadDurations = []string{"soon", "d", "1M", "1个月", "1h30", "1,5h", "999999d", "106751d106751d", "一二天", strings.Repeat("1d", 5000)}
	BadSizes     = []string{"large", "MiB", "-1MiB", "1.5", "1,5G", "1e3", "8192PiB", "10Mbit"}
	BadNetworks  = []string{
		"10.20.1", "10.20.1.256", "10.20.1.0/33", "10.20.1.9-10.20.1.1", "10.20.1.1-::1", "010.20.1.1", "10.*.1.*", "10.20.1.0/255.0.255.0",
	}
)

// Each calls try with every spelling of rows.
func Each[T any](rows []Row[T], try func(text string, want T)) {
	for _, row := range rows {
		for _, text := range row.Spellings {
			try(text, row.Want)
		}
	}
}

// InEachZone runs the body of a top-level test under TZ=UTC and TZ=Asia/Shanghai. A process reads its zone once, so each
// run is a process of its own.
func InEachZone(t *testing.T, body func(t *testing.T)) {
	const childVariable = "SPELLINGTEST_OFFSET"
	if want := os.Getenv(childVariable); want != "" {
		if got := time.Now().Format("-07:00"); got != want {
			t.Fatalf("offset under TZ=%s = %s, want %s", os.Getenv("TZ"), got, want)
		}
		body(t)
		return
	}
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for zone, offset := range map[string]string{"UTC": "+00:00", "Asia/Shanghai": "+08:00"} {
		child := exec.CommandContext(t.Context(), program, "-test.v", "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), "TZ="+zone, childVariable+"="+offset)
		output, err := child.CombinedOutput()
		t.Logf("TZ=%s:\n%s", zone, output)
		if err != nil || !strings.Contains(string(output), "--- PASS: "+t.Name()) {
			t.Fatalf("the run under TZ=%s ended with %v, want it to pass", zone, err)
		}
	}
}
