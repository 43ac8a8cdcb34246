package issue

import (
	"bytes"
	"testing"
	"testing/synctest"
)

func TestALargeBodyHoldsNothingUpAndTravelsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := newTree(t)
		publish := func(key Key, body []byte) {
			if _, err := tr.places[city].publisher.Issue(t.Context(),
				Draft{Kind: key.Kind, Name: key.Name, Body: body}); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
		}
		rules, blocks, large := Key{city, "ruleset", "r"}, Key{city, "blocklist", "b"},
			bytes.Repeat([]byte("a rule\n"), 50_000)
		bulk := tr.places[county].bulk
		bulk.Freeze(true)
		publish(rules, large)
		publish(blocks, []byte("192.0.2.1"))
		if tr.version(county, blocks) != 1 || tr.version(county, rules) != 0 {
			t.Error("the block list has not overtaken the rules")
		}
		bulk.Freeze(false)
		bulk.LimitBytes(-1, 200_000) // no stream carries it whole
		bulk.Drop()
		tr.arrives(county, rules, 1, large)
		publish(rules, []byte("a mistake"))
		publish(rules, large)
		tr.arrives(county, rules, 3, large)
		if got := tr.places[county].blobs.Received(); got != uint64(len(large)) {
			t.Errorf("%d bytes were fetched for a body of %d", got, len(large))
		}
	})
}
