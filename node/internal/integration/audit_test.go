package integration

import (
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/journal"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/auth/audit"
	"fengsui/node/module"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/storage/schema"
)

// TestEveryCommandOfAPersonHasItsLine asks through the local socket, and reads the audit back.
func TestEveryCommandOfAPersonHasItsLine(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	ctx := t.Context()
	n := w.add("440100", "n1", "").start()
	n.invite(api.InviteRequest{Purpose: "site", Site: "440106"})
	if _, err := n.RejectSite(ctx, "440111", "nobody knows them"); err == nil {
		t.Error("a site that never asked was rejected")
	}
	if _, err := n.IssuePolicy(ctx, api.PolicyRequest{
		Kind: "blocklist",
		Name: "b",
		Body: []byte("203.0.113.7\n"),
	}); err != nil {
		t.Fatal(err)
	}
	before := time.Now()
	lines, err := recordsmod.Audit.Call(ctx, n.Client, api.AuditFilter{Actor: "operator", Limit: 10})
	if err != nil || len(lines) != 2 || lines[0].Object != "440100/blocklist/b" || lines[1].Object != "440106" ||
		lines[1].Action != "invited" ||
		!strings.HasSuffix(lines[0].Name, " at n1") || lines[0].Refused != "" || lines[0].At.After(before) {
		t.Errorf("lines %+v, %v", lines, err)
	}
	if late, err := recordsmod.Audit.Call(ctx, n.Client,
		api.AuditFilter{Since: before, Limit: 100}); err != nil || len(late) != 1 || late[0].Action != "call: audit" {
		t.Errorf("since then only the audit was read: %+v, %v", late, err)
	}
	if p, err := recordsmod.VerifyAudit.Call(ctx, n.Client, api.NoInput{}); err != nil || !p.Valid || p.Lines < 2 {
		t.Errorf("proof %+v, %v", p, err)
	}
}

// TestWhatHasALine applies commands to the tables as the program has them.
func TestWhatHasALine(t *testing.T) {
	f := fsmtest.Open(t, module.Tables("440100", node.Specs())...)
	at := time.Unix(1_800_000_000, 0).UTC()
	n := byte(0)
	operator := ledger.Actor{Type: ledger.ActorOperator, Number: 1000}
	command := func(kind uint16, who ledger.Actor, m proto.Message) ledger.Command {
		b, err := proto.Marshal(m)
		if err != nil {
			t.Fatal(err)
		}
		n++
		return ledger.Command{
			Kind:    kind,
			Version: 1,
			At:      at,
			ID:      [16]byte{n},
			Actor:   who,
			Detail:  []byte("sealed name"),
			Body:    b,
		}
	}
	invite := &wire.Invite{
		Id:       make([]byte, wire.IDBytes),
		Verifier: make([]byte, wire.DigestBytes),
		Purpose:  wire.PurposeSite,
		Site:     "440106",
		Expires:  at.Add(time.Hour).UnixNano(),
	}
	seen, err := (&audit.Disclosure{Object: "alert 01", What: "packets", Why: "incident 7"}).Encode()
	if err != nil {
		t.Fatal(err)
	}
	fsmtest.Apply(
		t, f,
		command(register.KindInvite, operator, invite),
		// unknown
		command(register.KindDecide, operator, &wire.CommandDecide{
			Purpose: wire.PurposeSite,
			Site:    "440111",
			State:   wire.EnrolRevoked,
			Reason:  "stolen",
		}),
		// of this the books tell
		command(register.KindLink, ledger.Actor{}, &wire.CommandLink{Site: "440106"}),
		// wrong in its form
		command(register.KindParent, operator, &wire.Parent{Site: "not a code"}),
		command(register.KindWithdraw, ledger.Actor{}, &wire.CommandWithdraw{Id: invite.Id}),
		ledger.Command{
			Kind:    audit.KindDisclosure,
			Version: 1,
			At:      at,
			ID:      [16]byte{99},
			Actor:   operator,
			Detail:  []byte("sealed name"),
			Body:    seen,
		},
	)
	codec, err := journal.NewCodec()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	err = f.View(func(tx *bbolt.Tx) error {
		page, err := journal.Read(tx.Bucket([]byte(schema.TableJournal)), wire.ClassAudit, 1, 1<<20)
		if err != nil {
			return err
		}
		for _, e := range page.Entries {
			records, err := codec.Records(e, nil)
			if err != nil {
				return err
			}
			l, err := audit.Decode(records[0].Parts[0].Data)
			if err != nil || records[0].At != at.UnixNano() || string(records[0].Parts[1].Data) != "sealed name" {
				t.Errorf("record %+v, %v", records[0], err)
			}
			got = append(got,
				strings.TrimSpace(strings.Join([]string{l.Actor.String(), l.Object, l.Action, l.Text}, " | ")))
		}
		return nil
	})
	want := []string{
		"operator | 440106 | invited |",
		"operator | 440111 | revoked: stolen | 440111 has not asked to enrol",
		`operator | not a code | is the parent | register command: `,
		"part | invite " + strings.Repeat("00", wire.IDBytes) + " | withdrawn |",
		"operator | alert 01 | packets: incident 7 |",
	}
	if err != nil || len(got) != len(want) {
		t.Fatalf("%d lines, want %d: %q, %v", len(got), len(want), got, err)
	}
	for i := range want {
		if !strings.HasPrefix(got[i], want[i]) {
			t.Errorf("line %d: %q, want %q", i, got[i], want[i])
		}
	}
}
