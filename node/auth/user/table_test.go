package user

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
)

func spec() fsm.Spec { return fsm.Spec{Name: "users", Kinds: Kinds(), Table: NewTable()} }

// TestTable applies a command of every kind, and those that must be refused.
func TestTable(t *testing.T) {
	at, n := time.Unix(1_800_000_000, 0).UTC(), byte(0)
	command := func(kind uint16, body any) ledger.Command {
		if c, ok := body.(accountCommand); ok && c.Constraints.Exclusive == nil {
			c.Constraints = defaultConstraints()
			body = c
		}
		b, err := json.Marshal(body)
		if err != nil {
			t.Fatal(err)
		}
		n++
		return ledger.Command{
			Kind:    kind,
			Version: 1,
			At:      at.Add(time.Duration(n) * time.Second),
			ID:      [16]byte{n},
			Body:    b,
		}
	}
	index := func(s string) []byte { return []byte(s + strings.Repeat(".", 16-len(s))) }
	digest := func(s string) []byte { return []byte(s + strings.Repeat(".", 32-len(s))) }
	stopped, until := "left", at.Add(time.Hour).UnixNano()
	session := func(epoch uint32) *sessionRecord {
		return &sessionRecord{User: 1, SessionEpoch: epoch, Began: at.UnixNano(), Until: until}
	}
	delegation := admissionRecord{ID: "a", Site: "440100", Roles: []Role{RoleSystem}, Until: until}
	later := roleConstraints{Exclusive: [][2]Role{{RoleDuty, "clerk"}}, Managers: []Role{"clerk"}}
	steps := []struct {
		command ledger.Command
		want    uint32 // refusal code
		said    string
	}{
		{
			command(KindAccount, accountCommand{
				NameIndex: index("zhang"),
				Profile:   []byte("p"),
				Roles:     []Role{RoleSystem},
			}),
			0,
			"user 1: account made, roles system",
		},
		{
			command(KindAccount, accountCommand{
				NameIndex: index("zhang"),
				Profile:   []byte("p"),
				Roles:     []Role{RoleDuty},
			}),
			codeNameTaken,
			"",
		},
		{
			command(KindAccount, accountCommand{
				NameIndex: index("li"),
				Profile:   []byte("p"),
				Roles:     []Role{RoleSystem, RoleAuditor},
			}),
			codeConflict,
			"",
		},
		{
			command(KindAccount, accountCommand{
				NameIndex: index("li"),
				Profile:   []byte("p"),
				Roles:     []Role{RoleDuty, RoleAnalyst},
			}),
			0,
			"user 2: account made, roles duty, analyst",
		},
		{command(KindAccount, accountCommand{Number: 1, DisabledReason: &stopped}), codeLastRemaining, ""},
		{command(KindAccount, accountCommand{Number: 2, IfRevision: 99, Roles: []Role{RoleDuty}}), codeStale, ""},
		{
			command(KindAccount, accountCommand{Number: 2, IfRevision: 1, DisabledReason: &stopped, Until: &until}),
			0,
			"user 2: stopped: left, another end",
		},
		{command(KindAccount, accountCommand{Number: 9}), codeUnknown, ""},
		{
			command(KindCredentials, credentialCommand{Number: 1, Password: []byte("v1"), MustChangePassword: true}),
			0,
			"user 1: first password given",
		},
		{command(KindCredentials, credentialCommand{Number: 1, Password: []byte("v2")}), 0, "user 1: password changed"},
		{
			command(KindCredentials, credentialCommand{
				Number:        1,
				Add:           &storedFactor{ID: "f", Kind: FactorTOTP},
				RecoveryCodes: [][]byte{[]byte("r")},
			}),
			0,
			"user 1: second factor added: totp",
		},
		{
			command(KindCredentials, credentialCommand{Number: 1, UsedFactorID: "f", Step: 7}),
			0,
			"user 1: one-time proof used",
		},
		{command(KindCredentials, credentialCommand{Number: 1, UsedFactorID: "f", Step: 7}), codeAlreadyUsed, ""},
		{
			command(KindCredentials, credentialCommand{Number: 1, UsedRecoveryCode: []byte("r")}),
			0,
			"user 1: recovery code used",
		},
		{command(KindCredentials, credentialCommand{Number: 1, UsedRecoveryCode: []byte("r")}), codeAlreadyUsed, ""},
		{command(KindSession, sessionCommand{Digest: digest("a"), Begin: session(1)}), codeStale, ""},
		{command(KindSession, sessionCommand{Digest: digest("a"), Begin: session(4)}), 0, "user 1: logged in with "},
		{command(KindSession, sessionCommand{Digest: digest("a")}), 0, "user 1: logged out"},
		{command(KindSession, sessionCommand{User: 1}), 0, "user 1: all sessions ended"},
		{
			command(KindLock, lockCommand{Number: 1, Until: until, Failures: 5}),
			0,
			"user 1: locked until 2027-01-15T09:00:00Z after 5 failures",
		},
		{command(KindLock, lockCommand{Number: 1}), 0, "user 1: unlocked"},
		{
			command(KindToken, tokenCommand{
				Digest: digest("t"),
				Create: &tokenRecord{User: 1, Name: "backup", Rights: []Right{RightSystem}, Until: until},
			}),
			0,
			"user 1: token backup made for system",
		},
		{command(KindToken, tokenCommand{Digest: digest("t")}), 0, "user 1: token ended"},
		{command(KindCredentials, credentialCommand{Number: 1, RemoveFactorID: "f"}), codeLastRemaining, ""},
		{command(KindCredentials, credentialCommand{Number: 1, Reset: true}), 0, "user 1: reset"},
		{
			command(KindGroup, groupCommand{Group: Group{Name: "night", Roles: []Role{RoleDuty}, External: "cn=n"}}),
			0,
			"group night: roles duty; members of cn=n",
		},
		{command(KindAccount, accountCommand{Number: 2, Groups: []string{"day"}}), codeMissing, ""},
		{command(KindGroup, groupCommand{Group: Group{Name: "night"}, Remove: true}), 0, "group night: removed"},
		{
			command(KindAdmission, admissionCommand{Admission: delegation}),
			0,
			"admission a: delegated to 440100 until 2027-01-15T09:00:00Z, roles system",
		},
		{command(KindAdmission, admissionCommand{Admission: delegation, End: true}), 0, "admission a: ended"},
		{command(KindAccount, accountCommand{Number: 2, Admission: "a"}), codeMissing, ""},
		{command(KindRules, settingCommand{Value: []byte(`{"length":14}`), AuditText: "longer"}), 0, ": longer"},
		{command(KindDirectories, settingCommand{Value: []byte(`"c2VhbGVk"`), AuditText: "none"}), 0, ": none"},
		// What a node of another version proposes is judged by that version's roles, at every node.
		{
			command(KindAccount, accountCommand{Number: 2, Roles: []Role{RoleDuty, "clerk"}, Constraints: later}),
			codeConflict,
			"",
		},
		{
			command(KindAccount, accountCommand{
				Number:      1,
				Roles:       []Role{RoleSecurity, RoleAuditor},
				Constraints: later,
			}),
			0,
			"user 1: roles security, auditor",
		},
	}
	var list []ledger.Command
	for _, s := range steps {
		list = append(list, s.command)
	}
	for i, r := range fsmtest.RoundTrip(t, spec(), list...) {
		s := steps[i]
		var refusal *ledger.Refusal
		if errors.As(r.Err, &refusal) != (s.want != 0) || refusal != nil && refusal.Code != s.want {
			t.Errorf("step %d: %v, want code %d", i, r.Err, s.want)
			continue
		}
		if r.Err != nil {
			continue
		}
		if object, what := DescribeCommand(s.command.Kind, s.command.Body, r.Value); object+": "+what != s.said {
			t.Errorf("step %d: the audit says %q, want %q", i, object+": "+what, s.said)
		}
	}
}

func TestOnlyTheNewestSessionsStand(t *testing.T) {
	f := fsmtest.Open(t, spec())
	at := time.Unix(1_800_000_000, 0).UTC()
	apply := func(kind uint16, body any) {
		b, err := json.Marshal(body)
		if err != nil {
			t.Fatal(err)
		}
		at = at.Add(time.Second)
		if r := fsmtest.Apply(t, f, ledger.Command{Kind: kind, Version: 1, At: at, Body: b}); r[0].Err != nil {
			t.Fatal(r[0].Err)
		}
	}
	apply(KindAccount, accountCommand{NameIndex: []byte("x"), Profile: []byte("p"), Roles: []Role{RoleDuty}})
	for i := range byte(sessionsMax + 5) {
		apply(KindSession, sessionCommand{
			Digest: append(make([]byte, 31), i),
			Begin:  &sessionRecord{User: 1, SessionEpoch: 1, Began: at.UnixNano(), Until: at.Add(time.Hour).UnixNano()},
		})
	}
	l := ledger.New(f, nil).Table("users")
	b := New(Config{Ledger: l, Sealer: sealer(t)})
	n, oldest := 0, byte(255)
	err := l.View(viewed(func(d []byte, _ *sessionRecord) { n, oldest = n+1, min(oldest, d[31]) }))
	if err != nil || n != sessionsMax || oldest != 5 || b == nil {
		t.Errorf("%d sessions, the oldest is %d, %v", n, oldest, err)
	}
}

func TestLoginAtAnUntrustedClockEndsNoOtherSession(t *testing.T) {
	f := fsmtest.Open(t, spec())
	apply := func(kind uint16, at time.Time, flags uint8, body any) {
		encoded, err := json.Marshal(body)
		if err != nil {
			t.Fatal(err)
		}
		results := fsmtest.Apply(t, f, ledger.Command{Kind: kind, Version: 1, Flags: flags, At: at, Body: encoded})
		if results[0].Err != nil {
			t.Fatal(results[0].Err)
		}
	}
	var logins byte
	logIn := func(at time.Time, flags uint8) (sessions int) {
		logins++
		session := &sessionRecord{User: 1, SessionEpoch: 1, Began: at.UnixNano(), Until: at.Add(time.Hour).UnixNano()}
		apply(KindSession, at, flags, sessionCommand{Digest: append(make([]byte, 31), logins), Begin: session})
		err := ledger.New(f, nil).Table("users").View(viewed(func([]byte, *sessionRecord) { sessions++ }))
		if err != nil {
			t.Fatal(err)
		}
		return sessions
	}
	today := time.Unix(1_800_000_000, 0).UTC()
	nextYear := today.AddDate(1, 0, 0)
	apply(KindAccount, today, 0, accountCommand{NameIndex: []byte("x"), Profile: []byte("p"), Roles: []Role{RoleDuty}})
	logIn(today, 0)
	if sessions := logIn(nextYear, ledger.FlagKeepExpired); sessions != 2 {
		t.Errorf("%d sessions after a login at an untrusted clock, want 2", sessions)
	}
	if sessions := logIn(nextYear, 0); sessions != 2 {
		t.Errorf("%d sessions after a login at a trusted clock, want the 2 of that day", sessions)
	}
}
