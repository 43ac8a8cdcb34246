package dnswatch

import (
	"crypto/sha256"
	"fmt"
	"net/netip"
	"testing"
	"time"
)

func model(t testing.TB) *Model {
	t.Helper()
	m, err := Shipped()
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestSplit(t *testing.T) {
	for text, want := range map[string]string{
		"A.b.Example.COM.cn.": "{a.b example com.cn} true",
		"d1x9.cloudfront.net": "{d1x9 cloudfront net} true",
		"a.qzx.ddns.net":      "{a qzx ddns.net} true",
		"qzx.bazar":           "{ qzx bazar} true",
		"wpad":                "{ wpad } false",
		"xn--fiq228c.cn":      "{ xn--fiq228c cn} false",
		"pc.local":            "{ pc local} false",
		"":                    "{  } false",
	} {
		if n := Split(text); fmt.Sprint(n, n.IsScorable()) != want {
			t.Errorf("%q is %v %v, want %s", text, n, n.IsScorable(), want)
		}
	}
}

func TestWatchersTellAbuseFromItsLookalike(t *testing.T) {
	m := model(t)
	for _, abuse := range []bool{true, false} {
		generated, tunnel, flux, forgery := &Generated{}, &Tunnel{}, &Flux{}, &Forgery{}
		var found [4]bool
		for i := range 60 {
			at, label := time.UnixMilli(1e12+int64(i)), fmt.Sprintf("%x", sha256.Sum256([]byte{byte(i)}))[:40]
			address := []netip.Addr{netip.AddrFrom4([4]byte{byte(20 + i), 1, 1, 1})}
			if !abuse {
				label, address[0] = fmt.Sprint("the-government-service-centre-of-district", i),
					netip.AddrFrom4([4]byte{20, 1, 1, byte(i)})
			}
			_, found[0] = generated.Add(m, at, Split(label+".com"))
			_, _, found[1] = tunnel.Add(m, at, Split(label+".example.com"), "")
			_, found[2] = flux.Add(at, address, time.Minute)
			_, found[3] = forgery.Add(at, address)
		}
		if found != [4]bool{abuse, abuse, abuse, abuse} {
			t.Errorf("abuse %v: generated, tunnel, flux, forgery: %v", abuse, found)
		}
	}
}

func FuzzNamesAndModels(f *testing.F) {
	for _, seed := range []string{
		"www.example.com.cn",
		"a..com",
		"\xff\x00.İ.ck",
		"1.2.3.4",
		".ddns.net",
		`{"trees":[[{"n":1}]],"surprise":["AA=="]}`,
	} {
		f.Add(seed)
	}
	m := model(f)
	f.Fuzz(func(t *testing.T, text string) {
		n := Split(text)
		if m.ScoreName(n) > m.NameAbove && len(m.Reasons(n)) == 0 {
			t.Error("generated, without a reason")
		}
		new(Tunnel).Add(m, time.Unix(1, 0), n, text)
		if read, err := ReadModel([]byte(text)); err == nil {
			read.ScoreName(Split("example.com"))
		}
	})
}

func BenchmarkJudge(b *testing.B) {
	m, names := model(b), []string{"www.gd.gov.cn", "xkqjzvbwpfhtrm.biz", "mail.example.com", "3fgbyfmxkl5n1f.ddns.net"}
	for i := 0; b.Loop(); i++ {
		m.ScoreName(Split(names[i%len(names)]))
	}
}
