package syntax

import "testing"

func TestOnlyTheHostsOfW3CAreExemptFromTheCheckOfDTDs(t *testing.T) {
	for host, want := range map[string]bool{"w3.org": false, "www.w3.org": false, "evilw3.org": true} {
		if got := isUnpublishedDTD(`system "http://` + host + `/x"`); got != want {
			t.Errorf("%s: unpublished is %t, want %t", host, got, want)
		}
	}
}
