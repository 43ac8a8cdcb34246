package rule

import (
	"math"
	"strconv"
)

// Exact represents a number as the nearest float64 (Near) plus the integer remainder (Lacks), because a float64 cannot
// distinguish all integers above 2^53.
type Exact struct {
	Near  float64
	Lacks int64
}

// Whole converts an unsigned integer.
func Whole(n uint64) Exact {
	near := float64(n)
	if near >= 1<<64 {
		return Exact{near, int64(n)} // near is 2^64, so the remainder is n-2^64, which equals int64(n)
	}
	return Exact{near, int64(n - uint64(near))}
}

// Signed converts a signed integer.
func Signed(n int64) Exact {
	if n >= 0 {
		return Whole(uint64(n))
	}
	x := Whole(-uint64(n))
	return Exact{-x.Near, -x.Lacks}
}

// ParseExact reads a decimal number.
func ParseExact(text string) (Exact, bool) {
	if n, err := strconv.ParseUint(text, 10, 64); err == nil {
		return Whole(n), true
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return Signed(n), true
	}
	f, err := strconv.ParseFloat(text, 64)
	return Exact{Near: f}, err == nil && !math.IsNaN(f) && !math.IsInf(f, 0)
}

// HoldsExactly reports whether the comparison o, such as less than, holds between a and b, without loss of precision.
func (o Order) HoldsExactly(a, b Exact) bool {
	if a.Near != b.Near {
		return o.Holds(a.Near, b.Near)
	}
	return o.Holds(float64(a.Lacks), float64(b.Lacks))
}
