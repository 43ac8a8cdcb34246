package integration

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"fengsui/cascade/proof"
	"fengsui/node/api"
	"fengsui/node/infra/sampledata"
)

// A county's machine burns, its site is revoked and invited again on a new machine; later somebody starts an old copy
// of the first disk in its place. Every alert of every life is at city and province, and the books tell the lives
// apart.
func TestEveryLifeOfACountyArrives(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	ctx := t.Context()
	province := w.add("440000", "n1", "").start()
	city := w.add("440100",
		"n1", province.invite(api.InviteRequest{Purpose: "site", Site: "440100", Approve: true})).start()
	county := w.add("440106",
		"n1", city.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true})).start()
	if _, err := province.IssuePolicy(ctx, api.PolicyRequest{
		Kind: "ruleset",
		Name: "base",
		Body: sampledata.Rules(),
	}); err != nil {
		t.Fatal(err)
	}
	ready := func(n *testNode) {
		w.until("rules at the county", func() error {
			st, err := n.Status(ctx)
			if err != nil || st.Detection.Signatures == 0 {
				return fmt.Errorf("%+v %w", st.Detection, err)
			}
			return nil
		})
	}
	ready(county)
	county.replay()
	w.same("440106", county, province)
	county.stop()
	disk := filepath.Join(w.dir, "old-disk")
	if err := errors.Join(os.CopyFS(disk, os.DirFS(county.cfg.Data)),
		filepath.WalkDir(disk, func(path string, d os.DirEntry, err error) error {
			if err != nil || d.IsDir() {
				return err
			}
			return os.Chmod(path, 0o600) // CopyFS keeps no more than the right to run
		})); err != nil {
		t.Fatal(err)
	}
	county.start()
	county.replay() // the copy knows nothing of these
	w.same("440106", county, province)
	before := len(county.ids("440106"))

	// Another life goes on where the copy ended.
	county.stop()
	if err := os.RemoveAll(county.cfg.Data); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(disk, county.cfg.Data); err != nil {
		t.Fatal(err)
	}
	county.start()
	ready(county)
	made := county.replay() + 1 // One more alert reports the roll-back.
	arrived := func(want int) {
		w.until(fmt.Sprintf("%d alerts of all lives", want), func() error {
			for _, n := range []*testNode{city, province} {
				if have := len(n.ids("440106")); have != want {
					return fmt.Errorf("%s holds %d", n.cfg.Site, have)
				}
			}
			return nil
		})
	}
	arrived(before + int(made))

	// The machine burns.
	county.stop()
	if err := os.RemoveAll(county.cfg.Data); err != nil {
		t.Fatal(err)
	}
	if _, err := city.RevokeSite(ctx, "440106", "machine burnt"); err != nil {
		t.Fatal(err)
	}
	fresh := w.add("440106",
		"n1", city.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true})).start()
	ready(fresh)
	arrived(before + int(made+fresh.replay()))
	b, err := province.Balance(ctx)
	if err != nil {
		t.Fatal(err)
	}
	epochs := map[uint32]bool{}
	for _, l := range b.Streams {
		epochs[l.Epoch] = epochs[l.Epoch] || l.Origin == "440106"
	}
	if len(epochs) < 2 {
		t.Errorf("the books show one life: %+v", b.Streams)
	}
	w.proves(province, "440106", total(b).Produced)
}

// proves exports what a site holds of an origin, checks it offline, and changes one byte of one alert.
func (w *world) proves(n *testNode, origin string, records uint64) {
	w.t.Helper()
	file := filepath.Join(w.dir, "export")
	out, err := n.Export(w.t.Context(), api.ExportRequest{To: file, Origin: origin, Reason: "a test"})
	if err != nil || out.Records < records { // the audit is there as well
		w.t.Fatalf("exported %+v, %v, want %d alerts", out, err, records)
	}
	b, err := os.ReadFile(file)
	if err != nil {
		w.t.Fatal(err)
	}
	r, err := proof.Verify(bytes.NewReader(b), nil)
	if err != nil || r.Records != out.Records {
		w.t.Fatalf("the export of %s does not hold: %+v, %v", n.cfg.Site, r, err)
	}
	at := bytes.LastIndex(b, []byte("DEMO "))
	b[at] ^= 1
	var fault *proof.Fault
	if _, err := proof.Verify(bytes.NewReader(b),
		nil); !errors.As(err, &fault) || fault.Seq == 0 || fault.Lane.Origin.String() != origin {
		w.t.Errorf("an alert was changed in the export: %v", err)
	}
}
