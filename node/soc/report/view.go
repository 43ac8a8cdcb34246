package report

import (
	"bytes"
	"compress/zlib"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"sync"
	"sync/atomic"

	"go.etcd.io/bbolt"

	"fengsui/federation/ledger"
)

// unpackedMax limits the size of a decompressed report. Even a report with the longest possible texts and lists is
// smaller.
const unpackedMax = 4 << 20

func pack(v any) ([]byte, error) {
	var b bytes.Buffer
	w := zlib.NewWriter(&b)
	err := errors.Join(json.NewEncoder(w).Encode(v), w.Close())
	return b.Bytes(), err
}

func unpack(packed []byte, v any) error {
	r, err := zlib.NewReader(bytes.NewReader(packed))
	if err != nil {
		return err
	}
	return json.NewDecoder(io.LimitReader(r, unpackedMax)).Decode(v)
}

func sealContext(key string) []byte { return []byte("fengsui report v1 " + key) }

// seal compresses and encrypts v. key is the ledger key under which the result is stored: a one-letter prefix followed
// by the report's ID. The ciphertext is bound to that key.
func (svc *Service) seal(key string, v any) ([]byte, error) {
	packed, err := pack(v)
	return svc.Sealer.Seal(nil, packed, sealContext(key)), err
}

func (svc *Service) unseal(key string, sealed []byte, v any) error {
	packed, err := svc.Sealer.Open(nil, sealed, sealContext(key))
	if err == nil {
		err = unpack(packed, v)
	}
	if err != nil {
		// Without its prefix, the key is the report's ID.
		return fmt.Errorf("read the report %s: %w", key[1:], err)
	}
	return nil
}

// loadOwn returns a report that this site wrote. A report is stored in two parts: its workflow (the state of its
// approval) and its content (the statistics).
func (svc *Service) loadOwn(id string) (*report, error) {
	r := &report{}
	return r, svc.Ledger.View(func(b *bbolt.Bucket) error {
		stored, err := recordOf(b, id)
		if err != nil {
			return err
		}
		r.revision = stored.Revision
		if r.revision == 0 {
			return ErrUnknown
		}
		return errors.Join(svc.unseal(prefixWorkflow+id, stored.Workflow, &r.Workflow),
			svc.unseal(prefixContent+id, b.Get([]byte(prefixContent+id)), &r.Content))
	})
}

// ownList caches the workflows of listOwn, because decrypting those of many years takes seconds.
type ownList struct {
	mu   sync.Mutex
	byID map[string]*listedWorkflow

	frequentCount atomic.Int64
}

type listedWorkflow struct {
	workflow
	checksum uint32 // of the stored record
}

// listOwn returns the workflows of all reports that this site wrote, without their texts, signatures and earlier steps.
func (svc *Service) listOwn() (list []workflow, err error) {
	cache := &svc.ownList
	cache.mu.Lock()
	defer cache.mu.Unlock()
	err = svc.Ledger.View(func(b *bbolt.Bucket) (err error) {
		current := make(map[string]*listedWorkflow, len(cache.byID))
		list = make([]workflow, 0, len(cache.byID))
		var frequent int64
		for _, id := range reportIDs(b) {
			current[id], err = svc.readListed(b, id, cache.byID[id])
			if err != nil {
				return err
			}
			list = append(list, current[id].workflow)
			if current[id].isFrequent() {
				frequent++
			}
		}
		cache.byID = current
		cache.frequentCount.Store(frequent)
		return nil
	})
	return list, err
}

// readListed returns cached unless the report has changed.
func (svc *Service) readListed(b *bbolt.Bucket, id string, cached *listedWorkflow) (*listedWorkflow, error) {
	checksum := crc32.ChecksumIEEE(b.Get([]byte(prefixWorkflow + id)))
	if cached != nil && cached.checksum == checksum {
		return cached, nil
	}
	var w workflow
	stored, err := recordOf(b, id)
	if err := errors.Join(err, svc.unseal(prefixWorkflow+id, stored.Workflow, &w)); err != nil {
		return nil, err
	}
	lastSteps := slices.Clone(w.Steps[max(len(w.Steps)-1, 0):])
	return &listedWorkflow{workflow{Head: w.Head, Steps: lastSteps, Returned: w.Returned, Receivers: w.Receivers}, checksum}, nil
}

// commit stores a report. It fails with a conflict if the stored revision has changed since r was read. loaded is the
// content that was read with r, or nil; the content is written only if r.Content has been replaced since. The action
// Discard deletes the report, and so does actionExpire.
func (svc *Service) commit(ctx context.Context, action string, r *report, loaded *content) (err error) {
	c := command{
		ID:     r.Workflow.ID,
		Action: action,
		record: record{Revision: r.revision, Issued: r.Workflow.State == Issued},
	}
	// The audit entry is written in the same transaction, so no report is issued without it.
	if approval := r.Workflow.lastStep().Approval; approval != nil && action != actionExpire {
		c.Action = approval.AuditText()
	}
	if action != Discard && action != actionExpire {
		c.Workflow, err = svc.seal(prefixWorkflow+c.ID, r.Workflow)
	}
	if err == nil && r.Content != loaded {
		c.Content, err = svc.seal(prefixContent+c.ID, r.Content)
	}
	if err != nil {
		return fmt.Errorf("write the report %s: %w", c.ID, err)
	}
	_, err = svc.Ledger.ProposeJSON(ctx, KindWrite, c)
	svc.WaitApplied(ctx)
	return err
}

func isConflict(err error) bool { return errors.Is(err, &ledger.Refusal{Code: codeChanged}) }
