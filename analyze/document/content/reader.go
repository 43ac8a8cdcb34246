package content

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"

	"fengsui/analyze/document/unpack"
	"fengsui/internal/charset"
)

// Limits of a table.
const (
	MaxColumns = 256
	MaxSheets  = 200
	// MaxCellBytes is enough for Excel's 32,767 characters.
	MaxCellBytes = 128 << 10
)

// cellCost is the memory that an empty cell or a run takes, in bytes.
const cellCost = 8

// LimitError says which limit a workbook exceeds. It matches [unpack.ErrTooLarge].
type LimitError struct{ Reason error }

func (e *LimitError) Error() string { return e.Reason.Error() }

// Is implements the interface of [errors.Is].
func (*LimitError) Is(target error) bool { return target == unpack.ErrTooLarge }

func limitErrorf(format string, args ...any) error { return &LimitError{fmt.Errorf(format, args...)} }

// Frame says at which size a document shows its pictures.
type Frame uint8

// These are the sizes.
const (
	UnknownFrame Frame = iota
	SmallFrame         // none is larger than a seal or a logo
	LargeFrame
)

// MaxSealInches is a little more than the largest official seal.
const MaxSealInches = 2.2

// File is a picture, an object or an attachment within a document.
type File struct {
	unpack.Member
	Frame        Frame
	IsAttachment bool // of a message, and so no resource of a document
}

// Reader reads one file.
type Reader struct {
	Budget *unpack.Budget
	// OnBlock gets the blocks in the order in which a person reads them. Its error ends the reading.
	OnBlock func(Block) error
	// OnFile may be nil. The parts of a document that hold neither its text nor its tables are then left out too.
	OnFile func(File)
	// MaxRows refuses a workbook early that has more than about so many rows. 0 means no limit.
	MaxRows int
}

// CanRead reports whether files of a kind may be documents. For a ZIP file, [IsPackage] decides.
func CanRead(kind unpack.Kind) bool {
	switch kind {
	case unpack.Zip, unpack.Compound, unpack.BareExcel, unpack.RTF, unpack.OfficeXML, unpack.Page:
		return true
	}
	return false
}

// Read reads a document. After an error, the blocks that could be read have been passed on.
func (r Reader) Read(ctx context.Context, kind unpack.Kind, data []byte) error {
	b := &builder{Reader: r, ctx: ctx}
	var err error
	switch data = unpack.TrimStart(data); kind {
	case unpack.Zip:
		err = b.readPackage(data)
	case unpack.Compound:
		err = b.readCompound(data)
	case unpack.BareExcel:
		err = b.readXLS(data)
	case unpack.RTF:
		err = b.readRTF(data)
	case unpack.OfficeXML:
		err = b.readFlatXML(data)
	case unpack.Page:
		err = b.readHTML(data)
	default:
		err = unpack.ErrFormat
	}
	b.finish()
	if b.err != nil {
		return b.err
	}
	return err
}

// addFile passes a file on, unless nobody wants it.
func (b *builder) addFile(name string, content io.Reader) {
	b.addMember(unpack.Member{Name: charset.DecodeString(name), Content: content})
}

func (b *builder) addMember(member unpack.Member) {
	if b.OnFile != nil && b.isGoingOn() {
		b.OnFile(File{Member: member, Frame: b.frame})
	}
}

// noteFrame takes note of the size at which a picture is shown. One in the header or the footer of a page is a logo.
func (b *builder) noteFrame(widthInches, heightInches float64) {
	const maxLineInches = 0.1
	isLine := min(widthInches, heightInches) < maxLineInches
	b.frame = max(b.frame, SmallFrame)
	if max(widthInches, heightInches) > MaxSealInches && !isLine && !b.isInMargin {
		b.frame = LargeFrame
	}
}

// parseInches reads a length such as "4.2cm". One without a known unit is very long.
func parseInches(length string) float64 {
	const unknownInches = 100
	number := strings.TrimRight(strings.TrimSpace(length), "abcdefghijklmnopqrstuvwxyz")
	perInch := map[string]float64{"in": 1, "cm": 2.54, "mm": 25.4, "pt": 72, "px": 96}[strings.TrimSpace(length)[len(number):]]
	value, err := strconv.ParseFloat(number, 64)
	if err != nil || perInch == 0 {
		return unknownInches
	}
	return value / perInch
}

// parseCount reads the number of an attribute. A missing or invalid one gives the fallback.
func parseCount(text string, fallback int) int {
	const maxCount = 1 << 24
	n, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil || n < 0 {
		return fallback
	}
	return min(n, maxCount)
}
