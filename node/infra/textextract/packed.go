package textextract

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"iter"

	"fengsui/analyze/document/content"
	"fengsui/analyze/document/unpack"
)

// readMember reads a file of an archive, a part of a mail, or a file that is embedded in a document.
func (e *extraction) readMember(ctx context.Context, file content.File, depth int) error {
	err := cmp.Or(e.budget.Charge(ctx, unpack.MemberCost), file.Err)
	if err == nil {
		file.Content = e.budget.Limit(file.Content)
		err = e.readFile(ctx, file, depth+1)
	}
	return e.view.noteUnread(file, err)
}

// readMembers goes on after a member fails, and returns the first error.
func (e *extraction) readMembers(ctx context.Context, kind unpack.Kind, members iter.Seq[unpack.Member], depth int) (firstErr error) {
	_, isSearch := e.view.(*textView)
	for member := range members {
		switch file := (content.File{Member: member, IsAttachment: true}); {
		case kind.IsCompressed() && member.Err == nil: // It is the file itself.
			file.Content = e.budget.Limit(file.Content)
			firstErr = cmp.Or(firstErr, e.readFile(ctx, file, depth+1))
		case kind.IsCompressed():
			firstErr = cmp.Or(firstErr, member.Err)
		case isSearch || !member.IsFallback:
			firstErr = cmp.Or(firstErr, e.readMember(ctx, file, depth))
		}
		if err := e.budget.Check(ctx); err != nil {
			return cmp.Or(firstErr, err)
		}
	}
	return cmp.Or(firstErr, context.Cause(ctx))
}

// readMail reads a mail, a mailbox, or the web archive that many systems export as a DOC or XLS.
func (e *extraction) readMail(ctx context.Context, data []byte, depth int) error {
	if mails := unpack.SplitMailbox(data, int(e.budget.Bytes/unpack.MemberCost)+2); mails != nil {
		return e.readMembers(ctx, unpack.Mail, func(yield func(unpack.Member) bool) {
			for _, mail := range mails {
				if !yield(unpack.Member{Content: bytes.NewReader(mail)}) {
					return
				}
			}
		}, depth)
	}
	message, err := unpack.OpenMail(data)
	if err != nil { // Somebody has pasted the text of a mail below some of its fields.
		return e.view.addText(ctx, bytes.NewReader(data), unpack.Text, "", depth)
	}
	err = e.view.addBlock(content.Block{Text: content.Text{
		{Text: unpack.DecodeField(message.Header.Get("Subject")) + "\n"},
		{Text: unpack.DecodeField(fmt.Sprint(message.Header["From"], message.Header["To"], message.Header["Cc"])), State: content.Markup},
	}})
	return cmp.Or(err, e.readMembers(ctx, unpack.Mail, message.Walk(), depth))
}
