package casefile

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"fengsui/federation/link/linktest"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/tampertest"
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

func TestNoEditedFileOpensWithOtherContent(t *testing.T) {
	file := sealed(t, linktest.Root(t, "440100").Child(t, "440106"), "440106")
	want, wantRoot, err := Open(file)
	if err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var e envelope
		if err := json.Unmarshal(file, &e); err != nil {
			t.Fatal(err)
		}
		edit := func(b []byte) []byte { return tampertest.EditBytes(random, b) }
		switch random.IntN(3) {
		case 0:
			members := bytes.Split(e.Case, []byte(","))
			members = tampertest.EditList(random, members, [][]byte{[]byte(`"added":1`)}, edit)
			e.Case = bytes.Join(members, []byte(","))
		case 1:
			e.Chain = tampertest.EditList(random, e.Chain, nil, edit)
		default:
			e.Signature = edit(e.Signature)
		}
		edited, err := json.Marshal(e)
		if err != nil {
			continue // the edit left no JSON
		}
		if got, root, err := Open(edited); err == nil && root == wantRoot && !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, want an error or %+v", got, want)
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
