package acts

import (
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Case names what acts are about. It lies in ledgers and in the audit in clear.
type Case struct {
	Topic string
	Home  identity.Site
	Key   string
}

// Act is one thing that was done about a case.
type Act struct {
	ID     string // 32 hex digits, the same at every site
	Case   Case
	Place  uint64 // in this site's log; only from Follow
	Origin identity.Site
	At     time.Time // by the origin's clock
	Body   []byte

	Unsigned bool // it has come without its origin's signature

	order int64
	via   identity.Site
}

// storageKey is as much of an act as says where it lies.
func (a Act) storageKey() *wire.Act {
	return &wire.Act{Topic: a.Case.Topic, Home: a.Case.Home.String(), Key: a.Case.Key, Origin: a.Origin.String()}
}

func caseOf(a *wire.Act) Case { return Case{a.GetTopic(), identity.Site(a.GetHome()), a.GetKey()} }

func actOf(a *wire.Act, id []byte) Act {
	return Act{ID: hex.EncodeToString(id), Case: caseOf(a), Origin: identity.Site(a.GetOrigin()), At: time.Unix(0, a.GetAt()).UTC(), Body: a.GetBody(), order: a.GetOrder()}
}

// compareActs is the order of a case: by time, and whatever the clocks say, behind all that its origin knew. Of equals the higher site comes later, so a county
// that claims the end of time does not get the last word.
func compareActs(a, b Act) int {
	return cmp.Or(cmp.Compare(a.order, b.order), cmp.Compare(len(b.Origin.Prefix()), len(a.Origin.Prefix())), a.At.Compare(b.At), cmp.Compare(a.ID, b.ID))
}

// digest covers all of an open act but its mark.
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
