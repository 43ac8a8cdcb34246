package issue

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
)

// signVersion signs a version of the city's rule set, which endorses the stored ones as a Publisher would.
func signVersion(t *testing.T, by authority, version uint64, terms *wire.Terms, stored ...*wire.Document) *wire.Document {
	t.Helper()
	var history []*wire.StoredDocument
	for _, d := range stored {
		history = append(history, &wire.StoredDocument{Header: d})
	}
	d, err := Draft{Kind: "ruleset", Name: "n", Terms: endorseEarlier(terms, history, by.Chain())}.Header(city)
	if err != nil {
		t.Fatal(err)
	}
	d.Version = version
	d.Chain = by.Chain()
	digest := Digest(d)
	d.Signature, err = by.Sign(Label, digest[:])
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestOnlyATrustedLaterVersionEndorses(t *testing.T) {
	replaced, _ := authorities(t)
	current, trust := authorities(t)
	base := signVersion(t, replaced[city], 1, nil)
	withdrawal := signVersion(t, replaced[city], 2, &wire.Terms{Withdrawn: true})
	endorser := signVersion(t, current[city], 3, nil, base)
	altered := proto.CloneOf(base)
	altered.Targets = []string{string(county)}

	for name, c := range map[string]struct {
		earlier, endorser *wire.Document
		want              wire.Code
	}{
		"endorsed":                 {base, endorser, wire.CodeOK},
		"without an endorser":      {base, nil, wire.CodeSignature},
		"altered":                  {altered, endorser, wire.CodeSignature},
		"not listed":               {base, signVersion(t, current[city], 3, nil), wire.CodeSignature},
		"by another replaced key":  {base, signVersion(t, replaced[province], 3, nil, base), wire.CodeSignature},
		"by another site":          {base, signVersion(t, current[county2], 3, nil, base), wire.CodeIssuer},
		"by no later version":      {base, signVersion(t, current[city], 1, nil, base), wire.CodeSignature},
		"by its withdrawal":        {base, signVersion(t, current[city], 2, TermsOf(withdrawal), base), wire.CodeSignature},
		"from before a withdrawal": {base, signVersion(t, current[city], 3, nil, base, withdrawal), wire.CodeSignature},
		"the withdrawal itself":    {withdrawal, signVersion(t, current[city], 3, nil, base, withdrawal), wire.CodeOK},
	} {
		d := proto.CloneOf(c.earlier)
		d.Endorser = c.endorser
		if err := verifyHeader(d, county, nil, trust, time.Now()); wire.CodeOf(err) != c.want {
			t.Errorf("%s: got %v, want %s", name, err, c.want)
		}
	}
}

func TestABaseIsSentAgainWhenItGetsAnEndorser(t *testing.T) {
	c := newCityTable(t)
	session, _ := (&Server{cfg: ServerConfig{Site: city, Ledger: c.store.Ledger}}).newPartSession(county, nil)
	checkSent := func(want ...uint64) []*wire.StoredDocument {
		t.Helper()
		info := c.readInfo()
		due, err := session.dueDocuments(info.Versions[:1])
		if got := listNumbers(due); err != nil || !slices.Equal(got, want) {
			t.Fatalf("got the versions %v, %v; want %v", got, err, want)
		}
		session.childVersions[KeyOf(info.Newest())] = info.Newest().GetVersion()
		return due
	}
	c.receive(nil)
	base := Digest(c.readInfo().Newest())
	c.receive(&wire.Terms{Base: 1})
	checkSent(1, 2)

	endorsing := &wire.Terms{Base: 1, Endorsed: [][]byte{base[:]}}
	c.receive(endorsing)
	if got := checkSent(1, 3)[0].GetHeader().GetEndorser().GetVersion(); got != 3 {
		t.Errorf("got the endorser %d, want version 3", got)
	}
	c.receive(endorsing)
	checkSent(4)
}
