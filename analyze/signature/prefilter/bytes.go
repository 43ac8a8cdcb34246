package prefilter

import "math"

// lowerTable maps ASCII upper case to lower case, and every other byte to itself. It is read-only.
var lowerTable = buildLower()

func buildLower() (t [256]byte) {
	for i := range t {
		t[i] = byte(i)
		if i >= 'A' && i <= 'Z' {
			t[i] |= 0x20
		}
	}
	return t
}

// rarity is the information content of each case-folded byte in the payload of mixed traffic, in quarters of a bit. A
// byte of rarity r makes up the fraction 2^(-r/4) of all bytes. The values were measured over 20 MB of payload from
// mixed captures. Bytes that buildRarity does not list have rarityOther. The table is read-only.
var rarity = buildRarity()

const (
	rarityOther  = 35
	rarityRepeat = 10 // deducted for a byte that repeats the previous one, as in padding or tables of zeros
)

func buildRarity() (t [256]uint8) {
	for i := range t {
		t[i] = rarityOther
	}
	// set assigns values to consecutive bytes, starting at first.
	set := func(first byte, values ...uint8) {
		for i, v := range values {
			t[int(first)+i] = v
		}
	}
	set(0x00, 15, 26, 31, 29, 31, 33, 32, 33, 31, 34, 30, 34, 33, 32, 35, 34)
	set(' ', 27, 35, 34, 34, 32, 30, 35, 34, 34, 34, 35, 33, 33, 31, 29, 31)
	set('0', 27, 27, 28, 29, 30, 29, 31, 32, 31, 30, 32, 34, 33, 33, 34, 35)
	set('a', 20, 26, 25, 25, 23, 26, 27, 25, 25, 27, 27, 25, 25, 24, 25, 26, 28, 25, 23, 24, 25, 26, 26, 25, 27, 26)
	t[0x80], t[0xff], t[0xfe] = 31, 29, 34
	// Case folding sets the bit foldByte (0x20), so it also merges pairs of non-letters. Both get the lower rarity.
	for i := range t {
		if i&foldByte == 0 && (i < 'A' || i > 'Z') {
			t[i] = min(t[i], t[i|foldByte])
			t[i|foldByte] = t[i]
		}
	}
	return t
}

// windowFrequency estimates how often a window of up to four case-folded bytes, packed into key, occurs in traffic. A
// zero byte matches any byte.
func windowFrequency(key uint32) float64 {
	quarterBits, previous := 0, byte(0)
	for ; key != 0; key >>= 8 {
		c := byte(key)
		if c != 0 {
			r := int(rarity[c])
			if previous == c {
				// A repeated byte still counts as at least one bit (four quarters).
				r = max(r-rarityRepeat, 4)
			}
			quarterBits += r
		}
		previous = c
	}
	return frequencies[quarterBits]
}

// frequencies converts information content in quarter bits to a fraction of positions. It is read-only.
var frequencies = buildFrequencies()

func buildFrequencies() (t [4*rarityOther + 1]float64) {
	for i := range t {
		t[i] = math.Exp2(-float64(i) / 4)
	}
	return t
}
