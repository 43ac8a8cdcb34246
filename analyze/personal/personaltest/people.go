// Package personaltest generates fictitious people for tests. Their Chinese ID, phone and bank card numbers are well
// formed.
package personaltest

import (
	"fmt"
	"math/rand/v2"

	"fengsui/analyze/personal"
)

// Person is a fictitious person. Identity is a resident ID number, and Card is a bank card number.
type Person struct{ Name, Identity, Phone, Card, Address, Email string }

// Nth returns the nth person. The result is deterministic: n seeds the random generator.
func Nth(n int) Person {
	r := rand.New(rand.NewPCG(uint64(n), 11643))
	pick := func(of string) string { return string([]rune(of)[r.IntN(len([]rune(of)))]) }
	return Person{
		Name: pick("王李张刘陈杨黄赵吴周") + pick("建晓志秀海文丽国") + pick("华明英军芳伟敏强"),
		// An ID number has a district code, a date of birth, three serial digits and a check digit.
		Identity: withCheckDigit(fmt.Sprintf("440106%d%02d%02d%s", 1950+r.IntN(55), 1+r.IntN(12), 1+r.IntN(28),
			Digits(r, 3)), personal.IsIdentity),
		Phone:   "1" + pick("358") + Digits(r, 9),
		Card:    withCheckDigit("622202"+Digits(r, 12), personal.IsCard),
		Address: fmt.Sprintf("广州市天河区%s%s路%d号%d室", pick("东南西北"), pick("湖山园华"), 1+r.IntN(300), 101+r.IntN(800)),
		Email:   "u" + Digits(r, 6) + "@example.cn",
	}
}

// Digits returns n random digits.
func Digits(r *rand.Rand, n int) string {
	b := make([]byte, n)
	for i := range b {
		b[i] = '0' + byte(r.IntN(10))
	}
	return string(b)
}

// withCheckDigit appends the digit that makes number valid. If there is none, it appends X, which stands for 10 in an
// ID number.
func withCheckDigit(number string, valid func([]byte) bool) string {
	for _, last := range "0123456789" {
		if valid([]byte(number + string(last))) {
			return number + string(last)
		}
	}
	return number + "X"
}
