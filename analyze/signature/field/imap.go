package field

import (
	"bytes"

	"fengsui/capture/flow"
	imapproto "fengsui/capture/proto/imap"
	"fengsui/capture/proto/mime"
)

func imapOf(v *View) *imapproto.Transaction { return v.Tx.(*imapproto.Transaction) }

// imapMails returns the mails sent by the view's side.
func imapMails(v *View) []*mime.Mail { return imapOf(v).Mails[v.Dir] }

// imapLines defines a rule buffer whose values are the lines that get returns. Multi means that the buffer has several
// values, and Grows that more may arrive. Ended reports whether a value is complete, which a line always is.
func imapLines(dirs Dirs, get func(t *imapproto.Transaction) [][]byte, name string) Buffer {
	return Buffer{
		Names: []string{name},
		Dirs:  dirs,
		Multi: true,
		Grows: true,
		Ended: alwaysEnded,
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			list := get(imapOf(v))
			if i >= len(list) {
				return nil, false
			}
			return list[i], true
		},
	}
}

// imapHeader defines a rule buffer with one value for each header field of the mails. get builds the value from the
// field.
func imapHeader(name string, get func(f *mime.Field, scratch []byte) []byte) Buffer {
	return Buffer{
		Names: []string{name},
		Dirs:  Both,
		Multi: true,
		Grows: true,
		Ended: alwaysEnded,
		Get: func(v *View, i int, scratch []byte) ([]byte, bool) {
			// valueAt counts i across all mails whose header is complete. k is the index within the mail m.
			return carriedMails(imapMails).valueAt(v, i, func(m *mime.Mail, k int) ([]byte, bool) {
				if k >= len(m.Fields) {
					return nil, false
				}
				return get(&m.Fields[k], scratch), true
			})
		},
	}
}

// headerName appends a field's name as imap.email.header shows it: in lower case, hyphens as underscores.
func headerName(f *mime.Field, scratch []byte) []byte {
	for _, c := range f.Name {
		switch {
		case c >= 'A' && c <= 'Z':
			c |= 0x20
		case c == '-':
			c = '_'
		}
		scratch = append(scratch, c)
	}
	return scratch
}

func imap() Protocol {
	// begun is the parser progress from which the email keywords are evaluated, for both headers and bodies.
	begun := After(imapproto.Begun)
	return Protocol{
		App: flow.AppIMAP,
		Buffers: append([]Buffer{
			imapLines(ToServer, func(t *imapproto.Transaction) [][]byte { return t.Requests }, "imap.request"),
			imapLines(ToClient, func(t *imapproto.Transaction) [][]byte { return t.Responses }, "imap.response"),
			{
				Names: []string{"imap.email.body"},
				Dirs:  Both,
				Multi: true,
				Grows: true,
				Get: func(v *View, i int, _ []byte) ([]byte, bool) {
					if list := imapMails(v); i < len(list) {
						return list[i].Body, true
					}
					return nil, false
				},
				Ended: func(v *View, i int) bool {
					list := imapMails(v)
					return i < len(list) && list[i].Over // the mail has ended
				},
			},
			imapHeader("imap.email.header", func(f *mime.Field, scratch []byte) []byte {
				return append(append(headerName(f, scratch), ": "...), f.Unfolded()...)
			}),
			imapHeader("imap.email.header.name", headerName),
			imapHeader("imap.email.header.value", func(f *mime.Field, _ []byte) []byte {
				return bytes.Clone(f.Unfolded())
			}),
		}, emailBuffers(Both, begun, begun, true /* multiple mails per transaction */, imapMails)...),
		Numbers: []Number{{
			Names: []string{"imap.email.direction"},
			Dirs:  Both,
			Max:   1,
			Words: map[string]uint64{"to_server": 0, "to_client": 1},
			// A mail may appear later in the transaction, so the keyword is evaluated again until the side is complete.
			Late: true,
			Get:  func(v *View, i int) (uint64, bool) { return uint64(v.Dir), i == 0 && len(imapMails(v)) > 0 },
		}},
		Frames: imapproto.Frames,
		Files:  Both,                // the directions in which transactions carry files
		Events: imapproto.Anomalies, // the names that the keyword app-layer-event accepts
	}
}
