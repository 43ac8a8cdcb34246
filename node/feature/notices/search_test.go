package notices

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/soc/cases"
	"fengsui/node/storage/eventstore/logsql"
)

func TestANoticeSearchesAllThatIsKept(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.connect(countyA, 45*day, "10.1.1.7", controller)
		s.connect(countyB, 400*day, "10.2.1.7", controller)
		s.connect(countyC, 183*day, "10.3.1.7", ordinary)
		s.connect(countyC, 0, "10.3.1.7", ordinary)
		number := s.handle(shortNotice, ActRequest{})
		s.checkCounties(number, "found 1 1, found 1 1, clear 0 0")
		s.checkReply(number, "回查了所存的全部流量和日志记录", "日志 1999-07-02、2000-01-01|所存 2 天记录中未发现")
		checkEqual(t, "days", s.view(number).Act.Days, "0")
	})
}

func TestOneSearchServesAllOpenNotices(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.statuses[province] = "answered"
		var numbers []string
		for i := range 5 {
			numbers = append(numbers, s.handle(fmt.Sprintf("木马回连 203.0.113.%d", 101+i), ActRequest{}))
			s.runFor(3 * pollInterval)
		}
		s.runFor(5 * time.Minute)
		var listed []int
		s.editAnswer = func(r api.QueryRequest, _ *api.QueryResult) {
			if r.Store == logsql.Logs && strings.Contains(r.Expr, "destination.ip:in") {
				listed = append(listed, strings.Count(r.Expr, "203.0.113."))
			}
		}
		s.connect(countyA, 0, "10.1.1.7", "203.0.113.102")
		s.connect(countyB, 0, "10.2.1.7", "203.0.113.105")
		s.runFor(time.Minute)
		if len(listed) == 0 || len(listed) > 2 || slices.Min(listed) != len(numbers) {
			t.Errorf("got queries for %v values in a minute, want one or two for all %d", listed, len(numbers))
		}
		for i, want := range []string{"0 0", "1 0", "0 0", "0 0", "0 1"} {
			sites := s.view(numbers[i]).Sites
			checkEqual(t, numbers[i], fmt.Sprint(len(sites[1].Tickets), len(sites[2].Tickets)), want)
		}
	})
}

func TestAnOpenNoticeOfTheLastReleaseIsSearchedAgainInFull(t *testing.T) {
	for days, want := range map[int]string{30: "found 1 1", 7: "no_data 0 0"} {
		runAtSite(t, func(t *testing.T, s *testSite) {
			s.connect(countyA, 45*day, "10.1.1.7", controller)
			saved := must(s.Save(t.Context(), officer, Source{Text: shortNotice}))
			former := &decision{At: time.Now().UTC(), Ticked: []int{0}, Since: saved.Opened.AddDate(0, 0, -days)}
			if err := s.addEntries(t.Context(), officer, saved.Number, cases.NoticeChange{}, entry{Decision: former}); err != nil {
				t.Fatal(err)
			}
			s.runFor(5 * pollInterval)
			s.checkCounties(saved.Number, want+", no_data 0 0, no_data 0 0")
		})
	}
	runAtSite(t, func(_ *testing.T, s *testSite) {
		s.connect(countyA, 45*day, "10.1.1.7", controller)
		number := s.handle(shortNotice, ActRequest{Days: 30})
		s.runFor(time.Minute)
		s.checkCounties(number, "no_data 0 0, no_data 0 0, no_data 0 0")
	})
}

func TestADigestThatWasNotComputedIsNotCalledAbsent(t *testing.T) {
	sha1 := testDigest[:40]
	runAtSite(t, func(_ *testing.T, s *testSite) {
		download := []string{
			"store", logsql.Events, "kind", "fileinfo", "source.ip", "10.1.1.7", "file.hash.sha256", strings.Repeat("ab", 32),
		}
		s.addEvent(countyA, 3*day, download...)
		s.addEvent(countyA, day, append(download, "file.hash.sha1", strings.Repeat("ab", 20))...)
		s.addEvent(countyB, day, append(download, "file.hash.sha1", strings.Repeat("ab", 20))...)
		s.addEvent(countyC, day, append(download, "file.hash.sha1", sha1)...)
		number := s.handle("恶意样本 SHA1："+sha1, ActRequest{})
		s.runFor(time.Minute)
		s.checkCounties(number, "partial 0 0, clear 0 0, found 1 1")
		s.checkReply(number, "1999-12-29 07:59 至 1999-12-29 08:00 流量中的文件未计算 SHA-1，无法回查", sha1+"|部分记录未计算此类摘要，无法回查")

		number = s.handle("恶意样本 SHA256："+testDigest, ActRequest{})
		s.checkCounties(number, "clear 0 0, clear 0 0, clear 0 0")
	})
}

func TestADigestThatLogsLackIsNotCalledAbsent(t *testing.T) {
	other := strings.Repeat("AB", 32)
	runAtSite(t, func(_ *testing.T, s *testSite) {
		s.addEvent(countyA, day, "store", logsql.Logs, "winlog.event_data.Hashes", "SHA256="+other+",IMPHASH="+other[:32])
		s.addEvent(countyB, day, "store", logsql.Logs, "winlog.event_data.Hashes", "SHA1="+other[:40]+",SHA256="+other)
		s.addEvent(countyC, day, "store", logsql.Logs, "process.hash.sha256", other)
		for text, want := range map[string]string{
			"恶意样本 SM3：" + testDigest:       "partial 0 0, partial 0 0, partial 0 0",
			"恶意样本 SHA1：" + testDigest[:40]: "partial 0 0, clear 0 0, partial 0 0",
			"恶意样本 SHA256：" + testDigest:    "clear 0 0, clear 0 0, clear 0 0",
		} {
			number := s.handle(text, ActRequest{})
			s.runFor(time.Minute)
			s.checkCounties(number, want)
			if strings.HasPrefix(want, "partial") {
				s.checkReply(number, "日志中的文件未计算")
			}
		}
	})
}

func TestAHitNamesWhatTheHostHasMet(t *testing.T) {
	toPort := func(port string) []string { return []string{"destination.ip", "203.0.113.7", "destination.port", port} }
	for _, c := range []struct {
		text, want string
		events     [][]string
	}{
		{"恶意IP：203.0.113.7:8443", "203.0.113.7:22", [][]string{toPort("22")}},
		{"恶意IP：203.0.113.7:8443", "203.0.113.7:22,443", [][]string{toPort("443"), toPort("22")}},
		{"恶意IP：203.0.113.7:8443", "203.0.113.7:8443", [][]string{toPort("22"), toPort("8443")}},
		{"恶意IP：203.0.113.7:8443", "203.0.113.7", [][]string{toPort("")}},
		{"恶意IP：203.0.113.0/28", "203.0.113.7", [][]string{toPort("22"), toPort("443")}},
		{"恶意IP：203.0.113.0/28", "203.0.113.7 203.0.113.9", [][]string{toPort("22"), {"destination.ip", "203.0.113.9"}}},
		{"恶意域名：bad.example:8443", "bad.example", [][]string{{"dns.question.name", "bad.example"}}},
		{"恶意链接：https://bad.example/a.exe", "bad.example", [][]string{{"tls.client.server_name", "bad.example"}}},
		{"恶意链接：http://203.0.113.7/a.exe", "203.0.113.7:22", [][]string{toPort("22")}},
		{
			"恶意链接：http://203.0.113.7/a.exe", "http://203.0.113.7/a.exe",
			[][]string{append(toPort("80"), "url.domain", "203.0.113.7", "url.path", "/a.exe")},
		},
	} {
		t.Run(c.text+" "+c.want, func(t *testing.T) {
			runAtSite(t, func(t *testing.T, s *testSite) {
				for _, fields := range c.events {
					s.addEvent(countyA, day, append([]string{"source.ip", "10.1.1.7"}, fields...)...)
				}
				number := s.handle(c.text, ActRequest{})
				s.checkReply(number, "|10.1.1.7|"+c.want+"|")
				r := must(s.readRecord(t.Context(), officer, number))
				text := r.describeHosts(groupByHost(countyA, r.listHits(countyA)))
				if !strings.Contains(text, "命中 "+c.want+"。") {
					t.Errorf("got the ticket %s, want 命中 %s", text, c.want)
				}
			})
		})
	}
}

func TestASiteIsNotClearUntilItsOldestMonthIsSearched(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		for _, age := range []time.Duration{0, 45 * day, 180 * day} {
			s.connect(countyA, age, "10.1.1.7", ordinary)
			s.connect(countyB, age, "10.2.1.7", ordinary)
		}
		s.connect(countyC, 0, "10.3.1.7", controller)
		var starts []time.Time
		s.editAnswer = func(r api.QueryRequest, result *api.QueryResult) {
			if !strings.Contains(r.Expr, "destination.ip:in") || r.Store != logsql.Logs {
				return
			}
			if r.Scope == "subtree" {
				starts = append(starts, r.Since)
			}
			for i, site := range result.Sites {
				if time.Since(r.Since) > 100*day && site.Site != countyB.String() && site.Status == "answered" {
					result.Sites[i].Status = "late"
				}
			}
		}
		number := s.handle(shortNotice, ActRequest{})
		s.checkCounties(number, "partial 0 0, clear 0 0, found 1 1")
		if len(starts) != 3 || !slices.IsSortedFunc(starts, func(a, b time.Time) int { return b.Compare(a) }) {
			t.Errorf("got queries since %v, want the three months with events, the newest first", starts)
		}
		s.editAnswer = nil
		s.runFor(time.Minute)
		s.checkCounties(number, "clear 0 0, clear 0 0, found 1 1")
	})
}

func TestANoticeWithTooManyValuesIsRefused(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		var text strings.Builder
		for i := range maxValues + 1 {
			fmt.Fprintf(&text, "45.%d.%d.7\n", i/250, i%250)
		}
		for _, source := range []Source{{Text: text.String()}, {File: &api.PolicyFile{Name: "a.txt", Content: []byte(text.String())}}} {
			if _, err := s.Preview(t.Context(), source); api.CodeOf(err) != api.CodeBadRequest || !strings.Contains(err.Error(), "up to 2000") {
				t.Errorf("got %v, want a refusal that names the limit", err)
			}
		}
	})
}
