package issue

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestASiteThatCannotCommitBacksOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := newTree(t)
		tr.places[county].ledger.Site.SetDown(true)
		if _, err := tr.places[province].publisher.Issue(t.Context(), Draft{Kind: "ruleset", Name: "r", Body: []byte("b")}); err != nil {
			t.Fatal(err)
		}
		<-time.After(time.Minute)
		if sessions := tr.places[county].client.Stats().Sessions; sessions < 10 || sessions > 80 {
			t.Errorf("the county has opened %d sessions in a minute, want about one every two seconds", sessions)
		}
	})
}
