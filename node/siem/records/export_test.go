package records

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/proof"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/site/migrate/migratetest"
)

// rootSigner is the key of a site at the top of its tree.
type rootSigner struct {
	*gmcrypto.PrivateKey
	root *identity.Certificate
}

func (s rootSigner) Chain() [][]byte { return [][]byte{s.root.Raw()} }

// newExporter returns a reader that signs as the given site.
func newExporter(t *testing.T, s *site, code identity.Site, archive Archive) *Reader {
	t.Helper()
	key, err := gmcrypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	root, err := identity.NewRoot(key, code, "", time.Now().Add(-time.Hour), 24*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	r, err := New(Config{
		Site: code, Ledger: s.Handle, Codec: s.codec, Sealer: s.sealer, Signer: rootSigner{key, root}, Archive: archive,
	})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func (s *site) propose(t *testing.T, kind uint16, body []byte) {
	t.Helper()
	if _, err := s.Propose(t.Context(), ledger.Command{Kind: kind, Body: body}); err != nil {
		t.Fatal(err)
	}
}

// addAudit appends a batch of one audit record, or a gap of one in its place.
func (s *site) addAudit(t *testing.T, isLost bool) {
	t.Helper()
	s.number++
	if isLost {
		gap := journal.EncodeEmptyBatch("440106", wire.ClassAudit, journal.Process{1}, s.number, 1)
		s.propose(t, journal.KindAppend, gap)
		return
	}
	part := journal.Part{Tag: journal.TagEvent, Data: []byte("logs in clear")}
	record := journal.Record{ID: journal.ID{15: byte(s.number)}, Type: "audit", Parts: []journal.Part{part}}
	b, err := s.codec.Form([]journal.Record{record})
	if err != nil {
		t.Fatal(err)
	}
	f := journal.Formed{
		Origin: "440106", Class: wire.ClassAudit, Process: journal.Process{1}, Number: s.number,
		Outline: b.Outline, Sealed: b.Seal(s.sealer, wire.ClassAudit),
	}
	s.propose(t, journal.KindAppend, f.Encode())
}

// archiveAudit moves the open run of the audit, which has the given number, to the shelf.
func (s *site) archiveAudit(t *testing.T, number, position uint64, away *shelf) journal.RunRef {
	t.Helper()
	if err := s.View(func(b *bbolt.Bucket) error {
		page, err := journal.Read(b, wire.ClassAudit, position, 1<<20)
		away.entries = append(away.entries, page.Entries...)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	run := journal.RunRef{Class: wire.ClassAudit, Number: number}
	s.propose(t, journal.KindClose, journal.CloseBody(run))
	s.propose(t, journal.KindSealed, journal.SealedBody(run, journal.Hash{byte(number)}, 1, 1))
	s.propose(t, journal.KindHeld, journal.HeldBody("n1", true, run))
	s.propose(t, journal.KindDrop, journal.DropBody(run, 1))
	return run
}

func exportAndVerify(t *testing.T, r *Reader, since time.Time) (*proof.Report, error) {
	t.Helper()
	var file bytes.Buffer
	if err := r.ProveAudit(t.Context(), &file, "", since); err != nil {
		t.Fatal(err)
	}
	return proof.Verify(&file, nil)
}

func TestAnHonestExportWithGapsIsProved(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for round := range 10 {
		s := newSite(t)
		start := s.clock
		var kept uint64
		for range 12 {
			isLost := random.IntN(3) == 0
			s.addAudit(t, isLost)
			if !isLost {
				kept++
			}
		}
		own := newExporter(t, s, "440106", nil)
		if p, err := own.VerifyAudit(t.Context()); err != nil || !p.Valid || p.Lines != kept || p.InGaps != 12-kept {
			t.Errorf("round %d: got %+v, %v, want %d proved lines", round, p, err, kept)
		}
		since := start.Add(time.Duration(random.IntN(15)) * time.Second)
		if r, err := exportAndVerify(t, own, since); err != nil || !r.Sealed || r.ExporterSigned != 0 {
			t.Errorf("round %d, at the origin: got %+v, %v, want a sealed file that the origin has signed", round, r, err)
		}
		if r, err := exportAndVerify(t, newExporter(t, s, "440000", nil), time.Time{}); err != nil || r.ExporterSigned != kept {
			t.Errorf("round %d, above: got %+v, %v, want %d records that only the exporter has signed", round, r, err, kept)
		}
	}
}

func TestRecordsThatOutliveTheirSuccessorsAreProved(t *testing.T) {
	s, away := newSite(t), &shelf{}
	s.addAudit(t, false)
	s.archiveAudit(t, 1, 1, away)
	s.addAudit(t, false)
	second := s.archiveAudit(t, 2, 2, away)
	s.clock = s.clock.AddDate(1, 0, 0)
	s.propose(t, journal.KindExpire, journal.ExpireBody(second, true))
	s.addAudit(t, false)
	if p, err := newExporter(t, s, "440106", away).VerifyAudit(t.Context()); err != nil || !p.Valid || len(p.Proved) != 2 {
		t.Errorf("got %+v, %v, want two proved ranges", p, err)
	}
}

func TestTheAuditCheckFailsIfAStoredBatchIsTakenOut(t *testing.T) {
	s, away := newSite(t), &shelf{}
	for range 4 {
		s.addAudit(t, false)
	}
	s.archiveAudit(t, 1, 1, away)
	away.entries = slices.Delete(away.entries, 2, 3)
	p, err := newExporter(t, s, "440106", away).VerifyAudit(t.Context())
	if err != nil || p.Valid || p.Lines != 1 || len(p.Unproved) != 1 {
		t.Fatalf("got %+v, %v, want one proved line and one unproved range", p, err)
	}
	if want := (api.AuditRange{Epoch: p.Unproved[0].Epoch, First: 1, Last: 2}); p.Unproved[0] != want {
		t.Errorf("got %+v, want %+v", p.Unproved[0], want)
	}
}

func TestSealedExportsOfEarlierReleasesAreProved(t *testing.T) {
	for _, release := range []string{"0.5.0", "0.6.0", "0.7.0"} {
		file, err := os.ReadFile(filepath.Join(migratetest.Unpack(t, release, "ledger.export"), "ledger.export"))
		r, verifyErr := proof.Verify(bytes.NewReader(file), nil)
		if err := errors.Join(err, verifyErr); err != nil || !r.Sealed || r.Records == 0 || r.Proved != r.Records {
			t.Errorf("%s: got %+v, %v, want all records proved and a seal", release, r, err)
		}
	}
}

func TestExportsOfEarlierReleasesAreProvedWithoutASeal(t *testing.T) {
	for _, release := range []string{"0.2.0", "0.3.0", "0.4.0"} {
		file, err := os.ReadFile(filepath.Join(migratetest.Unpack(t, release, "ledger.export"), "ledger.export"))
		r, verifyErr := proof.Verify(bytes.NewReader(file), nil)
		if err := errors.Join(err, verifyErr); err != nil || r.Sealed || r.Records == 0 || r.Proved != r.Records {
			t.Errorf("%s: got %+v, %v, want all records proved and no seal", release, r, err)
		}
	}
}

// The counts are those that were proved with one implementation of SM2. Release 0.1.0 writes no exports.
func TestExportsOfEveryReleaseKeepTheirVerdict(t *testing.T) {
	for release, want := range map[string]uint64{"0.2.0": 15, "0.3.0": 16, "0.4.0": 16, "0.5.0": 16, "0.6.0": 16, "0.7.0": 16} {
		file, err := os.ReadFile(filepath.Join(migratetest.Unpack(t, release, "ledger.export"), "ledger.export"))
		if err != nil {
			t.Fatal(err)
		}
		if r, err := proof.Verify(bytes.NewReader(file), nil); err != nil || r.Proved != want {
			t.Errorf("%s: got %+v, %v, want %d proved records", release, r, err, want)
		}
		for offset := 0; offset < len(file); offset += len(file) / 40 {
			changed := bytes.Clone(file)
			changed[offset] ^= 1
			if _, err := proof.Verify(bytes.NewReader(changed), nil); err == nil || errors.Is(err, crosscheck.ErrDisagreement) {
				t.Errorf("%s with byte %d changed: got %v, want a rejection without disagreement", release, offset, err)
			}
		}
	}
}
