package wal

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"fengsui/federation/durable"
	"fengsui/gmcrypto"
)

// A manifest stands beside each finished file. It says what the file's SM3 is, and is signed: sums find what a disk has damaged, manifests what somebody has changed.
//
//	sm3 HEX  NAME
//	signature BASE64
const manifestSuffix = ".manifest"

// ManifestLabel says what a node signs there.
const ManifestLabel gmcrypto.Label = "fengsui event journal v1"

func manifestPath(path string) string {
	return strings.TrimSuffix(path, segmentSuffix) + manifestSuffix
}

// manifestText is what is signed of a file.
func manifestText(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	h := gmcrypto.NewSM3()
	if _, err := io.Copy(h, f); err != nil {
		return nil, err
	}
	return fmt.Appendf(nil, "sm3 %x  %s\n", h.Sum(nil), filepath.Base(path)), nil
}

// writeNextManifest writes the manifest of one finished file that has none; false when there is no such file. It reads the file without holding anybody up.
func (j *Journal) writeNextManifest() bool {
	if j.cfg.Sign == nil {
		return false
	}
	var path string
	j.mu.Lock()
	for _, s := range j.segments {
		if s.file == nil && !s.hasManifest {
			s.hasManifest = true // one that cannot be read now is told of, and left
			path = s.path
			break
		}
	}
	j.mu.Unlock()
	if path == "" {
		return false
	}
	text, err := manifestText(path)
	if errors.Is(err, os.ErrNotExist) {
		return true // it has made room
	}
	var signature []byte
	if err == nil {
		signature, err = j.cfg.Sign(text)
	}
	if err == nil {
		err = durable.WriteFile(manifestPath(path), fmt.Appendf(text, "signature %s\n", base64.StdEncoding.EncodeToString(signature)), 0o600)
	}
	if err != nil {
		j.cfg.Logger.Warn("a file of the event journal has no manifest", "file", path, "error", err)
	}
	return true
}

// errChanged means that a file is not the one its manifest was made for.
var errChanged = errors.New("the file was changed after it was finished")

// checkManifest compares a file with its manifest; os.ErrNotExist when it has none.
func checkManifest(ctx context.Context, path string, verify func(text, signature []byte) error) error {
	b, err := os.ReadFile(manifestPath(path))
	if err != nil {
		return err
	}
	text, rest, ok := bytes.Cut(b, []byte("signature "))
	signature, err := base64.StdEncoding.DecodeString(string(bytes.TrimSpace(rest)))
	if !ok || err != nil {
		return errors.New("its manifest cannot be read")
	}
	if err := verify(text, signature); err != nil {
		return fmt.Errorf("its manifest is not from this node: %w", err)
	}
	actual, err := manifestText(path)
	if err == nil && !bytes.Equal(actual, text) {
		err = errChanged
	}
	return errors.Join(err, ctx.Err())
}
