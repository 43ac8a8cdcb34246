package unpack

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/bzip2"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"iter"
	"path"
	"strings"

	"github.com/bodgit/sevenzip"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/nwaples/rardecode/v2"
	"github.com/ulikunitz/xz"

	"fengsui/internal/charset"
)

// maxDictionaryBytes limits the memory that a compressed stream can demand.
const maxDictionaryBytes = 256 << 20

// Walk yields the members of a file, whose name may be empty. It stops after an error of the container.
func Walk(kind Kind, name string, data []byte) iter.Seq[Member] {
	return func(yield func(Member) bool) {
		switch kind {
		case Zip:
			archive, err := OpenZip(data)
			if err != nil {
				yield(Member{Err: err})
				return
			}
			WalkZip(archive.File)(yield)
		case SevenZip:
			walkSevenZip(data, yield)
		case ISO:
			walkISO(data, yield)
		case TNEF:
			walkTNEF(data, yield)
		default:
			WalkStream(kind, name, bytes.NewReader(data))(yield)
		}
	}
}

// WalkStream is like [Walk], for the kinds that need not be in memory: Tar, RAR and the compressed streams.
func WalkStream(kind Kind, name string, r io.Reader) iter.Seq[Member] {
	return func(yield func(Member) bool) {
		switch {
		case kind == Tar:
			walkTar(r, yield)
		case kind == RAR:
			walkRAR(r, yield)
		case kind.IsCompressed():
			content, err := decompress(kind, r)
			yieldOpened(yield, strings.TrimSuffix(name[strings.LastIndex(name, "/")+1:], path.Ext(name)), content, err)
		default:
			yield(Member{Err: ErrFormat})
		}
	}
}

// translateError returns one of this package's errors for that of a library.
func translateError(err error) error {
	sevenZipErr, isSevenZip := errors.AsType[*sevenzip.ReadError](err)
	switch {
	case err == nil, IsKnown(err):
		return err
	case isSevenZip && sevenZipErr.Encrypted, errors.Is(err, rardecode.ErrArchiveEncrypted),
		errors.Is(err, rardecode.ErrArchivedFileEncrypted):
		return ErrEncrypted
	case errors.Is(err, rardecode.ErrDictionaryTooLarge):
		return ErrTooLarge
	case errors.Is(err, zip.ErrAlgorithm):
		return ErrFormat
	}
	return wrapDamaged(err)
}

// memberReader translates the errors of a member's content.
type memberReader struct{ reader io.Reader }

func (r memberReader) Read(p []byte) (int, error) {
	n, err := r.reader.Read(p)
	if err == io.EOF { //nolint:errorlint // a member that is cut short wraps it
		return n, io.EOF
	}
	return n, translateError(err)
}

// yieldOpened yields a member, or the error with which it could not be opened. It closes the content afterwards.
func yieldOpened(yield func(Member) bool, name string, content io.ReadCloser, err error) bool {
	// Chinese Windows writes names in GBK.
	member := Member{Name: charset.DecodeString(name), Err: translateError(err)}
	if err == nil {
		defer content.Close()
		member.Content = memberReader{content}
	}
	return yield(member)
}

func decompress(kind Kind, r io.Reader) (io.ReadCloser, error) {
	switch kind {
	case Gzip:
		return gzip.NewReader(r)
	case Bzip2:
		return io.NopCloser(bzip2.NewReader(r)), nil
	case XZ:
		content, err := xz.NewReader(r)
		return io.NopCloser(content), err
	}
	content, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxDictionaryBytes))
	return content.IOReadCloser(), err
}

// OpenZip reads the directory of a ZIP file. Its names have slashes, also where Windows has written backslashes.
func OpenZip(data []byte) (*zip.Reader, error) {
	const bzip2Method = 12
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, wrapDamaged(err)
	}
	archive.RegisterDecompressor(bzip2Method, func(r io.Reader) io.ReadCloser { return io.NopCloser(bzip2.NewReader(r)) })
	for _, f := range archive.File {
		f.Name = strings.ReplaceAll(charset.DecodeString(f.Name), `\`, "/")
	}
	return archive, nil
}

// WalkZip yields some members of a ZIP file.
func WalkZip(files []*zip.File) iter.Seq[Member] {
	const encryptedFlag = 1
	return func(yield func(Member) bool) {
		for _, f := range files {
			if strings.HasSuffix(f.Name, "/") && f.UncompressedSize64 == 0 {
				continue
			}
			content, err := io.ReadCloser(nil), ErrEncrypted
			if f.Flags&encryptedFlag == 0 {
				content, err = f.Open()
			}
			if !yieldOpened(yield, f.Name, content, err) {
				return
			}
		}
	}
}

func walkTar(r io.Reader, yield func(Member) bool) {
	archive := tar.NewReader(r)
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			// A decompressor verifies its checksum only at the end of the padding.
			const maxPaddingBytes = 1 << 20
			if _, err = io.Copy(io.Discard, io.LimitReader(r, maxPaddingBytes)); err == nil {
				return
			}
		}
		if err != nil {
			yield(Member{Err: translateError(err)})
			return
		}
		if !yieldOpened(yield, header.Name, io.NopCloser(archive), nil) {
			return
		}
	}
}

func walkRAR(r io.Reader, yield func(Member) bool) {
	archive, err := rardecode.NewReader(r, rardecode.MaxDictionarySize(maxDictionaryBytes))
	for count := 0; err == nil; count++ {
		var header *rardecode.FileHeader
		header, err = archive.Next()
		// An archive that ends before its first member is damaged.
		if errors.Is(err, io.EOF) && count > 0 {
			return
		}
		if err == nil && !yieldOpened(yield, header.Name, io.NopCloser(archive), nil) {
			return
		}
	}
	yield(Member{Err: translateError(err)})
}

func walkSevenZip(data []byte, yield func(Member) bool) {
	archive, err := sevenzip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		yield(Member{Err: translateError(err)})
		return
	}
	// The library notices encryption only if the header is compressed. Any other header names the coder for AES.
	const aesCoder, headerOffsetAt, startBytes = "\x24\x06\xf1\x07\x01", 12, 32
	header := data[startBytes:][min(binary.LittleEndian.Uint64(data[headerOffsetAt:]), uint64(len(data)-startBytes)):]
	isEncrypted := bytes.Contains(header, []byte(aesCoder))
	for _, f := range archive.File {
		content, err := io.ReadCloser(nil), ErrEncrypted
		if !isEncrypted {
			content, err = f.Open()
		}
		if !yieldOpened(yield, f.Name, &checksumReader{ReadCloser: content, want: f.CRC32}, err) {
			return
		}
	}
}

// checksumReader verifies a member of a 7z archive, which the library does not do. If want is zero, nothing is verified.
type checksumReader struct {
	io.ReadCloser
	want, sum uint32
}

func (c *checksumReader) Read(p []byte) (int, error) {
	n, err := c.ReadCloser.Read(p)
	c.sum = crc32.Update(c.sum, crc32.IEEETable, p[:n])
	if errors.Is(err, io.EOF) && c.want != 0 && c.sum != c.want {
		err = ErrDamaged
	}
	return n, err
}

// walkISO reads a disc image by its primary directory (ECMA-119, 9.1).
func walkISO(data []byte, yield func(Member) bool) {
	const (
		sectorBytes     = 2048
		rootRecordAt    = 16*sectorBytes + 156
		flagsAt, nameAt = 25, 33 // in a record
		directoryFlag   = 2
	)
	if len(data) < rootRecordAt+nameAt {
		yield(Member{Err: ErrDamaged})
		return
	}
	findExtent := func(record []byte) []byte {
		start := uint64(binary.LittleEndian.Uint32(record[2:])) * sectorBytes
		return cutBytes(data, start, uint64(binary.LittleEndian.Uint32(record[10:])))
	}
	// Directories that are together larger than the image form a cycle.
	bytesLeft := len(data)
	for queue := [][]byte{findExtent(data[rootRecordAt:])}; len(queue) > 0; queue = queue[1:] {
		// A record begins with its own length, which is 0 in the padding.
		for rest := queue[0]; len(rest) > nameAt; rest = rest[min(len(rest), max(1, int(rest[0]))):] {
			name := string(cutBytes(rest, nameAt, uint64(rest[nameAt-1])))
			isSelfOrParent := name <= "\x01"
			switch {
			case rest[0] == 0, isSelfOrParent:
			case rest[flagsAt]&directoryFlag != 0:
				queue = append(queue, findExtent(rest))
				bytesLeft -= len(findExtent(rest)) + nameAt
			case !yield(Member{Name: charset.DecodeString(strings.TrimSuffix(name, ";1")), Content: bytes.NewReader(findExtent(rest))}):
				return
			}
			if bytesLeft < 0 {
				yield(Member{Err: ErrTooLarge})
				return
			}
		}
	}
}

// cutBytes returns up to size bytes of data from an offset.
func cutBytes(data []byte, offset, size uint64) []byte {
	data = data[min(offset, uint64(len(data))):]
	return data[:min(size, uint64(len(data)))]
}
