package bundle

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/klauspost/compress/zstd"

	"fengsui/gmcrypto"
)

// An update package has the format of a release bundle: a frame with a signed manifest, followed by a compressed tar
// archive. It holds rules and data instead of a program. Its signature label differs, so that neither kind of file is
// accepted as the other.
const (
	updateLabel    gmcrypto.Label = "fengsui update package v1"
	updateFilesMax                = 100
	updateBytesMax                = 256 << 20 // unpacked
)

// Errors for a rejected update package.
var (
	ErrUpdateDamaged = errors.New("this is no update package, or it was changed after it was signed")
	ErrUpdateSigner  = errors.New("the package's key is not trusted")
)

// UpdateFile is one file of an update package.
type UpdateFile struct {
	Name    string
	Content []byte
}

// Update is a verified update package.
type Update struct {
	Created time.Time
	Signer  gmcrypto.Fingerprint
	Files   []UpdateFile
}

type updateManifest struct {
	Format  int                  `json:"format"`
	Created time.Time            `json:"created"`
	Key     []byte               `json:"key"`
	Digest  gmcrypto.Fingerprint `json:"digest"`
}

// MakeUpdate packs and signs an update package.
func MakeUpdate(content []UpdateFile, created time.Time, key *gmcrypto.PrivateKey) ([]byte, error) {
	if len(content) == 0 || len(content) > updateFilesMax {
		return nil, fmt.Errorf("a package holds 1 to %d files", updateFilesMax)
	}
	var files []file
	for _, f := range content {
		files = append(files, file{name: f.Name, mode: 0o644, data: f.Content})
	}
	archive, err := pack(files)
	if err != nil {
		return nil, fmt.Errorf("pack the package: %w", err)
	}
	return prependManifest(key, updateLabel, archive, updateManifest{
		Format:  format,
		Created: created.UTC(),
		Key:     key.Public().Bytes(),
		Digest:  gmcrypto.SM3(archive),
	})
}

// OpenUpdate verifies an update package, and only then unpacks it. trusted holds the fingerprints of the accepted
// signing keys.
func OpenUpdate(data []byte, trusted []string) (*Update, error) {
	var m updateManifest
	// readFrame decodes the manifest into m, and verifies its signature with m.Key. That key is not trusted yet.
	signer, frameSize, err := readFrame(bytes.NewReader(data), updateLabel, &m, &m.Key)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrUpdateDamaged, err)
	case gmcrypto.SM3(data[frameSize:]) != m.Digest:
		return nil, fmt.Errorf("%w: it is cut off, or its content has another digest", ErrUpdateDamaged)
	case !slices.Contains(trusted, signer.String()):
		return nil, fmt.Errorf("%w: it is signed by %s", ErrUpdateSigner, signer)
	case m.Format != format:
		return nil, fmt.Errorf("the package has format %d, this version reads %d", m.Format, format)
	}
	plain, err := zstd.NewReader(bytes.NewReader(data[frameSize:]), zstd.WithDecoderConcurrency(1))
	if err != nil {
		return nil, fmt.Errorf("unpack the package: %w", err)
	}
	defer plain.Close()
	u := &Update{Created: m.Created, Signer: signer}
	files := tar.NewReader(plain)
	bytesLeft := int64(updateBytesMax)
	for {
		h, err := files.Next()
		if errors.Is(err, io.EOF) {
			return u, nil
		}
		if err != nil {
			return nil, fmt.Errorf("unpack the package: %w", err)
		}
		bytesLeft -= h.Size
		if bytesLeft < 0 || len(u.Files) == updateFilesMax {
			return nil, fmt.Errorf("the package holds more than %d files or %d MiB", updateFilesMax, updateBytesMax>>20)
		}
		content, err := io.ReadAll(files)
		if err != nil {
			return nil, fmt.Errorf("unpack %s: %w", h.Name, err)
		}
		u.Files = append(u.Files, UpdateFile{Name: h.Name, Content: content})
	}
}
