package threatintel

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"fengsui/analyze/intel/index"
	"fengsui/cascade/blob"
	"fengsui/federation/durable"
	"fengsui/gmcrypto"
)

// part is one file of a source.
type part struct {
	Ref   blob.Ref  `json:"ref"`
	Added time.Time `json:"added"` // of its first claim; each further one counts as a microsecond later, so that a time says how far somebody has read
}

func refOf(body []byte) blob.Ref { return blob.Ref{Digest: gmcrypto.SM3(body), Size: int64(len(body))} }

func sameParts(a, b []part) bool {
	return slices.EqualFunc(a, b, func(x, y part) bool { return x.Ref == y.Ref })
}

// partStore keeps parts. The store of blobs is a cache, and could drop the only copy.
type partStore struct {
	dir    string
	sealer *gmcrypto.Sealer
}

func (s partStore) path(ref blob.Ref) string { return filepath.Join(s.dir, ref.String()) }

func (s partStore) isMissing(p part) bool {
	_, err := os.Stat(s.path(p.Ref))
	return err != nil
}

func (s partStore) put(body []byte) (blob.Ref, error) {
	ref := refOf(body)
	if err := durable.EnsureDir(s.dir, 0o700); err != nil {
		return ref, err
	}
	return ref, durable.WriteFile(s.path(ref), s.sealer.Seal(nil, body, ref.Digest[:]), 0o600)
}

// get removes a part that the disk has damaged, so that it is fetched again.
func (s partStore) get(ref blob.Ref) ([]byte, error) {
	sealed, err := os.ReadFile(s.path(ref))
	if err != nil {
		return nil, fmt.Errorf("read a part of the library: %w", err)
	}
	body, err := s.sealer.Open(nil, sealed, ref.Digest[:])
	if err != nil {
		return nil, errors.Join(fmt.Errorf("the part %.16s is damaged: %w", ref, err), durable.Remove(s.path(ref)))
	}
	return body, nil
}

// sweep spares young files: an import writes its parts before a card names them.
func (s partStore) sweep(wanted []part) (err error) {
	files, _ := os.ReadDir(s.dir) // there may be no folder yet
	for _, file := range files {
		ref, _ := blob.ParseRef(file.Name())
		if info, infoErr := file.Info(); infoErr == nil && time.Since(info.ModTime()) > time.Hour && !slices.ContainsFunc(wanted, func(p part) bool { return p.Ref == ref }) {
			err = errors.Join(err, durable.Remove(filepath.Join(s.dir, file.Name())))
		}
	}
	return err
}

// Part returns one for another node, nil when it is not here.
func (svc *Service) Part(ref blob.Ref) []byte {
	body, _ := svc.parts.get(ref) // then it is asked for elsewhere
	return body
}

// fetchMissingParts brings the parts that this node lacks, and drops those that nobody names any more.
func (svc *Service) fetchMissingParts(ctx context.Context, v *view) (_ time.Duration, errs error) {
	wanted := slices.Clone(v.undoParts)
	for _, s := range v.sources {
		wanted = slices.Concat(wanted, s.wanted, s.Parts)
		if slices.ContainsFunc(s.wanted, svc.parts.isMissing) || s.waiting {
			errs = errors.Join(errs, svc.fetchAll(ctx, s.wanted))
		}
	}
	if errs != nil || v != svc.view.Load() {
		return 0, errs
	}
	return time.Hour, svc.parts.sweep(wanted)
}

func (svc *Service) fetchAll(ctx context.Context, parts []part) error {
	for _, p := range parts {
		if p.Ref.Size > index.PartBytes {
			return fmt.Errorf("a part has %d bytes, and may have %d", p.Ref.Size, index.PartBytes)
		}
		if !svc.parts.isMissing(p) {
			continue
		}
		body, err := svc.cfg.Fetch(ctx, p.Ref)
		if err == nil {
			_, err = svc.parts.put(body)
		}
		if err != nil {
			return err
		}
	}
	return svc.refresh()
}
