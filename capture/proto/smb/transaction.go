package smb

import (
	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/dcerpc"
)

// These values describe the progress of one direction of a transaction. They equal those of package dcerpc, because a
// transaction may be a DCE/RPC call over a named pipe.
const (
	NotStarted = iota
	Begun      // the first bytes of a call or a file have been seen
	Done
)

// Times holds the timestamps of a file, in seconds since 1970. Zero means unknown.
type Times struct{ Created, Accessed, Modified, Changed int64 }

// Transaction is a request with its response, the bytes of a file in one direction, or a call in a pipe.
type Transaction struct {
	proto.State
	Version   uint8 // 1, or 2 for SMB 2 and 3
	Command   uint16
	MessageID uint64
	Session   uint64
	Tree      uint32
	Status    uint32 // the NT status or, if DOSStatus is set, a DOS error class and code
	DOSStatus bool
	Answered  bool // a status was seen
	Encrypted bool // the transaction represents the flow's encrypted messages

	Dialect             string   // as negotiated so far
	Dialects            []string // as offered by the client
	ClientGUID          [16]byte
	ServerGUID          [16]byte
	HasClient           bool // ClientGUID is set
	HasServer           bool // ServerGUID is set
	MaxRead, MaxWrite   uint32
	NTLM                *NTLM
	Kerberos            *Kerberos
	System, Manager     [2][]byte // native OS and LAN manager of SMB 1, by direction
	Share               []byte    // the target of a tree connect: \\host\share
	Pipe                bool      // the share is IPC$
	ShareType           string    // FILE, PIPE, PRINT
	Service             [2][]byte // the service string of an SMB 1 tree connect, by direction
	Name                []byte    // the file's name, relative to the share
	NewName             []byte    // the target name of a rename
	Delete              bool      // the file was marked for deletion
	Directory           bool      // a directory was asked for
	Disposition, Access uint32    // from a create request; despite its name, Access holds the create options
	Times               Times
	Size                uint64 // the file's size when it was opened
	HasHandle           bool
	Handle              [16]byte // the file ID; SMB 1 uses only the first two bytes
	Function            uint32   // the function code of an ioctl or of an SMB 1 transaction
	HasFunction         bool

	call      *dcerpc.Call
	challenge []byte // the server's NTLM challenge
	files     [2][]*file.File
	treeShare []byte // the share in which the file lies
	progress  [2]int
}

var (
	_ proto.Transaction = (*Transaction)(nil)
	_ proto.FileCarrier = (*Transaction)(nil)
)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "smb" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int {
	if t.call != nil && t.progress[dir] != Done {
		switch s := &t.call.Sides[dir]; {
		case s.Done:
			return Done
		case s.Seen:
			return Begun
		}
	}
	return t.progress[dir]
}

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return t.Progress(dir) == Done }

// Files implements proto.FileCarrier.
func (t *Transaction) Files(dir flow.Direction) []*file.File { return t.files[dir] }

// RPC returns the call in a pipe, nil when there is none.
func (t *Transaction) RPC() *dcerpc.Call { return t.call }

// advance moves a side forward and marks it for inspection.
func (t *Transaction) advance(dir flow.Direction, to int) {
	t.progress[dir] = max(t.progress[dir], to)
	t.Touch(dir)
}

// end marks a side as Done, because it will make no more progress.
func (t *Transaction) end(dir flow.Direction) {
	if t.progress[dir] != Done {
		t.advance(dir, Done)
	}
}
