package identity

import (
	"errors"
	"slices"
	"testing"
	"time"

	"fengsui/gmcrypto"
)

// dynasty is a line of roots, the newest first, with their keys.
type dynasty struct {
	t    *testing.T
	line []*Certificate
	keys []*gmcrypto.PrivateKey
}

func newDynasty(t *testing.T) *dynasty {
	key := newKey(t)
	return &dynasty{
		t,
		[]*Certificate{must[*Certificate](t)(NewRoot(key, "440000", "广东省", testDay, 30*testYear))},
		[]*gmcrypto.PrivateKey{key},
	}
}

// heir makes a successor of the root at i, signed with its key.
func (d *dynasty) heir(i int, from time.Time) (*gmcrypto.PrivateKey, *Certificate) {
	d.t.Helper()
	key := newKey(d.t)
	return key, must[*Certificate](d.t)(Succeed(d.keys[i], d.line[i], key.Public(), from, 30*testYear))
}

func (d *dynasty) roll(from time.Time) {
	d.t.Helper()
	key, root := d.heir(0, from)
	d.line, d.keys = slices.Insert(d.line, 0, root), slices.Insert(d.keys, 0, key)
}

// city is a chain below the root at i, without that.
func (d *dynasty) city(i int, from time.Time) []*Certificate {
	d.t.Helper()
	return d.below(d.keys[i], d.line[i], from)
}

func (d *dynasty) below(key *gmcrypto.PrivateKey, root *Certificate, from time.Time) []*Certificate {
	d.t.Helper()
	return []*Certificate{
		must[*Certificate](d.t)(IssueSite(key, root, "440100", "", newKey(d.t).Public(), from, 10*testYear)),
	}
}

// TestFollow: who believes which root when.
func TestFollow(t *testing.T) {
	d := newDynasty(t)
	rolled := testDay.Add(testYear)
	before := d.city(0, testDay)
	d.roll(rolled)
	d.roll(rolled.Add(testYear / 2))
	informed, since, behind := NewTrust(), NewTrust(), NewTrust(d.line[2]) // knows all, all but the last, nothing new
	for _, err := range []error{informed.Follow(d.line), since.Follow(d.line[1:])} {
		if err != nil {
			t.Fatal(err)
		}
	}
	guests := informed.WithEnrollingPeers()
	usurperKey, usurper := d.heir(2, rolled.Add(-time.Hour)) // made by whoever still has the first key, and dated back
	day := 24 * time.Hour
	f := func(name string, trust *Trust, chain []*Certificate, at time.Time, want error) {
		t.Helper()
		if peer, err := trust.Verify(chain, at); !errors.Is(err, want) || want == nil && peer.Site != chain[0].Site() {
			t.Errorf("%s: %v, want %v", name, err, want)
		}
	}
	f("the newest root", informed, d.city(0, rolled.Add(testYear)), rolled.Add(2*testYear), nil)
	f("an older one within the year", informed, before, rolled.Add(364*day), nil)
	f("an older one after it", informed, before, rolled.Add(367*day), ErrExpired)
	f("the same, with guests", guests, before, rolled.Add(367*day), ErrExpired)
	f("issued by it after its successor", informed, d.city(2, rolled.Add(day)), rolled.Add(2*day), ErrExpired)
	f("another successor of it", informed, append(d.below(usurperKey, usurper, rolled.Add(-time.Hour)), usurper),
		rolled.Add(day), ErrLevel)
	f("the usurper itself", informed, []*Certificate{usurper}, rolled.Add(day), ErrLevel)
	f("unheard of: one missed", since, append(d.city(0, rolled.Add(testYear)), d.line[0]), rolled.Add(2*testYear), nil)
	f("unheard of: two missed", behind, append(d.city(0, rolled.Add(testYear)), d.line[0], d.line[1]),
		rolled.Add(2*testYear), nil)
	f("unheard of: two missed, no line shown", behind, append(d.city(0, rolled.Add(testYear)), d.line[0]),
		rolled.Add(2*testYear), ErrUntrusted)
	f("pinned to the first", NewPinned(d.line[2].Fingerprint()), append(d.city(0, rolled.Add(testYear)), d.line...),
		rolled.Add(testYear), nil)
}

// TestOnlyRootsHaveSuccessors: a city's key makes no second city.
func TestOnlyRootsHaveSuccessors(t *testing.T) {
	d := newDynasty(t)
	cityKey := newKey(t)
	city := must[*Certificate](t)(IssueSite(d.keys[0], d.line[0], "440100", "", cityKey.Public(), testDay, testYear))
	second, err := Succeed(cityKey, city, newKey(t).Public(), testDay, testYear)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := NewTrust(d.line...).Verify([]*Certificate{second, city},
		testDay.Add(time.Hour)); !errors.Is(err, ErrLevel) {
		t.Error(err)
	}
}

func TestCheckLine(t *testing.T) {
	d, other := newDynasty(t), newDynasty(t)
	d.roll(testDay) // of the same day: still later
	d.roll(testDay)
	f := func(name string, want error, line ...*Certificate) {
		t.Helper()
		if err := CheckSuccession(line); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", name, err, want)
		}
	}
	f("whole", nil, d.line...)
	f("its older part", nil, d.line[1:]...)
	f("none", ErrMalformed)
	f("a gap", ErrSignature, d.line[0], d.line[2])
	f("upside down", ErrSignature, d.line[2], d.line[1])
	f("twice the same", ErrSignature, d.line[2], d.line[2])
	f("another tree's", ErrSignature, d.line[0], other.line[0])
	f("a city", ErrLevel, d.line[0], d.city(0, testDay)[0])
	f("too many", ErrMalformed, slices.Repeat(d.line[:1], MaxRoots+1)...)
}
