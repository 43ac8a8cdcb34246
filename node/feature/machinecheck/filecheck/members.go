package filecheck

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"time"

	"fengsui/capture/logs/logfile"

	"fengsui/node/feature/machinecheck/evidencefile/encrypted"
)

// input is a file that the user has given, or that lies in a folder that they have given.
type input struct {
	name     string
	size     int64
	modified time.Time   // zero if it is not known
	content  io.ReaderAt // if it is nil, the file is opened by its path
	path     string

	copyName   string // the folder of the copied machine to which it belongs, if any
	isOptional bool   // it lies in a copy, and only its name or its place suggests that it is a log
	lacksZone  bool   // it is the evidence of a copy whose time zone is not known

	// These are set for an encrypted evidence file. size is then that of its content.
	evidenceKey   []byte
	encryptedSize int64
}

// unlock makes open decrypt the input, if that is an encrypted evidence file.
func (in *input) unlock(ctx context.Context, key []byte) error {
	file, closeInput, err := in.open(ctx, func(int) {})
	if err != nil {
		return err
	}
	defer closeInput()
	if !encrypted.HasMagic(encrypted.ReadHead(file)) {
		return nil
	}
	content, err := encrypted.Open(file, in.size, key)
	if err != nil {
		return err
	}
	in.evidenceKey = key
	in.encryptedSize = in.size
	in.size = content.Size()
	return nil
}

// open returns the content, and the function that closes it. onRead is told of the bytes that are read.
func (in *input) open(ctx context.Context, onRead func(n int)) (*io.SectionReader, func(), error) {
	content := in.content
	closeInput := func() {}
	if content == nil {
		file, err := os.Open(in.path)
		if err != nil {
			return nil, nil, err
		}
		content = file
		closeInput = func() { _ = file.Close() } // nothing was written
	}
	if in.evidenceKey != nil {
		decrypted, err := encrypted.Open(content, in.encryptedSize, in.evidenceKey)
		if err != nil {
			closeInput()
			return nil, nil, err
		}
		content = decrypted
	}
	return io.NewSectionReader(progressReader{ctx, content, onRead}, 0, in.size), closeInput, nil
}

func (in *input) isVolume() bool { return volumeName.MatchString(in.name) || in.isLastZipVolume() }

// member is a file in an archive, or an input that is no archive.
type member struct {
	id       memberID
	name     string
	modified time.Time
	content  io.Reader
	err      error // if it is set, there is no content
}

// memberID is a member's position, which is the same each time that its input is unpacked.
type memberID struct {
	input *input
	index int
}

// walkMembers calls visit for each member, until visit returns false. onRead is told of the bytes read from the input.
func (in *input) walkMembers(ctx context.Context, onRead func(n int), visit func(member) bool) {
	if in.isVolume() {
		visit(member{name: in.name, err: errVolume})
		return
	}
	content, closeInput, err := in.open(ctx, onRead)
	if err != nil {
		visit(member{name: in.name, err: err})
		return
	}
	defer closeInput()
	archive := logfile.NewArchive(content)
	archive.MaxBytes = in.maxUnpackedBytes()
	archive.Formats = archiveFormats
	lastError := ""
	for index := 0; ctx.Err() == nil; index++ {
		m := member{id: memberID{in, index}, name: in.name, modified: in.modified}
		_, m.content, m.err = archive.Next()
		switch {
		case errors.Is(m.err, io.EOF):
			if index == 0 {
				visit(member{name: in.name, err: errEmptyArchive})
			}
			return
		case m.err == nil:
			m.name = strings.TrimSuffix(in.name+"/"+archive.Path(), "/")
			if !archive.Modified().IsZero() {
				m.modified = archive.Modified()
			}
		// A zip file goes on after a bad member, whereas a damaged stream repeats its error.
		case m.err.Error() == lastError:
			return
		default:
			lastError = m.err.Error()
		}
		if !visit(m) || errors.Is(m.err, logfile.ErrTooLarge) {
			return
		}
	}
}

func (in *input) maxUnpackedBytes() int64 { return unpackAllowance + maxUnpackRatio*in.size }

// isLastZipVolume reports whether the input ends a split zip archive, whose first volume has the extension z01.
func (in *input) isLastZipVolume() bool {
	stem, isZip := strings.CutSuffix(in.name, ".zip")
	if !isZip || in.content != nil {
		return false
	}
	_, err := os.Stat(stem + ".z01")
	return err == nil
}

// progressReader reports the progress of reading, and fails when the check is cancelled.
type progressReader struct {
	ctx    context.Context
	file   io.ReaderAt
	onRead func(n int)
}

func (r progressReader) ReadAt(p []byte, offset int64) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := r.file.ReadAt(p, offset)
	r.onRead(n)
	return n, err
}
