package file

import (
	"encoding/hex"

	"fengsui/capture/event"
)

// String returns the state's name as used in events.
func (s State) String() string { return [...]string{"open", "closed", "truncated"}[s] }

// Event adds the file's fields to e.
func (f *File) Event(e *event.Event) {
	e.Bytes(event.FileName, f.Name)
	e.Uint(event.FileSize, f.Size)
	e.Str(event.FileState, f.State.String())
	e.Bool(event.FileGaps, f.hasGap)
	// f may be a piece of a larger file, such as an HTTP byte range. Start is the piece's offset, and Whole is the
	// declared size of the complete file.
	if f.Start > 0 || f.Whole > 0 {
		e.Uint(event.FileStart, f.Start)
		e.Uint(event.FileWhole, f.Whole)
	}
	if f.cfg == nil {
		return
	}
	if f.cfg.Magic && f.Size > 0 {
		t := f.Type()
		e.Str(event.FileMIMEType, t.MIME)
		e.Str(event.FileMagic, t.Description)
	}
	for i, d := range f.cfg.Digests {
		if i < len(f.sums) {
			e.Str(digestFields[d.Name], hex.EncodeToString(f.sums[i]))
		}
	}
}

// Finish passes a file to the store if it should be stored, records the outcome in the file's event e, and releases the
// file's buffers. c may be nil.
func (c *Config) Finish(f *File, e *event.Event) {
	if c == nil || c.Store == nil || f.done {
		return
	}
	f.done = true
	if f.Size > 0 && c.shouldStore(f) {
		e.Bool(event.FileStored, c.Store.enqueue(f, e))
	}
	f.Release()
}

// shouldStore reports whether a rule or the configuration asks for f to be stored.
func (c *Config) shouldStore(f *File) bool {
	if f.Store || c.StoreAll {
		return true
	}
	return c.Wanted != nil && c.Wanted(string(f.Name), f.Data)
}

// digestFields maps digest names to event fields. It is read-only.
var digestFields = map[string]event.Name{
	"md5":    event.FileHashMD5,
	"sha1":   event.FileHashSHA1,
	"sha256": event.FileHashSHA256,
	"sm3":    event.FileHashSM3,
}
