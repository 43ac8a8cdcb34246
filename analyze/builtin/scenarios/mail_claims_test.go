package scenarios

import (
	"strings"
	"testing"
	"time"

	"fengsui/analyze/specimen"
	"fengsui/capture/proto/mime"
)

const ownPass = "Authentication-Results: mx.qinghe.gov.cn; spf=pass; dkim=pass; dmarc=pass"

func TestNoClaimOfTheSenderHidesAMail(t *testing.T) {
	addField := func(field string) func(*sampleMail) {
		return func(m *sampleMail) { m.header = append([]string{field}, m.header...) }
	}
	for claim, change := range map[string]func(*sampleMail){
		"a foreign pass":   addField("Authentication-Results: out.example.net; dmarc=pass; arc=pass"),
		"our own pass":     addField(ownPass + "\nReceived: from a ([10.0.0.1]) by mx.qinghe.gov.cn"),
		"List-Id":          addField("List-Id: <a.example.net>"),
		"List-Unsubscribe": addField("List-Unsubscribe: <https://a.example.net/>"),
		"Resent-From":      addField("Resent-From: a@example.net"),
		"SRS":              func(m *sampleMail) { m.envelope = "SRS0=a=b=" + m.envelope },
		"a warning":        func(m *sampleMail) { m.body += "\n。警惕诈骗，谨防上当。" },
	} {
		mails := readSampleMails(t)
		r := newRecording().between(outsideHost, mailServer)
		firstPort := r.clientPort + 1
		r.repeat(len(mails), time.Minute, func(i int) {
			change(&mails[i])
			r.sendMail(mails[i].envelope, mails[i].format(t, false))
		})
		got := make([]string, len(mails))
		for _, a := range r.collectAlerts(t) {
			got[a.Src.Port()-firstPort] += a.Rule
		}
		for i, m := range mails {
			if m.want != "" && got[i] != m.want {
				t.Errorf("%s, with %s: got %q, want %q", m.name, claim, got[i], m.want)
			}
		}
	}
}

func TestOnlyOurOwnServerVerifiesASender(t *testing.T) {
	const (
		entry  = "Received: from out ([203.0.113.9]) by mx.qinghe.gov.cn with ESMTP\n"
		inner  = "Received: from mx ([10.0.0.1]) by store.qinghe.gov.cn\n"
		result = "Authentication-Results: mx.qinghe.gov.cn; "
		text   = "Return-Path: <b@esp.example>\nFrom: a@city.gov.cn\nTo: li@qinghe.gov.cn\nSubject: 收款账户变更\n\n请知悉。\n"
	)
	for header, want := range map[string]string{
		ownPass + "\n" + entry:                                        "",
		inner + ownPass + "\n" + entry:                                "",
		result + "dkim=pass header.d=city.gov.cn\n" + entry:           "",
		entry + ownPass + "\n" + entry:                                "fraud",
		result + "spf=pass; dkim=pass header.d=esp.example\n":         "fraud",
		result + "dmarc=pass header.from=esp.example\n":               "fraud",
		result + "spf=none smtp.mailfrom=\"; dmarc=pass \"@a.cn\n":    "fraud",
		"Authentication-Results: mx.qinghe.gov.cn.a.cn; dmarc=pass\n": "fraud",
	} {
		if got := mime.ReadSaved([]byte(header + text)).Signs().Verdict(); string(got) != want {
			t.Errorf("%q: got %q, want %q", header, got, want)
		}
	}
}

func TestARefusedLoginDoesNotMakeASenderOurOwn(t *testing.T) {
	const text = "From: hr@qinghe.gov.cn\r\nTo: li@qinghe.gov.cn\r\nSubject: 补贴申领\r\n\r\n请立即扫码。\r\n"
	checkTrafficCases(t, []trafficCase{{"refused", "mail-phishing", func(r *recording) {
		r.between(outsideHost, mailServer).sendMail("hr@qinghe.gov.cn", text, acceptSMTPLogin("hr", "x")[0], "<535 no\r\n")
	}}})
}

func TestAForgedEnvelopeDoesNotHideAFraud(t *testing.T) {
	const text = "From: cw@qinghe.gov.cn\r\nTo: li@qinghe.gov.cn\r\nSubject: 收款账户变更\r\n\r\n请知悉。\r\n"
	send := func(client, envelope string) func(*recording) {
		return func(r *recording) { r.between(client, mailServer).sendMail(envelope, text) }
	}
	checkTrafficCases(t, []trafficCase{
		{"our domain", "mail-fraud", send(outsideHost, "cw@qinghe.gov.cn")},
		{"no sender", "mail-fraud", send(outsideHost, "")},
		{"from inside", "", send(insideClient, "cw@qinghe.gov.cn")},
	})
}

func TestAVerifiedServiceMayAskToConfirmAnAddress(t *testing.T) {
	const header = ownPass + "\nFrom: n@wiki.example\nTo: li@qinghe.gov.cn\n\n"
	for text, want := range map[string]string{
		"Until you confirm your email, editing is restricted. Click https://wiki.example/c":  "",
		"Until you confirm your email, editing is restricted. Click https://other.example/c": "phishing",
		"Verify your email or it will be suspended. Click https://wiki.example/c":            "phishing",
	} {
		if got := mime.ReadSaved([]byte(header + text)).Signs().Verdict(); string(got) != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestASavedMailGetsTheVerdictOfTheWire(t *testing.T) {
	knowledge, err := specimen.CompileTraits()
	if err != nil {
		t.Fatal(err)
	}
	for i, m := range readSampleMails(t) {
		got := ""
		for _, reason := range knowledge.Analyze("a.eml", []byte(m.format(t, i%2 == 0))).Parts[0].Reasons {
			if strings.HasPrefix(reason.Trait, "mail-") {
				got += reason.Trait
			}
		}
		if got != m.want {
			t.Errorf("%s: got %q, want %q", m.name, got, m.want)
		}
	}
}
