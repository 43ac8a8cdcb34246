package ca

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
)

func spec() fsm.Spec { return fsm.Spec{Name: "authority", Kinds: Kinds(), Table: NewTable()} }

func open(t *testing.T, l *fsmtest.Ledger, own string) *Authority {
	t.Helper()
	s, err := gmcrypto.NewSealer(make([]byte, 16))
	if err != nil {
		t.Fatal(err)
	}
	cfg := Config{
		Ledger: l.Table("authority"),
		Sealer: s,
		Site:   "天河区",
		Names:  []string{"soc.example.gov.cn", "203.0.113.9"},
	}
	if own != "" {
		cfg.Own.Certificate, cfg.Own.Key = own+".pem", own+".key"
	}
	return New(cfg)
}

// shake has a client that knows roots alone speak to a server.
func shake(t *testing.T, a *Authority, roots []byte, name string) error {
	t.Helper()
	cfg, err := a.TLS()
	if err != nil {
		t.Fatal(err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(roots) {
		t.Fatal("the root is no PEM")
	}
	near, far := net.Pipe()
	defer near.Close()
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer far.Close()
		_ = tls.Server(far, cfg).Handshake() // the client tells how it went
	}()
	err = tls.Client(near, &tls.Config{RootCAs: pool, ServerName: name, MinVersion: tls.VersionTLS12}).Handshake()
	_ = near.Close()
	<-done
	return err
}

func TestEveryNodeIsBelievedByWhoHasTheRoot(t *testing.T) {
	l := fsmtest.NewLedger(t, spec())
	one, other := open(t, l, ""), open(t, l, "")
	roots, err := one.Root()
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range []*Authority{one, other} {
		for _, name := range []string{"soc.example.gov.cn", "203.0.113.9", "127.0.0.1", "localhost"} {
			if err := shake(t, a, roots, name); err != nil {
				t.Errorf("as %s: %v", name, err)
			}
		}
	}
	if err := shake(t, one, roots, "elsewhere.example"); err == nil {
		t.Error("it proves to be somebody else")
	}
	if until, err := one.Expires(); err != nil || time.Until(until) < leafValidity-time.Hour {
		t.Errorf("good until %s, %v", until, err)
	}
}

func TestAUnitsOwnCertificateIsReadWhenItChanges(t *testing.T) {
	l := fsmtest.NewLedger(t, spec())
	made := open(t, l, "")
	write := func(path string) []byte {
		c, err := made.certificate(time.Now())
		if err != nil {
			t.Fatal(err)
		}
		key, err := x509.MarshalPKCS8PrivateKey(c.PrivateKey)
		if err != nil {
			t.Fatal(err)
		}
		for file, b := range map[string]*pem.Block{
			path + ".pem": {Type: "CERTIFICATE", Bytes: c.Certificate[0]},
			path + ".key": {Type: "PRIVATE KEY", Bytes: key},
		} {
			if err := os.WriteFile(file, pem.EncodeToMemory(b), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		return c.Certificate[0]
	}
	path := filepath.Join(t.TempDir(), "own")
	if err := open(t, l, path).cfg.Own.Check(); err == nil {
		t.Error("a certificate that is not there passes the check")
	}
	first := write(path)
	a := open(t, l, path)
	c, err := a.certificate(time.Now())
	if err != nil || string(c.Certificate[0]) != string(first) {
		t.Fatal(err)
	}
	made.leaf = nil
	second := write(path)
	later := time.Now().Add(time.Minute)
	if err := os.Chtimes(path+".pem", later, later); err != nil {
		t.Fatal(err)
	}
	if c, err = a.certificate(time.Now()); err != nil || string(c.Certificate[0]) != string(second) {
		t.Errorf("the old one is still shown, %v", err)
	}
	if err := os.WriteFile(path+".pem", []byte("half"), 0o600); err != nil {
		t.Fatal(err)
	}
	if c, err = a.certificate(time.Now()); err != nil || string(c.Certificate[0]) != string(second) {
		t.Errorf("half a file takes the old one away, %v", err)
	}
}

func TestTable(t *testing.T) {
	l := fsmtest.NewLedger(t, spec())
	a := open(t, l, "")
	command := func(at time.Time, id byte) ledger.Command {
		der, _, err := a.generateRoot(at)
		if err != nil {
			t.Fatal(err)
		}
		body, err := json.Marshal(root{Certificate: der, Key: []byte("sealed")})
		if err != nil {
			t.Fatal(err)
		}
		return ledger.Command{Kind: KindRoot, Version: 1, At: at, ID: [16]byte{id}, Body: body}
	}
	now := time.Now()
	for i, r := range fsmtest.RoundTrip(t, spec(), command(now, 1), command(now.Add(time.Hour), 2),
		command(now.Add(rootValidity), 3), ledger.Command{
			Kind:    KindRoot,
			Version: 1,
			At:      now,
			ID:      [16]byte{4},
			Body:    []byte(`{"certificate":"AA=="}`),
		}) {
		if (r.Err != nil) != (i == 3) {
			t.Errorf("command %d: %v", i, r.Err)
		}
	}
}

func TestCertificatesFollowACorrectedClock(t *testing.T) {
	a := open(t, fsmtest.NewLedger(t, spec()), "")
	today := time.Now()
	nextYear := today.AddDate(1, 0, 0)
	must(a.certificate(today))
	must(a.certificate(nextYear))
	if leaf := must(a.certificate(today)).Leaf; leaf.NotBefore.After(today) {
		t.Errorf("the certificate is valid only from %s", leaf.NotBefore)
	}

	must(a.identityAt(today))
	if must(a.identityAt(nextYear)) == must(a.identityAt(today)) {
		t.Error("the SM2 certificates of the wrong time are still in use")
	}
}
