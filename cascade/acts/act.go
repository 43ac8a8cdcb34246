package acts

import (
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// These types are documented in package actlog.
type (
	Case  = actlog.Case
	Act   = actlog.Act
	Draft = actlog.Draft
)

// storageKey returns the fields that locate the act: its case and its origin.
func storageKey(a Act) *wire.Act {
	return &wire.Act{Topic: a.Case.Topic, Home: a.Case.Home.String(), Key: a.Case.Key, Origin: a.Origin.String()}
}

func caseOf(a *wire.Act) Case {
	return Case{Topic: a.GetTopic(), Home: identity.Site(a.GetHome()), Key: a.GetKey()}
}

func actOf(a *wire.Act, id []byte) Act {
	return Act{
		ID:     hex.EncodeToString(id),
		Case:   caseOf(a),
		Origin: identity.Site(a.GetOrigin()),
		At:     time.Unix(0, a.GetAt()).UTC(),
		Body:   a.GetBody(),
		Order:  a.GetOrder(),
	}
}

// Compare orders the acts of a case by their order field. They are therefore sorted by time, except that an act
// always follows the acts that its origin had seen.
//
// On a tie, the act of the site that is higher in the tree (the one with the shorter code prefix) sorts later. A lower
// site therefore cannot make its act the last one by claiming the maximum order.
func Compare(a, b Act) int {
	return cmp.Or(cmp.Compare(a.Order, b.Order), cmp.Compare(len(b.Origin.Prefix()), len(a.Origin.Prefix())),
		a.At.Compare(b.At), cmp.Compare(a.ID, b.ID))
}

// digest hashes all fields of a decrypted act except its mark (a keyed digest by which the origin recognizes its own
// acts) and its proof (the origin's signature).
func digest(a *wire.Act) []byte {
	b := append(caseKey(caseOf(a)), a.GetOrigin()+"\x00"...)
	for _, n := range []int64{a.GetAt(), a.GetOrder(), a.GetExpires()} {
		b = binary.BigEndian.AppendUint64(b, uint64(n))
	}
	sum := gmcrypto.SM3(b, a.GetBody())
	return sum[:]
}

func idOf(a *wire.Act) []byte {
	sum := gmcrypto.SM3(digest(a), a.GetMark())
	return sum[:wire.IDBytes]
}
