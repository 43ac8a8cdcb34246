package upload

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
)

func TestEnrolledChildDeliversBeyondTheBudgetOfOrigins(t *testing.T) {
	w := shared()
	synctest.Test(t, func(t *testing.T) {
		mid := newTier(t, city)
		var grants []*journal.Signed
		for i := range journal.OriginsMax + 1 {
			about := journal.Stream{Origin: identity.Site(fmt.Sprintf("4401%02d%02d", 20+i/99, 1+i%99)), Epoch: 1}
			grant, err := journal.Statement{
				Kind: journal.StatementGrant,
				By:   city,
				Lane: about,
				At:   time.Now().UnixNano(),
			}.Sign(w.sites[city])
			if err != nil {
				t.Fatal(err)
			}
			grants = append(grants, grant)
		}
		if kind, err := checkGrant(mid.ledger.Handle, grants[0], true); kind != journal.KindAttest || err != nil {
			t.Errorf("the first child takes command %d, which earlier releases do not know: %v", kind, err)
		}
		if _, err := mid.ledger.Propose(t.Context(), ledger.Command{
			Kind: journal.KindAttest,
			Body: journal.AttestBody(grants[1:]...),
		}); err != nil {
			t.Fatal(err)
		}
		if _, err := checkGrant(mid.ledger.Handle, grants[0], false); err == nil {
			t.Error("a relayed grant is taken beyond the budget")
		}
		low := newTier(t, county).under(mid)
		low.start()
		low.awaitDelivered(low.produce(wire.ClassAlert, 0, 5, 50), 5)
		mid.check(county, wire.ClassAlert, 5)
	})
}
