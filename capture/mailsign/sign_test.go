package mailsign

import (
	"math/rand/v2"
	"testing"
	"time"

	"fengsui/capture/event"
)

func TestNoSignDecidesAlone(t *testing.T) {
	for _, r := range rules {
		if got := r.sign.Verdict(); got != "" && r.sign != spamFlag {
			t.Errorf("%s: got the verdict %q, want none", r.tag, got)
		}
	}
}

func TestAFurtherSignNeverClearsAMail(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func() Signs { return rules[random.IntN(len(rules))].sign }
	for range 2000 {
		var signs Signs
		for range 4 {
			signs |= pick()
		}
		more := pick()
		if signs.Verdict() != "" && (signs|more).Verdict() == "" {
			t.Fatalf("signs %b with %b: got no verdict, want one", signs, more)
		}
	}
}

func TestLookalikeDomains(t *testing.T) {
	m := &mail{ownDomains: []string{"qinghe.gov.cn", "waterworks.cn"}}
	for host, want := range map[string]bool{
		"qinghe-gov.cn": true, "qinghe.gov.cn.example.com": true, "qinghegov.cn": true, "qinghe.qov.cn": true,
		"waterw0rks.cn": true, "waterwroks.cn": true, "xn--waterwrks-57a.cn": true, "rnicrosoft.com": true,
		"waterworks.top": true, "mail.163.com.example.net": true,
		"qingke.gov.cn": false, "www.gov.uk": false, "nist.gov": false, "waterworks.com": false, "governor.example": false,
		"162.com": false, "mail.waterworks.cn": false, "gmail.com": false,
	} {
		if got := m.isLookalike(host); got != want {
			t.Errorf("isLookalike(%s) = %v, want %v", host, got, want)
		}
	}
}

func newMailEvent(from, subject string) *event.Event {
	e := &event.Event{}
	e.Reset("smtp", time.Time{})
	e.Str(event.EmailFromAddress, from)
	e.Str(event.EmailToAddress, "li@qinghe.gov.cn")
	e.Str(event.EmailSubject, subject)
	return e
}

func TestALogIsJudgedByItsFields(t *testing.T) {
	e := newMailEvent("管理员 <a@trade.example>", "邮箱即将停用")
	if got := Read(e).Verdict(); got != "" {
		t.Errorf("without a link: got %q, want no verdict", got)
	}
	e.Str(event.EmailURL, "https://login.example.net/")
	if got := Read(e).Verdict(); got != Phishing {
		t.Errorf("with a link: got %q, want %q", got, Phishing)
	}
}

func FuzzMark(f *testing.F) {
	f.Add("a <a@qinghe-gov.cn>", "邮箱停用", "a.html", []byte(`<a href="http://a.top/">www.gov.cn</a><form>`))
	f.Add("<@", "\xff", "a.zip", []byte("PK\x01\x02aaaaaaaaaaaaaaaaaaaaaaaa\xff\xffaaaaaaaaaaaaaaaaaaa.exe"))
	f.Add("(", "", "a.rar", []byte("Rar!\x00a.exe"))
	f.Fuzz(func(t *testing.T, from, subject, name string, data []byte) {
		e := newMailEvent(from, subject)
		e.Uint(event.EmailBytes, 1)
		content := Content{Header: func(string) []string { return nil }, Parts: []Part{{Name: name, Data: data}}}
		want := Find(e, content).Verdict()
		Mark(e, content)
		if got := Read(e).Verdict(); got != want {
			t.Errorf("got %q from the tags, want %q", got, want)
		}
	})
}
