package textextract

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"fengsui/analyze/document/pdf"
	"fengsui/analyze/document/unpack"
	"fengsui/node/infra/footprint"
	"fengsui/node/infra/sandbox"
	"fengsui/node/infra/textextract/scanpage"
)

// childArg, as the first argument, makes this program run as the sandboxed child. The second argument is the job:
// unpackJob, pdfJob, or the number of quarter turns by which to rotate an image.
const (
	childArg  = "-reader-of-a-document"
	unpackJob = "unpack"
	pdfJob    = "pdf"
)

// childResult is one message from the child: a member of an archive, or a page of a PDF file or of an image. Fault is
// the text of an error, if any. The first message is empty and confirms that the child is sandboxed.
type childResult struct {
	IsMember bool
	Name     string
	Data     []byte
	PDFPage  *pdf.Page
	Page     scanpage.Page
	Fault    string
}

// listChildErrors returns the errors that the child can report, which are sent as their text.
func listChildErrors() []error {
	return []error{unpack.ErrEncrypted, unpack.ErrTooLarge, unpack.ErrFormat, unpack.ErrDamaged}
}

func (r childResult) findError() error {
	for _, known := range listChildErrors() {
		if r.Fault == known.Error() {
			return known
		}
	}
	return nil
}

func describeChildError(err error) string {
	switch {
	case err == nil:
		return ""
	case errors.Is(err, scanpage.ErrTooLarge):
		return unpack.ErrTooLarge.Error()
	case errors.Is(err, scanpage.ErrFormat):
		return unpack.ErrFormat.Error()
	}
	for _, known := range listChildErrors() {
		if errors.Is(err, known) {
			return known.Error()
		}
	}
	return unpack.ErrDamaged.Error()
}

// runInChild runs a job in a sandboxed copy of this program, and calls onResult for every result. It stops at the first
// error that onResult returns.
//
// It returns ErrNoTool if the child cannot be started or sandboxed. A child that fails later is assumed to have
// exceeded its memory or time limit.
func runInChild(ctx context.Context, job string, data []byte, onResult func(childResult) error) error {
	if err := sandbox.CheckFilter(); err != nil {
		return fmt.Errorf("%w: %w", ErrNoTool, err)
	}
	childCtx, stop := context.WithCancel(ctx)
	defer stop()
	cmd := sandbox.SelfCommand(childCtx, childArg, job)
	cmd.Stdin = bytes.NewReader(data)
	out, err := cmd.StdoutPipe()
	var wait func() error
	if err == nil {
		wait, err = footprint.Start(cmd)
	}
	if err != nil {
		return cmp.Or(context.Cause(ctx), fmt.Errorf("%w: %w", ErrNoTool, err))
	}
	messages := json.NewDecoder(out)
	// The first, empty message confirms that the child is sandboxed.
	if messages.Decode(new(childResult)) != nil {
		err = ErrNoTool
	}
	for err == nil {
		var result childResult
		if messages.Decode(&result) != nil {
			break
		}
		err = onResult(result)
	}
	if err != nil {
		stop()
	}
	if wait() != nil && err == nil {
		err = errResourceLimit
	}
	return cmp.Or(context.Cause(ctx), err)
}

// RunIfChild runs the child's job and exits if this process is the child. In any other process it does nothing. A
// program that calls Extract must first call RunIfChild and sandbox.Enter.
func RunIfChild() {
	if len(os.Args) != 3 || os.Args[1] != childArg {
		return
	}
	out := json.NewEncoder(os.Stdout)
	send := func(result childResult) {
		if out.Encode(result) != nil {
			unix.Exit(1) // the parent has stopped reading
		}
	}
	if sandbox.Self(sandbox.Limits{Memory: 1 << 30, CPU: time.Minute}) != nil {
		unix.Exit(1)
	}
	send(childResult{})
	data, err := io.ReadAll(os.Stdin)
	if err == nil {
		err = runChildJob(os.Args[2], data, send)
	}
	if err != nil {
		send(childResult{Fault: describeChildError(err)})
	}
	unix.Exit(0)
}

func runChildJob(job string, data []byte, send func(childResult)) (err error) {
	defer func() {
		if recover() != nil {
			err = unpack.ErrDamaged
		}
	}()
	sendMember := func(member unpack.Member) {
		result := childResult{IsMember: true, Name: member.Name}
		if member.Err == nil {
			result.Data, member.Err = unpack.ReadAll(member.Content)
		}
		result.Fault = describeChildError(member.Err)
		send(result)
	}
	switch job {
	case pdfJob:
		return pdf.Read(context.Background(), data, func(page pdf.Page) { send(childResult{PDFPage: &page}) }, sendMember)
	case unpackJob:
		for member := range unpack.Walk(unpack.Detect(data), "", data) {
			sendMember(member)
		}
		return nil
	}
	turns, err := strconv.Atoi(job)
	if err != nil {
		return err
	}
	return scanpage.Each(data, turns, func(result scanpage.Page) { send(childResult{Page: result}) })
}

// walkInChild is like [unpack.Walk]. Of a member that fails, it first yields the part that could be unpacked.
func (e *extraction) walkInChild(ctx context.Context, name string, data []byte) iter.Seq[unpack.Member] {
	errStopped := context.Canceled
	return func(yield func(unpack.Member) bool) {
		err := runInChild(ctx, unpackJob, data, func(result childResult) error {
			if len(result.Data) > 0 {
				content := bytes.NewReader(result.Data)
				goesOn := yield(unpack.Member{Name: cmp.Or(result.Name, strings.TrimSuffix(name, path.Ext(name))), Content: content})
				// The child has unpacked the whole member, whether or not it was read.
				e.budget.Bytes -= int64(content.Len())
				if !goesOn {
					return errStopped
				}
			}
			if result.Fault != "" && !yield(unpack.Member{Name: result.Name, Err: result.findError()}) {
				return errStopped
			}
			return nil
		})
		if err != nil && !errors.Is(err, errStopped) && ctx.Err() == nil {
			yield(unpack.Member{Err: err})
		}
	}
}
