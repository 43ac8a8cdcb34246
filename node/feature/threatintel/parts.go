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
	"fengsui/gmcrypto/identity"
)

// part is one file of an intelligence source, such as a feed or an import. It holds some of the source's claims, which
// are its statements about indicators.
type part struct {
	Ref blob.Ref `json:"ref"`
	// Added is the time at which the part's first claim was added. Each further claim counts as added 1 µs after the
	// previous one, so that a reader can use a time as its cursor.
	Added time.Time `json:"added"`
}

func refOf(body []byte) blob.Ref { return blob.Ref{Digest: gmcrypto.SM3(body), Size: int64(len(body))} }

func sameParts(a, b []part) bool {
	return slices.EqualFunc(a, b, func(x, y part) bool { return x.Ref == y.Ref })
}

// partStore is the directory that holds the encrypted parts. The node's blob store is not used for them, because it is
// a cache and could drop the only copy.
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

// get reads and decrypts a part. It removes a damaged part, so that the part is fetched again.
func (s partStore) get(ref blob.Ref) ([]byte, error) {
	sealed, err := os.ReadFile(s.path(ref))
	if err != nil {
		return nil, fmt.Errorf("read a part of the intelligence store: %w", err)
	}
	body, err := s.sealer.Open(nil, sealed, ref.Digest[:])
	if err != nil {
		return nil, errors.Join(fmt.Errorf("the part %.16s is damaged: %w", ref, err), durable.Remove(s.path(ref)))
	}
	return body, nil
}

// sweep deletes the files of all parts that are not in referenced. It keeps files for their first hour, because an
// import writes its parts before the stored source refers to them.
func (s partStore) sweep(referenced []part) (err error) {
	files, _ := os.ReadDir(s.dir) // the directory may not exist yet
	for _, file := range files {
		ref, _ := blob.ParseRef(file.Name())
		info, infoErr := file.Info()
		isOld := infoErr == nil && time.Since(info.ModTime()) > time.Hour
		if isOld && !slices.ContainsFunc(referenced, func(p part) bool { return p.Ref == ref }) {
			err = errors.Join(err, durable.Remove(filepath.Join(s.dir, file.Name())))
		}
	}
	return err
}

// Part returns the content of a part for another node, or nil if this node does not have it.
func (svc *Service) Part(ref blob.Ref) []byte {
	body, _ := svc.parts.get(ref) // on failure, the requester tries another node
	return body
}

// IsPartOf reports whether a part belongs to a source that a site sends down.
func (svc *Service) IsPartOf(site identity.Site, ref blob.Ref) bool {
	return slices.ContainsFunc(svc.view.Load().sources, func(s *source) bool {
		hasPart := slices.ContainsFunc(s.wantedParts, func(p part) bool { return p.Ref == ref })
		return hasPart && s.site == site && !s.private
	})
}

// fetchMissingParts fetches the parts that this node lacks, and deletes those that are no longer referenced. v is the
// current in-memory snapshot of the intelligence store. fetchMissingParts is a background task, and returns the delay
// after which it should run again, or 0 to wait for the next snapshot.
func (svc *Service) fetchMissingParts(ctx context.Context, v *view) (_ time.Duration, errs error) {
	// A part is referenced if it is needed to undo a change, if a source should have it (s.wantedParts), or if a
	// source has it loaded (s.Parts). The last two lists differ after a source has failed to load.
	referenced := slices.Concat(v.undoParts, v.statementParts)
	for _, s := range v.sources {
		referenced = slices.Concat(referenced, s.wantedParts, s.Parts)
		// partsMissing means that the source lacked parts when the snapshot was built. If they have arrived since,
		// fetchAll only refreshes the snapshot.
		if slices.ContainsFunc(s.wantedParts, svc.parts.isMissing) || s.partsMissing {
			errs = errors.Join(errs, svc.fetchAll(ctx, s.wantedParts))
		}
	}
	// Delete nothing after a failure, or if a newer snapshot may refer to other parts.
	if errs != nil || v != svc.view.Load() {
		return 0, errs
	}
	return time.Hour, svc.parts.sweep(referenced)
}

// fetchAll fetches those of parts that are missing, and then refreshes the snapshot.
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
