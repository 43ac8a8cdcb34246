package privacy

import (
	"testing"
	"time"

	"fengsui/capture/event"
)

func TestAnAccountDoesNotHideAServerInStoredTraffic(t *testing.T) {
	sealing := seals(t).Sealing()
	for _, c := range []struct {
		class           event.Class
		account, domain string
		isInClear       bool
	}{
		{event.ClassTraffic, "control", "c1.control.example", true},
		{event.ClassTraffic, "c1.control.example", "c1.control.example", true},
		{event.ClassTraffic, "zhang", "zhang c1.control.example", false},
		{event.ClassTraffic, "zhang", "13812345678.control.example", false},
		{event.ClassLog, "zhang", "zhang-pc", false},
	} {
		var e event.Event
		e.Reset(event.KindHTTP, time.Now())
		e.Class = c.class
		e.Str(event.UserName, c.account)
		e.Str(event.URLDomain, c.domain)
		row := sealed(sealing, &e)
		if isInClear := row["url.domain"] == c.domain; isInClear != c.isInClear || row["user.name"] == c.account {
			t.Errorf("%+v: got %v", c, row)
		}
	}
}

func TestASearchWithoutIdentitiesNeedsNoEncryptedFormsOfAName(t *testing.T) {
	expander := SearchExpander{Seals: seals(t), ForbiddenKinds: KindsOf(ListIdentityFields())}
	for name, want := range map[string]int{"c1.control.example": 0, "13812345678.control.example": 1} {
		if got := expander.Forms("url.domain", name); len(got) != want {
			t.Errorf("%s: got %q, want %d forms", name, got, want)
		}
	}
}
