package ftp

import (
	"fengsui/capture/event"
	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
)

const (
	maxListingBytes = 4096
	// maxBytesBeforeCommand is how many bytes of a data connection are held back until its command is known. The
	// command may be parsed after the data has arrived, because the control connection's bytes are parsed only when
	// they are acknowledged.
	maxBytesBeforeCommand = 64 << 10
)

// Transfer is the command that the control connection gave for a data connection.
type Transfer struct {
	Command string // RETR, STOR, STOU, APPE, LIST, NLST, MLSD; "" while none was given
	Name    []byte // its argument
}

// isUpload reports whether the client sends a file.
func (t *Transfer) isUpload() bool {
	return t.Command == "STOR" || t.Command == "STOU" || t.Command == "APPE"
}

// DataTransaction is a data connection.
type DataTransaction struct {
	proto.State
	Command string
	Name    []byte
	Listing []byte // the beginning of a directory listing
	Bytes   uint64 // size of the transfer, including gaps

	files    [2][]*file.File
	progress int
}

var (
	_ proto.Transaction = (*DataTransaction)(nil)
	_ proto.FileCarrier = (*DataTransaction)(nil)
)

// Protocol implements proto.Transaction.
func (t *DataTransaction) Protocol() string { return "ftp-data" }

// Progress implements proto.Transaction. On both sides it is Commanded (the transfer has begun) from the first byte on,
// and Done at the end.
func (t *DataTransaction) Progress(flow.Direction) int { return t.progress }

// Complete implements proto.Transaction.
func (t *DataTransaction) Complete(flow.Direction) bool { return t.progress == Done }

// Files implements proto.FileCarrier.
func (t *DataTransaction) Files(dir flow.Direction) []*file.File { return t.files[dir] }

// Event implements proto.Transaction.
func (t *DataTransaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "file")
	e.Str(event.FTPDataCommand, t.Command)
	transfersFile := t.Command == "RETR" || t.Command == "STOR" || t.Command == "STOU" || t.Command == "APPE"
	if transfersFile {
		e.Bytes(event.FTPDataFilename, t.Name)
		e.Bytes(event.FileName, t.Name)
	}
	e.Uint(event.FTPDataBytes, t.Bytes)
	e.Bytes(event.FTPDataListing, t.Listing)
}

// touchBothSides marks both directions for inspection.
func (t *DataTransaction) touchBothSides() {
	t.TouchBoth()
}

// DataParser reads one data connection. It implements proto.Parser.
type DataParser struct {
	transfer *Transfer
	tx       *DataTransaction
	ended    [2]bool
}

var _ proto.Parser = (*DataParser)(nil)

// NewData makes a parser of a data connection that a control connection has announced; data is its *Transfer.
func NewData(data any) proto.Parser {
	transfer, _ := data.(*Transfer)
	if transfer == nil {
		transfer = &Transfer{}
	}
	return &DataParser{transfer: transfer}
}

// RecogniseData is the proto.Recogniser of data connections. It never matches, because their content does not identify
// them.
func RecogniseData(*proto.Probe) proto.Match { return proto.No }

// Data implements proto.Parser.
func (p *DataParser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	// GoesOn reports whether b begins like an HTTP/1 request. Restart has the flow's protocol detected again.
	if p.tx == nil && dir == flow.ToServer && !p.transfer.isUpload() && http.GoesOn(b) {
		return 0, proto.Restart // an HTTP request that happens to use the announced port
	}
	// The command is not known yet. Consume nothing, so that these bytes are passed again together with the next ones.
	if p.tx == nil && p.transfer.Command == "" && len(b) < maxBytesBeforeCommand {
		return 0, proto.Continue
	}
	p.write(c, dir, b)
	return len(b), proto.Continue
}

// begin returns the transaction, creating it on the first call.
func (p *DataParser) begin(c *proto.Context) *DataTransaction {
	if p.tx == nil {
		p.tx = &DataTransaction{Command: p.transfer.Command, Name: p.transfer.Name, progress: Commanded}
		c.Begin(p.tx)
	}
	return p.tx
}

// fileFor returns the file of a direction, creating it if needed. It returns nil for a listing.
func (p *DataParser) fileFor(c *proto.Context, dir flow.Direction) *file.File {
	t := p.tx
	switch t.Command {
	case "LIST", "NLST", "MLSD":
		return nil
	}
	if len(t.files[dir]) == 0 {
		t.files[dir] = append(t.files[dir], c.NewFile(dir, t.Name))
	}
	return t.files[dir][0]
}

func (p *DataParser) write(c *proto.Context, dir flow.Direction, b []byte) {
	t := p.begin(c)
	t.Bytes += uint64(len(b))
	if f := p.fileFor(c, dir); f != nil {
		f.Write(b)
	} else {
		t.Listing = append(t.Listing, b[:min(len(b), maxListingBytes-len(t.Listing))]...)
	}
	t.touchBothSides()
}

// Gap implements proto.Parser. rest holds the unconsumed bytes that precede the gap.
func (p *DataParser) Gap(c *proto.Context, dir flow.Direction, rest []byte, lostBytes int64) proto.Verdict {
	if len(rest) > 0 {
		p.write(c, dir, rest)
	}
	t := p.begin(c)
	t.Bytes += uint64(lostBytes)
	if f := p.fileFor(c, dir); f != nil {
		f.Gap(lostBytes)
	}
	t.touchBothSides()
	return proto.Continue
}

// End implements proto.Parser. A file ends with the side that sent it.
func (p *DataParser) End(c *proto.Context, dir flow.Direction, rest []byte) {
	if len(rest) > 0 {
		p.write(c, dir, rest)
	}
	p.ended[dir] = true
	if p.tx == nil {
		return
	}
	for _, f := range p.tx.files[dir] {
		f.Close()
	}
	if p.ended[0] && p.ended[1] {
		p.tx.progress = Done
	}
	p.tx.touchBothSides()
}
