package tlcp

import (
	"bytes"
	"slices"
	"testing"
)

func TestACertificateHasTheFieldsOfItsTemplateAndItsOwnKeyID(t *testing.T) {
	template := named("root")
	template.PermittedDNSDomains = []string{"gov.example"}
	var roots [2]*Root
	for i := range roots {
		root, err := NewRoot(template)
		if err != nil {
			t.Fatal(err)
		}
		roots[i] = root
	}
	root := roots[0].Certificate.x
	if !slices.Equal(root.PermittedDNSDomains, template.PermittedDNSDomains) || !root.MaxPathLenZero {
		t.Errorf("got the constraints %v and %d, want %v and 0", root.PermittedDNSDomains, root.MaxPathLen, template.PermittedDNSDomains)
	}
	if bytes.Equal(root.SubjectKeyId, roots[1].Certificate.x.SubjectKeyId) {
		t.Errorf("got the key ID %x twice, want one for each key", root.SubjectKeyId)
	}
	server, err := roots[0].IssueServer(named("server"))
	if err != nil {
		t.Fatal(err)
	}
	if got := server.Signing.Certificate.x.AuthorityKeyId; !bytes.Equal(got, root.SubjectKeyId) {
		t.Errorf("got the issuer's key ID %x, want %x", got, root.SubjectKeyId)
	}
}
