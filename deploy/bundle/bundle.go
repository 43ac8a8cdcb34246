package bundle

import (
	"archive/tar"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/internal/lazyregexp"
)

const (
	// BytesMax limits the size of a bundle, and of the program in it. A bundle is the signed file in which a release is
	// distributed: a frame with the manifest, followed by a tar archive compressed with zstd.
	BytesMax = 512 << 20

	format = 1
	// magic begins a skippable zstd frame, which holds the manifest and its signature. The frame's prefix consists of
	// the magic and a length.
	magic             = 0x184D2A5F
	prefixBytes       = 8
	frameBodyBytesMax = 4 << 10
	programName       = "fengsui"

	// label names the purpose of the signature, so that a signature made for another purpose does not verify.
	label gmcrypto.Label = "fengsui bundle v1"
)

// Errors for a rejected bundle.
var (
	ErrDamaged = errors.New("this is no bundle, or it was changed after it was signed")
	ErrSigner  = errors.New("the bundle's key is not trusted")
)

// versionPattern restricts versions to strings that are safe in file names, gossip and tables.
var versionPattern = lazyregexp.New(`^[0-9A-Za-z][0-9A-Za-z.+-]{0,47}$`)

// Manifest describes the contents of a bundle.
type Manifest struct {
	Format       int                  `json:"format"`
	Version      string               `json:"version"`
	Arch         string               `json:"arch"` // a GOARCH value
	Key          []byte               `json:"key"`
	ProgramBytes int64                `json:"program_bytes"`
	Bytes        int64                `json:"bytes"` // of the compressed archive
	Digest       gmcrypto.Fingerprint `json:"digest"`
}

// Bundle is a bundle whose signature and digest have been verified.
type Bundle struct {
	Manifest
	Signer  gmcrypto.Fingerprint `json:"signer"`
	archive *io.SectionReader
}

// Open verifies a whole bundle. trusted holds the fingerprints of the accepted signing keys.
func Open(r io.ReaderAt, size int64, trusted []string) (*Bundle, error) {
	b, frameBytes, err := readManifest(io.NewSectionReader(r, 0, size))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	switch {
	case !slices.Contains(trusted, b.Signer.String()):
		return nil, fmt.Errorf("%w: it is signed by %s", ErrSigner, b.Signer)
	case b.Format != format:
		return nil, fmt.Errorf("the bundle has format %d, this version reads %d: install its package instead",
			b.Format, format)
	case !versionPattern.MatchString(b.Version) || b.ProgramBytes <= 0 || b.ProgramBytes > BytesMax:
		return nil, fmt.Errorf("%w: its manifest names no version or no program", ErrDamaged)
	case size-frameBytes != b.Bytes:
		return nil, fmt.Errorf("%w: it has %d bytes instead of %d", ErrDamaged, size, frameBytes+b.Bytes)
	}
	b.archive = io.NewSectionReader(r, frameBytes, b.Bytes)
	sum := gmcrypto.NewSM3()
	if _, err := io.Copy(sum, b.archive); err != nil {
		return nil, fmt.Errorf("read the bundle: %w", err)
	}
	if !bytes.Equal(sum.Sum(nil), b.Digest[:]) {
		return nil, fmt.Errorf("%w: its content has another digest", ErrDamaged)
	}
	return b, nil
}

func readManifest(r io.Reader) (*Bundle, int64, error) {
	b := &Bundle{}
	signer, size, err := readFrame(r, label, &b.Manifest, &b.Key)
	b.Signer = signer
	return b, size, err
}

// readFrame reads the frame at the start of a file, and decodes its JSON manifest into dest. It verifies the signature
// with the public key that the manifest itself contains, so the caller must still check that signer is trusted.
// keyField must point to the field of dest that receives that key. size is the length of the frame.
func readFrame(
	r io.Reader, label gmcrypto.Label, dest any, keyField *[]byte,
) (signer gmcrypto.Fingerprint, size int64, err error) {
	var prefix struct{ Magic, Length uint32 }
	err = binary.Read(r, binary.LittleEndian, &prefix)
	if err != nil || prefix.Magic != magic || prefix.Length > frameBodyBytesMax {
		return signer, 0, errors.New("it does not begin with a manifest")
	}
	frameBody := make([]byte, prefix.Length)
	if _, err := io.ReadFull(r, frameBody); err != nil {
		return signer, 0, err
	}
	manifest, signature, _ := bytes.Cut(frameBody, []byte("\n"))
	if err := json.Unmarshal(manifest, dest); err != nil {
		return signer, 0, err
	}
	key, err := gmcrypto.ParsePublicKey(*keyField)
	if err != nil {
		return signer, 0, err
	}
	return key.Fingerprint(), prefixBytes + int64(len(frameBody)), crosscheck.Verify(key, label, manifest, signature)
}

// CheckFolder is the folder of a bundle, and of an installed package below /usr, that holds the builds of fengsui-check.
const CheckFolder = "share/fengsui/check"

// EachCheckProgram unpacks the builds of fengsui-check. Their names are safe for files.
func (b *Bundle) EachCheckProgram(visit func(name string, program []byte) error) error {
	decompressed, err := zstd.NewReader(io.NewSectionReader(b.archive, 0, b.Bytes), zstd.WithDecoderConcurrency(1))
	if err != nil {
		return fmt.Errorf("unpack the bundle: %w", err)
	}
	defer decompressed.Close()
	files := tar.NewReader(decompressed)
	for {
		h, err := files.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("unpack the bundle: %w", err)
		}
		name, isInFolder := strings.CutPrefix(h.Name, CheckFolder+"/")
		if !isInFolder || !versionPattern.MatchString(name) || h.Size > BytesMax {
			continue
		}
		program, err := io.ReadAll(files)
		if err != nil {
			return fmt.Errorf("unpack the bundle: %w", err)
		}
		if err := visit(name, program); err != nil {
			return err
		}
	}
}

// Program unpacks the program, which is the archive's first file.
func (b *Bundle) Program() ([]byte, error) {
	decompressed, err := zstd.NewReader(io.NewSectionReader(b.archive, 0, b.Bytes), zstd.WithDecoderConcurrency(1))
	if err != nil {
		return nil, fmt.Errorf("unpack the bundle: %w", err)
	}
	defer decompressed.Close()
	files := tar.NewReader(decompressed)
	if h, err := files.Next(); err != nil || h.Name != programName || h.Size != b.ProgramBytes {
		return nil, errors.Join(errors.New("the bundle does not hold the program that its manifest names"), err)
	}
	program := make([]byte, b.ProgramBytes)
	if _, err := io.ReadFull(files, program); err != nil {
		return nil, fmt.Errorf("unpack the program: %w", err)
	}
	return program, nil
}
