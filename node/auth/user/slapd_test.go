package user

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-ldap/ldap/v3"

	"fengsui/internal/testenv"
	"fengsui/node/auth/user/idp"
)

const (
	slapdSuffix = "dc=example,dc=cn"
	slapdConfig = `include "%[1]s/etc/ldap/schema/core.schema"
include "%[1]s/etc/ldap/schema/cosine.schema"
include "%[1]s/etc/ldap/schema/inetorgperson.schema"
modulepath "%[1]s/usr/lib/ldap"
moduleload back_mdb.so
moduleload memberof.so
pidfile "%[2]s/pid"
TLSCertificateFile "%[2]s/cert.pem"
TLSCertificateKeyFile "%[2]s/key.pem"
security tls=1
database mdb
directory "%[2]s"
dbnosync
suffix "%[3]s"
rootdn "cn=root,%[3]s"
rootpw root
access to attrs=userPassword by anonymous auth by * none
access to * by dn.exact="cn=reader,%[3]s" read by * none
overlay memberof
`
)

// startSlapd runs an empty directory on loopback. It returns its addresses for LDAPS and StartTLS, and its certificate.
func (s *site) startSlapd(server testenv.Server) (urls []string, root string) {
	lender := httptest.NewTLSServer(nil) // of a certificate
	lender.Close()
	key, err := x509.MarshalPKCS8PrivateKey(lender.TLS.Certificates[0].PrivateKey)
	s.must(err)
	dir, root := s.t.TempDir(), rootOf(lender)
	s.must(os.WriteFile(filepath.Join(dir, "key.pem"), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}),
		0o600))
	s.must(os.WriteFile(filepath.Join(dir, "cert.pem"), []byte(root), 0o600))
	s.must(os.WriteFile(filepath.Join(dir, "slapd.conf"), fmt.Appendf(nil, slapdConfig, server, dir, slapdSuffix),
		0o600))

	var said strings.Builder
	for range 3 { // another program may take a port first
		urls = s.freeLDAPAddresses()
		cmd := server.Command("slapd", "-f", filepath.Join(dir, "slapd.conf"), "-h", strings.Join(urls, " "), "-d",
			"none")
		log, err := cmd.StderrPipe()
		s.must(err)
		s.must(cmd.Start())
		s.t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
		for lines := bufio.NewScanner(io.TeeReader(log, &said)); lines.Scan(); {
			if strings.HasSuffix(lines.Text(), "slapd starting") {
				return urls, root
			}
		}
	}
	s.t.Fatalf("slapd does not start:\n%s", &said)
	return nil, ""
}

func (s *site) freeLDAPAddresses() (urls []string) {
	var held []net.Listener
	for _, scheme := range []string{"ldaps", "ldap"} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		s.must(err)
		urls, held = append(urls, scheme+"://"+l.Addr().String()), append(held, l)
	}
	for _, l := range held {
		s.must(l.Close())
	}
	return urls
}

// asRoot connects to a slapd that has just said it starts, which it does shortly before it listens.
func (s *site) asRoot(url, root string) *ldap.Conn {
	secure := &tls.Config{RootCAs: x509.NewCertPool(), MinVersion: tls.VersionTLS12}
	secure.RootCAs.AppendCertsFromPEM([]byte(root))
	conn, err := ldap.DialURL(url, ldap.DialWithTLSConfig(secure))
	for tries := 0; errors.Is(err, syscall.ECONNREFUSED) && tries < 500; tries++ {
		<-time.After(10 * time.Millisecond)
		conn, err = ldap.DialURL(url, ldap.DialWithTLSConfig(secure))
	}
	s.must(err)
	s.t.Cleanup(func() { _ = conn.Close() })
	s.must(conn.Bind("cn=root,"+slapdSuffix, "root"))
	return conn
}

func TestPeopleLogInThroughSlapd(t *testing.T) {
	server := testenv.Unpacked(t, "slapd")
	s, ctx := open(t), t.Context()
	urls, root := s.startSlapd(server)
	conn := s.asRoot(urls[0], root)
	add := func(dn, class string, attributes ...string) {
		request := ldap.NewAddRequest(dn+slapdSuffix, nil)
		request.Attribute("objectClass", strings.Fields(class))
		for pair := range slices.Chunk(attributes, 2) {
			request.Attribute(pair[0], strings.Split(pair[1], "|"))
		}
		s.must(conn.Add(request))
	}
	add("", "dcObject organization", "o", "天河区")
	add("ou=people,", "organizationalUnit")
	add("ou=groups,", "organizationalUnit")
	add("cn=reader,", "person", "sn", "reader", "userPassword", "reading")
	for uid, name := range map[string]string{"吴倩": "吴倩", "Chen.ZY": "陈志远", "guest": "访客", "nobody": "路人"} {
		add("uid="+uid+",ou=people,", "inetOrgPerson", "cn", name, "sn", name, "ou", "网信办", "userPassword", good)
	}
	const people = ",ou=people," + slapdSuffix
	add("cn=值班 一组,ou=groups,", "groupOfNames", "member", "uid=吴倩"+people+"|uid=Chen.ZY"+people)
	add("cn=guests,ou=groups,", "groupOfNames", "member", "uid=guest"+people)

	s.hire("admin", RoleSystem)
	s.must(s.SetGroup(ctx, Group{
		Name:     "duty",
		Roles:    []Role{RoleDuty},
		External: "CN=值班 一组, OU=groups, DC=example, DC=cn",
	}))
	directory := idp.LDAP{
		URL:      urls[0],
		Base:     "ou=people, dc=example, dc=cn",
		BindDN:   "cn=reader, " + slapdSuffix,
		Password: "reading",
	}
	s.must(s.SetDirectories(ctx, idp.Directories{LDAP: &directory}))
	if _, err := s.login("吴倩", good, office); !is[*DeniedError](err) {
		t.Errorf("an unknown certificate: %v", err)
	}
	for i, who := range [][2]string{{"吴倩", "吴倩"}, {"chen.zy", "陈志远"}} {
		directory.URL, directory.RootCAs = urls[i], root
		s.must(s.SetDirectories(ctx, idp.Directories{LDAP: &directory}))
		if a := s.me(s.knock(who[0]).Token).Account; a.FullName != who[1] || a.Unit != "网信办" ||
			!slices.Equal(a.Roles, []Role{RoleDuty}) {
			t.Errorf("%s: %+v", urls[i], a)
		}
	}

	directory.URL = urls[0]
	s.must(s.SetDirectories(ctx, idp.Directories{LDAP: &directory}))
	leave := ldap.NewModifyRequest("cn=值班 一组,ou=groups,"+slapdSuffix, nil)
	leave.Delete("member", []string{"uid=Chen.ZY" + people})
	s.must(conn.Modify(leave))
	for _, c := range []struct {
		name, password string
		why            failure
	}{
		{"guest", good, failNoMatchingGroup},
		{"nobody", good, failNoMatchingGroup},
		{"chen.zy", good, failNoMatchingGroup},
		{"吴倩", "wrong", failPassword},
	} {
		var audit failures
		s.cfg.Audit = &audit
		if _, err := s.login(c.name, c.password, office); !is[*DeniedError](err) || len(audit.lines) != 1 ||
			!strings.HasSuffix(audit.lines[0], string(c.why)) {
			t.Errorf("%s: %v; audit %q, want %q", c.name, err, audit.lines, c.why)
		}
	}
}
