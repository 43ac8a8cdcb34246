package filecheck

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"fengsui/node/infra/sandbox"
)

// ChildCommand, as the first argument, makes this program run as the child process that checks one upload.
const ChildCommand = "-check-of-an-upload"

// These are the limits for the check of one upload.
const (
	MaxUploadBytes      = 32 << 20
	maxChildMemory      = 1 << 30
	maxChildScratch     = 1 << 30
	maxChildCPU         = 5 * time.Minute
	childTimeout        = 10 * time.Minute
	maxChildOutputBytes = 32 << 20
)

// scratchDescriptor is the child's temporary file. The parent creates it, because the child cannot open files.
const scratchDescriptor = 3

// Errors of CheckInSandbox that are caused by the upload.
var (
	ErrUploadSize = errors.New("a file to check must be 1 byte to 32 MiB")
	ErrLimits     = errors.New("the check took more time or memory than an upload may")
)

// childRequest precedes the file's content on the child's standard input.
type childRequest struct {
	Config   Config
	Name     string
	Modified time.Time
	Size     int
}

// Upload is a file that is checked in a child process.
type Upload struct {
	Name     string
	Modified time.Time // zero if it is not known
	Content  []byte
}

// CheckInSandbox checks one file or archive in a confined child process.
func CheckInSandbox(ctx context.Context, cfg Config, upload Upload) (CheckResult, error) {
	content := upload.Content
	if len(content) == 0 || len(content) > MaxUploadBytes {
		return CheckResult{}, ErrUploadSize
	}
	header, err := json.Marshal(childRequest{Config: cfg, Name: upload.Name, Modified: upload.Modified, Size: len(content)})
	if err != nil {
		return CheckResult{}, err
	}
	scratch, err := createScratchFile()
	if err != nil {
		return CheckResult{}, err
	}
	defer scratch.Close()
	limited, cancel := context.WithTimeout(ctx, childTimeout)
	defer cancel()
	var out, stderr boundedBuffer
	child := sandbox.SelfCommand(limited, ChildCommand)
	child.Stdin = io.MultiReader(bytes.NewReader(header), bytes.NewReader(content))
	child.Stdout = &out
	child.Stderr = &stderr
	child.ExtraFiles = []*os.File{scratch}
	err = child.Run()
	var result CheckResult
	switch {
	case ctx.Err() != nil:
		return result, ctx.Err()
	case len(out) == 0: // the child never signalled that it was ready
		return result, fmt.Errorf("start the file analysis process: %w: %.300s", err, []byte(stderr))
	case err != nil || json.Unmarshal(out, &result) != nil:
		return CheckResult{}, ErrLimits
	}
	return result, nil
}

// boundedBuffer keeps the first maxChildOutputBytes written to it.
type boundedBuffer []byte

func (b *boundedBuffer) Write(p []byte) (int, error) {
	*b = append(*b, p[:min(len(p), maxChildOutputBytes-len(*b))]...)
	return len(p), nil
}

// ServeChild runs the child process. It writes a line feed when it is confined and ready, and then the result.
func ServeChild(in io.Reader, out io.Writer) error {
	if err := unix.Setrlimit(unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: maxChildScratch, Max: maxChildScratch}); err != nil {
		return err
	}
	if err := sandbox.Self(sandbox.Limits{Memory: maxChildMemory, CPU: maxChildCPU}); err != nil {
		return err
	}
	var request childRequest
	decoder := json.NewDecoder(in)
	if err := decoder.Decode(&request); err != nil {
		return err
	}
	content := make([]byte, request.Size)
	if _, err := io.ReadFull(io.MultiReader(decoder.Buffered(), in), content); err != nil {
		return err
	}
	// The checker puts events in time order with an external merge sort, whose runs go into the scratch file.
	runs := &runStore{file: os.NewFile(scratchDescriptor, "temporary file")}
	// One worker leaves the other cores to the node.
	c, err := newChecker(request.Config, runs, 1)
	if err != nil {
		return err
	}
	if _, err := io.WriteString(out, "\n"); err != nil {
		return err
	}
	ctx := context.Background()
	upload := &input{
		name: request.Name, size: int64(len(content)), modified: request.Modified, content: bytes.NewReader(content),
	}
	result, err := c.run(ctx, func() { c.readInputs(ctx, []*input{upload}) })
	if err != nil {
		return err
	}
	return json.NewEncoder(out).Encode(result)
}
