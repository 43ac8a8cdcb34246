package casefile

import (
	"bytes"
	"testing"
	"time"

	"fengsui/federation/link/linktest"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/user/signature/signaturetest"
	"fengsui/node/soc/cases"
)

func sealed(tb testing.TB, by *linktest.CA, as identity.Site) []byte {
	file, err := Seal(&cases.Export{Number: "<0042>", Site: as, At: time.Now()}, signaturetest.Site{CA: by})
	if err != nil {
		tb.Fatal(err)
	}
	return file
}

func TestOnlyWhatTheSiteGaveOutOpens(t *testing.T) {
	city := linktest.Root(t, "440100")
	county := city.Child(t, "440106")
	file := sealed(t, county, "440106")
	if _, root, err := Open(file); err != nil || root != city.Chain[0].Fingerprint() {
		t.Errorf("root %s, %v", root, err)
	}
	for what, bad := range map[string][]byte{
		"changed":            bytes.Replace(file, []byte("0042"), []byte("0043"), 1),
		"in the city's name": sealed(t, county, "440100"),
		"unsigned":           []byte(`{"case":{}}`),
	} {
		if _, _, err := Open(bad); err == nil {
			t.Errorf("a file that is %s opens", what)
		}
	}
}

func FuzzOpen(f *testing.F) {
	f.Add(sealed(f, linktest.Root(f, "440100"), "440100"))
	f.Fuzz(func(t *testing.T, file []byte) {
		if x, _, err := Open(file); err == nil && x.Number != "<0042>" {
			t.Errorf("nobody has signed %+v", x)
		}
	})
}
