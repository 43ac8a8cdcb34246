// Package unpack tells the type of a file by its content, and walks the files within one: the members of an archive, the
// parts of a mail, and the streams of a compound file.
//
// It only opens members. The caller decides how much of each to read, and counts that against a [Budget]. The libraries
// for the kinds of [Kind.NeedsSandbox] can be made to loop or to take gigabytes, so walk those in a process that may be
// killed.
package unpack

import (
	"context"
	"errors"
	"fmt"
	"io"
)

// These errors say why a file was not read, or only in part.
var (
	ErrEncrypted = errors.New("it is encrypted")
	ErrTooLarge  = errors.New("it is too large, or has too many layers of compression")
	ErrFormat    = errors.New("its format is not supported")
	ErrDamaged   = errors.New("it is damaged or truncated")
)

const (
	// MaxDepth limits how deeply files lie within each other.
	MaxDepth = 10
	// MaxFileBytes limits a file that must be held in memory.
	MaxFileBytes = 64 << 20
	// MemberCost is what each member takes from a budget, even an empty one.
	MemberCost = 16 << 10
)

// Member is a file within another. One without a name and with Err stands for the container itself.
type Member struct {
	Name string
	// Content is valid until the next member. It is nil if Err is set.
	Content io.Reader
	Err     error

	// These fields are set for a part of a mail. MediaType is in lower case.
	MediaType, Charset string
	// IsFallback means that a later part has the same text in a richer form.
	IsFallback bool
}

// Budget is the number of bytes to which a file may still unpack. It is negative once that is exceeded.
type Budget struct{ Bytes int64 }

// Charge takes bytes from the budget. It fails if that is exhausted, or if ctx has ended.
func (b *Budget) Charge(ctx context.Context, size int) error {
	b.Bytes -= int64(size)
	return b.Check(ctx)
}

// Check fails if the budget is exhausted, or if ctx has ended.
func (b *Budget) Check(ctx context.Context) error {
	if b.Bytes < 0 {
		return ErrTooLarge
	}
	return context.Cause(ctx)
}

// Limit returns a reader that charges all that it reads, and then fails with [ErrTooLarge].
func (b *Budget) Limit(r io.Reader) io.Reader { return budgetReader{r, b} }

type budgetReader struct {
	reader io.Reader
	budget *Budget
}

func (r budgetReader) Read(p []byte) (int, error) {
	if r.budget.Bytes < 0 {
		return 0, ErrTooLarge
	}
	n, err := r.reader.Read(p)
	r.budget.Bytes -= int64(n)
	return n, err
}

// ReadAll reads up to [MaxFileBytes]. With an error it returns what it has read.
func ReadAll(r io.Reader) ([]byte, error) {
	return io.ReadAll((&Budget{MaxFileBytes}).Limit(r))
}

// IsKnown reports whether err is one of this package's errors.
func IsKnown(err error) bool {
	return errors.Is(err, ErrEncrypted) || errors.Is(err, ErrTooLarge) || errors.Is(err, ErrFormat) || errors.Is(err, ErrDamaged)
}

func wrapDamaged(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF) {
		return ErrDamaged
	}
	return fmt.Errorf("%w: %w", ErrDamaged, err)
}
