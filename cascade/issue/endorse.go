package issue

import (
	"bytes"
	"slices"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
)

// When a key is replaced, its issuer signs only the newest version of a document again. A site may also need earlier
// versions, for example the base while the newest waits or cannot run. Issuing those again would change their order.
// The newest version therefore endorses them: its signed terms list their digests.

// endorseEarlier returns a draft's terms with the digests of the stored versions that another chain has signed. It leaves
// out those that a withdrawal has ended. stored is ordered oldest first.
func endorseEarlier(terms *wire.Terms, stored []*wire.StoredDocument, chain [][]byte) *wire.Terms {
	endorsing := &wire.Terms{}
	proto.Merge(endorsing, terms)
	endorsing.Endorsed = nil
	if endorsing.Withdrawn {
		return endorsing
	}
	for _, v := range stored[max(findLastWithdrawal(stored), 0):] {
		if !slices.EqualFunc(v.GetHeader().GetChain(), chain, bytes.Equal) {
			digest := Digest(v.GetHeader())
			endorsing.Endorsed = append(endorsing.Endorsed, digest[:])
		}
	}
	return endorsing
}

// endorses reports whether a version lists the digest of an earlier one. It verifies no signature.
func endorses(later, earlier *wire.Document) bool {
	if KeyOf(later) != KeyOf(earlier) || later.GetVersion() <= earlier.GetVersion() {
		return false
	}
	digest := Digest(earlier)
	return slices.ContainsFunc(TermsOf(later).Endorsed, func(listed []byte) bool { return bytes.Equal(listed, digest[:]) })
}

// attachEndorser returns an earlier version as it is sent: with the header of the newest, if that endorses it.
func attachEndorser(earlier *wire.StoredDocument, newest *wire.Document) *wire.StoredDocument {
	if !endorses(newest, earlier.GetHeader()) {
		return earlier
	}
	endorsed := proto.CloneOf(earlier)
	endorsed.Header.Endorser = proto.CloneOf(newest)
	// An older release stores a version together with its endorser, a field that it does not know.
	endorsed.Header.Endorser.Endorser = nil
	return endorsed
}
