// Package lazyregexp compiles a regular expression when it is first used. The program has hundreds in package
// variables, and a command needs only a few of them.
package lazyregexp

import (
	"os"
	"regexp"
	"strings"
	"sync"
)

// Regexp has the methods of [regexp.Regexp] that the program uses. It is safe for concurrent use.
type Regexp struct {
	expression string
	once       sync.Once
	compiled   *regexp.Regexp
}

// isTestBinary avoids the import of package testing.
var isTestBinary = len(os.Args) > 0 && strings.HasSuffix(os.Args[0], ".test")

// New returns a Regexp that panics at its first use if the expression is invalid. In a test it panics at once, so that
// no invalid expression is released.
func New(expression string) *Regexp {
	r := &Regexp{expression: expression}
	if isTestBinary {
		r.compile()
	}
	return r
}

func (r *Regexp) compile() *regexp.Regexp {
	r.once.Do(func() { r.compiled = regexp.MustCompile(r.expression) })
	return r.compiled
}

// String returns the expression.
func (r *Regexp) String() string { return r.expression }

// Match calls [regexp.Regexp.Match].
func (r *Regexp) Match(b []byte) bool {
	return r.compile().Match(b)
}

// MatchString calls [regexp.Regexp.MatchString].
func (r *Regexp) MatchString(s string) bool {
	return r.compile().MatchString(s)
}

// Find calls [regexp.Regexp.Find].
func (r *Regexp) Find(b []byte) []byte {
	return r.compile().Find(b)
}

// FindIndex calls [regexp.Regexp.FindIndex].
func (r *Regexp) FindIndex(b []byte) []int {
	return r.compile().FindIndex(b)
}

// FindSubmatch calls [regexp.Regexp.FindSubmatch].
func (r *Regexp) FindSubmatch(b []byte) [][]byte {
	return r.compile().FindSubmatch(b)
}

// FindSubmatchIndex calls [regexp.Regexp.FindSubmatchIndex].
func (r *Regexp) FindSubmatchIndex(b []byte) []int {
	return r.compile().FindSubmatchIndex(b)
}

// FindAll calls [regexp.Regexp.FindAll].
func (r *Regexp) FindAll(b []byte, n int) [][]byte {
	return r.compile().FindAll(b, n)
}

// FindAllSubmatch calls [regexp.Regexp.FindAllSubmatch].
func (r *Regexp) FindAllSubmatch(b []byte, n int) [][][]byte {
	return r.compile().FindAllSubmatch(b, n)
}

// FindString calls [regexp.Regexp.FindString].
func (r *Regexp) FindString(s string) string {
	return r.compile().FindString(s)
}

// FindStringIndex calls [regexp.Regexp.FindStringIndex].
func (r *Regexp) FindStringIndex(s string) []int {
	return r.compile().FindStringIndex(s)
}

// FindStringSubmatch calls [regexp.Regexp.FindStringSubmatch].
func (r *Regexp) FindStringSubmatch(s string) []string {
	return r.compile().FindStringSubmatch(s)
}

// FindStringSubmatchIndex calls [regexp.Regexp.FindStringSubmatchIndex].
func (r *Regexp) FindStringSubmatchIndex(s string) []int {
	return r.compile().FindStringSubmatchIndex(s)
}

// FindAllString calls [regexp.Regexp.FindAllString].
func (r *Regexp) FindAllString(s string, n int) []string {
	return r.compile().FindAllString(s, n)
}

// FindAllStringIndex calls [regexp.Regexp.FindAllStringIndex].
func (r *Regexp) FindAllStringIndex(s string, n int) [][]int {
	return r.compile().FindAllStringIndex(s, n)
}

// FindAllStringSubmatch calls [regexp.Regexp.FindAllStringSubmatch].
func (r *Regexp) FindAllStringSubmatch(s string, n int) [][]string {
	return r.compile().FindAllStringSubmatch(s, n)
}

// FindAllStringSubmatchIndex calls [regexp.Regexp.FindAllStringSubmatchIndex].
func (r *Regexp) FindAllStringSubmatchIndex(s string, n int) [][]int {
	return r.compile().FindAllStringSubmatchIndex(s, n)
}

// ReplaceAll calls [regexp.Regexp.ReplaceAll].
func (r *Regexp) ReplaceAll(src, replacement []byte) []byte {
	return r.compile().ReplaceAll(src, replacement)
}

// ReplaceAllFunc calls [regexp.Regexp.ReplaceAllFunc].
func (r *Regexp) ReplaceAllFunc(src []byte, replace func([]byte) []byte) []byte {
	return r.compile().ReplaceAllFunc(src, replace)
}

// ReplaceAllString calls [regexp.Regexp.ReplaceAllString].
func (r *Regexp) ReplaceAllString(src, replacement string) string {
	return r.compile().ReplaceAllString(src, replacement)
}

// ReplaceAllLiteralString calls [regexp.Regexp.ReplaceAllLiteralString].
func (r *Regexp) ReplaceAllLiteralString(src, replacement string) string {
	return r.compile().ReplaceAllLiteralString(src, replacement)
}

// ReplaceAllStringFunc calls [regexp.Regexp.ReplaceAllStringFunc].
func (r *Regexp) ReplaceAllStringFunc(src string, replace func(string) string) string {
	return r.compile().ReplaceAllStringFunc(src, replace)
}

// Split calls [regexp.Regexp.Split].
func (r *Regexp) Split(s string, n int) []string {
	return r.compile().Split(s, n)
}
