package sigma

import (
	"net/netip"
	"slices"
	"strconv"

	"fengsui/capture/event"
)

// equalSet indexes the equality tests of Sigma rules by the lower-case text that they compare with. Each test is called
// an atom, and the maps hold atom IDs. A lookup avoids converting the event's value to text where it can, because
// traffic events consist mostly of numbers and addresses.
type equalSet struct {
	byText    map[string][]int32
	lengths   uint64             // has bit n%64 set if a key of byText has n bytes
	byNumber  map[uint64][]int32 // repeats the keys of byText that are numbers
	numbers   uint64             // has bit n%64 set if n is a key of byNumber
	addresses []netip.Addr       // the keys of byText that are addresses
}

// maxComparedAddresses is the most addresses that are compared one by one. With more, a lookup by text is faster.
const maxComparedAddresses = 8

func (s *equalSet) add(text string, atomID int32) {
	if s.byText == nil {
		s.byText = map[string][]int32{}
		s.byNumber = map[uint64][]int32{}
	}
	s.byText[text] = append(s.byText[text], atomID)
	s.lengths |= 1 << (len(text) % 64)
	n, err := strconv.ParseUint(text, 10, 64)
	if err == nil && strconv.FormatUint(n, 10) == text {
		s.byNumber[n] = s.byText[text]
		s.numbers |= 1 << (n % 64)
	}
	if address, err := netip.ParseAddr(text); err == nil {
		s.addresses = append(s.addresses, address)
	}
}

// find returns the atoms whose text equals the value of a field, ignoring case. field is an index into the fields of
// the event that ev is evaluating.
func (s *equalSet) find(ev *Evaluator, field int32) []int32 {
	e, f := ev.field(field)
	switch f.Type() {
	case event.TypeUint:
		if s.numbers&(1<<(f.Number()%64)) == 0 {
			return nil
		}
		return s.byNumber[f.Number()]
	case event.TypeText:
		// The lower-case form has the same length.
		if s.lengths&(1<<(len(e.Raw(f))%64)) == 0 {
			return nil
		}
	case event.TypeIP:
		if len(s.addresses) <= maxComparedAddresses && !slices.Contains(s.addresses, e.Address(f)) {
			return nil
		}
	}
	return s.byText[unsafeString(ev.lowercaseValue(field))]
}
