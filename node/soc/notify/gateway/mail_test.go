package gateway

import (
	"mime"
	"net"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestMailGreetsWithAFullNameOrAnAddress(t *testing.T) {
	for _, c := range [][4]string{
		{"SOC1.gd.gov.cn", "soc@example.gov.cn", "10.0.0.5", "soc1.gd.gov.cn"},
		{"soc1", "soc@example.gov.cn", "10.0.0.5", "example.gov.cn"},
		{"localhost.localdomain", "soc@example.gov.cn", "10.0.0.5", "example.gov.cn"},
		{"ecs-1.novalocal", "soc@example.gov.cn", "10.0.0.5", "example.gov.cn"},
		{"10.0.0.5", "soc@example.gov.cn", "10.0.0.5", "example.gov.cn"},
		{"soc_1.gd.gov.cn", "soc@intranet", "10.0.0.5", "[10.0.0.5]"},
		{"", "soc@广州.政务", "2001:db8::5", "[IPv6:2001:db8::5]"},
	} {
		if got := ehloName(c[0], c[1], &net.TCPAddr{IP: net.ParseIP(c[2]), Port: 1}); got != c[3] {
			t.Errorf("%q: %s", c, got)
		}
	}
}

func FuzzSubject(f *testing.F) {
	for _, title := range []string{"", "a\r\nBcc: b", strings.Repeat("告警", 50), "=?utf-8?q?a?=", "\x80\x80"} {
		f.Add(title)
	}
	f.Fuzz(func(t *testing.T, title string) {
		value := encodeSubject(title)
		for word := range strings.SplitSeq(value, "\r\n ") {
			text, err := new(mime.WordDecoder).DecodeHeader(word)
			if err != nil || !utf8.ValidString(text) || len("Subject: "+word) > 78 ||
				strings.ContainsAny(word, "\r\n") {
				t.Errorf("%q: %q, %v", title, word, err)
			}
		}
	})
}
