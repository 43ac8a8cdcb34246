package tlcp

import (
	"bytes"
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"testing"
	"testing/iotest"
	"time"

	"fengsui/gmcrypto"
)

const host = "soc.example.gov.cn"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func named(name string) x509.Certificate {
	return x509.Certificate{
		Subject:   pkix.Name{CommonName: name},
		DNSNames:  []string{host},
		NotBefore: time.Now().Add(-time.Hour),
		NotAfter:  time.Now().Add(time.Hour),
	}
}

// parties are a server and a client of one root.
type parties struct {
	root     *Root
	identity *Identity
	server   ServerConfig
	client   ClientConfig
}

func newParties() *parties {
	p := &parties{root: must(NewRoot(named("root")))}
	p.identity = must(p.root.IssueServer(named("server")))
	p.server = ServerConfig{Identity: func() (*Identity, error) { return p.identity, nil }, AskClients: true}
	key := must(gmcrypto.GenerateKey())
	own := &Credential{
		Certificate: must(p.root.IssueClient(named("zheng"), must(ParseRequest(must(NewRequest(key)))))),
		Key:         key,
	}
	p.client = ClientConfig{Roots: []*Certificate{p.root.Certificate}, ServerName: host, Credential: own}
	return p
}

// line is a TCP connection on loopback: unlike a pipe, it takes an alert that nobody reads.
func line(t testing.TB) (near, far net.Conn) {
	ln := must(net.Listen("tcp", "127.0.0.1:0"))
	defer ln.Close()
	near, far = must(net.Dial("tcp", ln.Addr().String())), must(ln.Accept())
	t.Cleanup(func() { _, _ = near.Close(), far.Close() })
	return near, far
}

// meddled lets a test see and change what is written.
type meddled struct {
	net.Conn
	change func([]byte) []byte
}

func (m meddled) Write(p []byte) (int, error) {
	_, err := m.Conn.Write(m.change(bytes.Clone(p)))
	return len(p), err
}

// recording is the other end played back; what it is told is kept.
type recording struct {
	net.Conn
	said  io.Reader
	heard bytes.Buffer
}

func (r *recording) Read(p []byte) (int, error)     { return r.said.Read(p) }
func (r *recording) Write(p []byte) (int, error)    { return r.heard.Write(p) }
func (*recording) Close() error                     { return nil }
func (*recording) SetWriteDeadline(time.Time) error { return nil }

func (p *parties) connect(near, far net.Conn) (client, server *Conn, err error) {
	var wg sync.WaitGroup
	var refusal error
	wg.Go(func() { server, refusal = Server(context.Background(), far, p.server) })
	client, err = Client(context.Background(), near, p.client)
	wg.Wait()
	return client, server, errors.Join(err, refusal)
}

// converse sends every length of padding, and more than a record holds, there and back.
func converse(t *testing.T, client, server net.Conn) {
	t.Helper()
	var wg sync.WaitGroup
	wg.Go(func() {
		if _, err := io.Copy(server, server); err != nil {
			t.Errorf("echo: %v", err)
		}
	})
	defer wg.Wait()
	defer client.Close()
	for _, size := range []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 300, plainMax, 2*plainMax + 1} {
		sent, got := randomBytes(size), make([]byte, size)
		must(client.Write(sent))
		if _, err := io.ReadFull(client, got); err != nil || !bytes.Equal(got, sent) {
			t.Fatalf("%d bytes came back changed: %v", size, err)
		}
	}
}

func TestBothSuitesWithAndWithoutAClientCertificate(t *testing.T) {
	for want, offer := range map[Suite][]Suite{SuiteGCM: {SuiteCBC, SuiteGCM}, SuiteCBC: {SuiteCBC}} {
		for _, c := range []struct{ asked, has bool }{{true, true}, {true, false}, {false, true}} {
			t.Run(fmt.Sprintf("%x %+v", want, c), func(t *testing.T) {
				p := newParties()
				p.client.Suites, p.server.AskClients = offer, c.asked
				if !c.has {
					p.client.Credential = nil
				}
				client, server, err := p.connect(line(t))
				if err != nil {
					t.Fatal(err)
				}
				if server.Suite() != want || (server.Peer() != nil) != (c.asked && c.has) {
					t.Errorf("suite %x, peer %v", server.Suite(), server.Peer())
				}
				converse(t, client, server)
			})
		}
	}
}

func TestImpostorsAreRefused(t *testing.T) {
	ended := named("server")
	ended.NotAfter = time.Now().Add(-time.Minute)
	other := newParties()
	for name, c := range map[string]struct {
		change func(*parties)
		want   alert
	}{
		"another root": {func(p *parties) { p.identity = other.identity }, alertBadCertificate},
		"no root":      {func(p *parties) { p.client.Roots = nil }, alertBadCertificate},
		"another name": {
			func(p *parties) { p.client.ServerName = "elsewhere.example" }, alertBadCertificate,
		},
		"no name": {func(p *parties) { p.client.ServerName = "" }, alertBadCertificate},
		"ended": {
			func(p *parties) { p.identity = must(p.root.IssueServer(ended)) }, alertBadCertificate,
		},
		"a client as server": {
			func(p *parties) { p.identity.Signing = p.client.Credential }, alertBadCertificate,
		},
		"one certificate twice": {
			func(p *parties) { p.identity.Encryption = p.identity.Signing }, alertBadCertificate,
		},
		"a stranger's encryption": {
			func(p *parties) { p.identity.Encryption = other.identity.Encryption }, alertBadCertificate,
		},
		"server without signing key": {
			func(p *parties) { p.identity.Signing.Key = other.root.Key }, alertDecryptError,
		},
		"server without encryption key": {
			func(p *parties) { p.identity.Encryption.Key = other.root.Key }, alertBadRecordMAC,
		},
		"client without key": {
			func(p *parties) { p.client.Credential.Key = other.root.Key }, alertDecryptError,
		},
		"ECDHE alone": {
			func(p *parties) { p.client.Suites = []Suite{0xe011} }, alertHandshakeFailure,
		},
	} {
		p := newParties()
		c.change(p)
		client, server, err := p.connect(line(t))
		if f, ok := errors.AsType[*alertError](err); client != nil || server != nil || !ok || f.alert != c.want {
			t.Errorf("%s: %v, want alert %d", name, err, c.want)
		}
	}
}

func TestADowngradeIsNoticed(t *testing.T) {
	p := newParties()
	p.client.Credential = nil // or its signature would notice first
	near, far := line(t)
	strike := func(b []byte) []byte {
		return bytes.Replace(b, []byte{0, 4, 0xe0, 0x53, 0xe0, 0x13}, []byte{0, 4, 0xe0, 0x13, 0xe0, 0x13}, 1)
	}
	if _, _, err := p.connect(meddled{near, strike}, far); !errors.Is(err, alertDecryptError) {
		t.Errorf("GCM was struck from the offer: %v", err)
	}
}

func TestABrowsersHelloInPieces(t *testing.T) {
	extensions := slices.Concat([]byte{0, 0}, lengthPrefixed(2, []byte(host)), []byte{0xff, 0x01, 0, 1, 0})
	body := slices.Concat([]byte{1, 1}, helloRandom(), lengthPrefixed(1, randomBytes(32)),
		lengthPrefixed(2, []byte{0xe0, 0x11, 0xe0, 0x13}), []byte{1, 0}, lengthPrefixed(2, extensions))
	var said []byte
	for piece := range slices.Chunk(append([]byte{1}, lengthPrefixed(3, body)...), 3) {
		said = append(appendHeader(said, recordHandshake, len(piece)), piece...)
	}
	browser := &recording{said: bytes.NewReader(said)}
	if _, err := Server(t.Context(), browser, newParties().server); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Fatal(err)
	}
	if !bytes.Contains(browser.heard.Bytes(), []byte{0xe0, 0x13, 0, 0, 5, 0xff, 0x01, 0, 1, 0}) {
		t.Errorf("the answer lacks the suite, or the word on renegotiation: %.60x", browser.heard.Bytes())
	}
}

func TestASilentClientIsGivenUp(t *testing.T) {
	_, far := line(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Server(ctx, far, newParties().server); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

// net/http ends its background read by a deadline, and reads on afterwards.
func TestADeadlineInsideARecordLosesNothing(t *testing.T) {
	record := sealed(SuiteGCM, "whole")
	c, other := keyed(SuiteGCM, nil)
	other.said = io.MultiReader(bytes.NewReader(record[:9]), iotest.ErrReader(os.ErrDeadlineExceeded))
	got := make([]byte, 5)
	if _, err := c.Read(got); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatal(err)
	}
	other.said = bytes.NewReader(record[9:])
	if _, err := c.Read(got); err != nil || string(got) != "whole" {
		t.Errorf("%q, %v", got, err)
	}
}

// flights returns what each end says in one good handshake.
func (p *parties) flights(t testing.TB) (client, server []byte) {
	keep := func(to *[]byte) func([]byte) []byte {
		return func(b []byte) []byte {
			*to = append(*to, b...)
			return b
		}
	}
	near, far := line(t)
	if _, _, err := p.connect(meddled{near, keep(&client)}, meddled{far, keep(&server)}); err != nil {
		t.Fatal(err)
	}
	return client, server
}

// FuzzHandshake plays bytes to a server and to a client. Both draw new randoms, so not even a faithful replay may get
// through.
func FuzzHandshake(f *testing.F) {
	p := newParties()
	for range 2 {
		client, server := p.flights(f)
		f.Add(client)
		f.Add(server)
		p.client.Credential, p.client.Suites = nil, []Suite{SuiteCBC}
	}
	f.Fuzz(func(t *testing.T, said []byte) {
		if _, err := Server(t.Context(), &recording{said: bytes.NewReader(said)}, p.server); err == nil {
			t.Error("a server took a recording for a client")
		}
		if _, err := Client(t.Context(), &recording{said: bytes.NewReader(said)}, p.client); err == nil {
			t.Error("a client took a recording for a server")
		}
	})
}

// FuzzKeyExchange reaches the decryption of the secret, which changes of a whole flight seldom do.
func FuzzKeyExchange(f *testing.F) {
	p := newParties()
	good := must(p.identity.Encryption.Certificate.key.Encrypt(randomBytes(secretSize)))
	for _, seed := range [][]byte{
		good,
		good[:1],
		{4},
		append([]byte{4}, make([]byte, 40)...),
		append(p.root.Key.Public().Bytes(), 1),
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, encrypted []byte) {
		h := &handshake{Conn: newConn(&recording{said: bytes.NewReader(nil)}), transcript: gmcrypto.NewSM3()}
		h.unread = append([]byte{byte(typeClientKeyExchange)}, lengthPrefixed(3, lengthPrefixed(2, encrypted))...)
		if secret, err := h.receiveSecret(p.identity, false); len(encrypted) > 0 && len(encrypted) < plainMax &&
			len(secret) != secretSize {
			t.Errorf("the server shows that it could not decrypt: %v", err)
		}
	})
}
