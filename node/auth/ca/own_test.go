package ca

import (
	"crypto/x509"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"software.sslmate.com/src/go-pkcs12"

	"fengsui/federation/fsm/fsmtest"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/tlcp"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// bought returns settings with the files that a unit has from another authority, and the root of that.
func bought(t *testing.T) (Config, []byte) {
	t.Helper()
	other, dir := open(t, fsmtest.NewLedger(t, spec()), ""), t.TempDir()
	write := func(name string, content []byte) string {
		path := filepath.Join(dir, name)
		return must(path, os.WriteFile(path, content, 0o600))
	}
	pair := func(name string, c *tlcp.Credential) (string, string) {
		return write(name+".pem", c.Certificate.PEM()), write(name+".key", must(gmcrypto.MarshalKey(c.Key, nil)))
	}
	leaf, id := must(other.certificate(time.Now())), must(other.Identity())
	cfg := open(t, fsmtest.NewLedger(t, spec()), "").cfg
	issuers := []*x509.Certificate{must(x509.ParseCertificate(leaf.Certificate[1]))}
	cfg.Own.Certificate = write("soc.p12", must(pkcs12.Modern2023.Encode(leaf.PrivateKey, leaf.Leaf, issuers, "长城")))
	cfg.Own.Passphrase = func() ([]byte, error) { return []byte("长城"), nil }
	cfg.Own.SigningCertificate, cfg.Own.SigningKey = pair("sign", id.Signing)
	cfg.Own.EncryptionCertificate, cfg.Own.EncryptionKey = pair("enc", id.Encryption)
	return cfg, must(other.Root())
}

func TestAUnitsOwnPKCS12AndSM2Pair(t *testing.T) {
	cfg, root := bought(t)
	if err := shake(t, New(cfg), root, "soc.example.gov.cn"); err != nil {
		t.Error(err)
	}
	if shown := must(New(cfg).Identity()).Signing.Certificate.PEM(); string(shown) != string(must(os.ReadFile(cfg.Own.SigningCertificate))) {
		t.Error("another SM2 certificate is shown than the unit's")
	}
	for want, spoil := range map[string]func(*OwnCertificates){
		"console.passphrase_file": func(o *OwnCertificates) { o.Passphrase = nil },
		"is not the key of":       func(o *OwnCertificates) { o.SigningKey = o.EncryptionKey },
		"swapped": func(o *OwnCertificates) {
			o.SigningCertificate, o.SigningKey = o.EncryptionCertificate, o.EncryptionKey
		},
	} {
		wrong := cfg
		spoil(&wrong.Own)
		if err := wrong.Own.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want a word of %q", err, want)
		}
		a := New(wrong)
		_, errTLS := a.TLS()
		_, errTLCP := a.Identity()
		if notices := a.Notices(time.Now()); errTLS != nil || errTLCP != nil || len(notices) != 1 {
			t.Errorf("%s: got %v, %v and the notices %v, want the site's own certificates and one notice", want, errTLS, errTLCP, notices)
		}
	}
}

func TestTheEndOfACertificateIsAnnounced(t *testing.T) {
	cfg, _ := bought(t)
	a, now := New(cfg), time.Now()
	if list := a.Notices(now); len(list) != 0 {
		t.Errorf("new ones: %v", list)
	}
	if list := a.Notices(now.Add(leafValidity - 9*25*time.Hour)); len(list) != 3 || list[0].Expired ||
		!strings.Contains(list[0].Text, "soc.p12 ends in 9 days") {
		t.Errorf("nine days before: %v", list)
	}
	if list := a.Notices(now.Add(leafValidity + time.Hour)); len(list) != 3 || !list[2].Expired {
		t.Errorf("after: %v", list)
	}
	if err := os.Remove(cfg.Own.SigningKey); err != nil {
		t.Fatal(err)
	}
	if _, err := a.Identity(); err != nil || len(a.Notices(now)) != 1 {
		t.Errorf("a file is gone: %v, %v", err, a.Notices(now))
	}
	site := open(t, fsmtest.NewLedger(t, spec()), "")
	must(site.SM2Root())
	if list := site.Notices(now.Add(rootValidity - rootRenewBefore - 24*time.Hour)); len(list) != 1 ||
		!strings.Contains(list[0].Text, "--sm2") {
		t.Errorf("a day before the root is replaced: %v", list)
	}
}

func TestKeysForTLCPLiveForADay(t *testing.T) {
	a, now := open(t, fsmtest.NewLedger(t, spec()), ""), time.Now()
	key := func(after time.Duration) string {
		return must(a.identityAt(now.Add(after))).Encryption.Key.Public().String()
	}
	if first := key(0); key(time.Hour) != first || key(25*time.Hour) == first {
		t.Error("the key changes within a day, or not after it")
	}
}
