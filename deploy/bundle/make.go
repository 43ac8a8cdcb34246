package bundle

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"debug/elf"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/klauspost/compress/zstd"

	"fengsui/gmcrypto"
)

// Content is the input from which a bundle is made. A bundle is a signed archive of one release of the program.
type Content struct {
	Version, Arch string
	Program       []byte
	ExtraFiles    fs.FS // additional files, such as rules, packs and manuals; may be nil
}

// ArchOf returns the architecture (GOARCH) for which a program was built.
func ArchOf(program []byte) (string, error) {
	f, err := elf.NewFile(bytes.NewReader(program))
	if err != nil {
		return "", fmt.Errorf("this is no program for Linux: %w", err)
	}
	arch, ok := map[elf.Machine]string{
		elf.EM_X86_64:    "amd64",
		elf.EM_AARCH64:   "arm64",
		elf.EM_LOONGARCH: "loong64",
		elf.EM_RISCV:     "riscv64",
	}[f.Machine]
	if !ok {
		return "", fmt.Errorf("the program is for %s, want amd64, arm64, loong64 or riscv64", f.Machine)
	}
	return arch, nil
}

// Make packs and signs a bundle.
func Make(c Content, key *gmcrypto.PrivateKey) ([]byte, error) {
	if !versionPattern.MatchString(c.Version) {
		return nil, fmt.Errorf("version %q: want at most 48 letters, digits and .+-, such as 0.3.0", c.Version)
	}
	files, err := c.files()
	if err != nil {
		return nil, fmt.Errorf("read what goes into the bundle: %w", err)
	}
	archive, err := pack(files)
	if err != nil {
		return nil, fmt.Errorf("pack the bundle: %w", err)
	}
	return prependManifest(key, label, archive, Manifest{
		Format: format, Version: c.Version, Arch: c.Arch, Key: key.Public().Bytes(),
		ProgramBytes: int64(len(c.Program)), Bytes: int64(len(archive)), Digest: gmcrypto.SM3(archive),
	})
}

// prependManifest encodes manifestValue as JSON, signs it, and puts both in front of a zstd-compressed archive. label
// is signed too, and distinguishes the kinds of signed data.
//
// The manifest and its signature are wrapped in a skippable zstd frame, which begins with magic and the length of its
// content. The result is therefore still a valid zstd file.
func prependManifest(
	key *gmcrypto.PrivateKey, label gmcrypto.Label, archive []byte, manifestValue any,
) ([]byte, error) {
	manifest, err := json.Marshal(manifestValue)
	if err != nil {
		return nil, fmt.Errorf("write the manifest: %w", err)
	}
	signature, err := key.Sign(label, manifest)
	if err != nil {
		return nil, fmt.Errorf("sign the bundle: %w", err)
	}
	head := slices.Concat(manifest, []byte("\n"), signature)
	prefix := binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(nil, magic), uint32(len(head)))
	return slices.Concat(prefix, head, archive), nil
}

type file struct {
	name string
	mode int64
	data []byte
}

// files returns the files of the archive: first the program, and last the checksums in the format that `cksum -c`
// reads.
func (c Content) files() ([]file, error) {
	files := []file{{programName, 0o755, c.Program}}
	if c.ExtraFiles != nil {
		err := fs.WalkDir(c.ExtraFiles, ".", func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() {
				return err
			}
			if name == programName {
				return fmt.Errorf("a file named %s would replace the program", name)
			}
			data, err := fs.ReadFile(c.ExtraFiles, name)
			files = append(files, file{name, 0o644, data})
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	var sums []byte
	for _, f := range files {
		sums = fmt.Appendf(sums, "SM3 (%s) = %x\nSHA256 (%[1]s) = %[3]x\n", f.name, gmcrypto.SM3(f.data),
			sha256.Sum256(f.data))
	}
	return append(files, file{"CHECKSUMS", 0o644, sums}), nil
}

func pack(files []file) ([]byte, error) {
	var out bytes.Buffer
	packer, err := zstd.NewWriter(&out, zstd.WithEncoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	w := tar.NewWriter(packer)
	fixedModTime := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC) // makes the archive reproducible
	for _, f := range files {
		if err := w.WriteHeader(&tar.Header{
			Name:    f.name,
			Mode:    f.mode,
			Size:    int64(len(f.data)),
			ModTime: fixedModTime,
		}); err != nil {
			return nil, err
		}
		if _, err := w.Write(f.data); err != nil {
			return nil, err
		}
	}
	err = errors.Join(w.Close(), packer.Close())
	return out.Bytes(), err
}
