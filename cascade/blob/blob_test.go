package blob

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/encoding/protodelim"

	"fengsui/cascade/cascadetest"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

func sure[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// below makes the store of a site, and its link to the parent's, if there is one.
func below(t testing.TB, parent *Store, site identity.Site) (*Store, *cascadetest.Link) {
	link := cascadetest.NewLink(func(ctx context.Context, c net.Conn) error {
		return parent.Serve(ctx, c, identity.Peer{Site: site})
	})
	t.Cleanup(link.Close)
	var sources []Source
	if parent != nil {
		sources = []Source{{Open: link.Open, Relay: true}}
	}
	return sure(NewStore(Config{
		Site:    site,
		Dir:     t.TempDir(),
		Sealer:  sure(gmcrypto.NewSealer([]byte(site + "0123456789"))),
		Leads:   func() bool { return true },
		Sources: func() []Source { return sources },
		Logger:  slog.New(slog.DiscardHandler),
	})), link
}

func content() []byte { return bytes.Repeat([]byte("a line of a bundle\n"), 20_000) } // six pieces

func TestABlobCrossesEachLinkOnceAndLiesSealed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		province, _ := below(t, nil, "440000")
		city, trunk := below(t, province, "440100")
		direct := city.cfg.Sources()
		// the counties have to be told to wait
		city.cfg.Sources = func() []Source { <-time.After(4 * wire.ReceiptTimeout); return direct }
		ref := sure(province.Put(bytes.NewReader(content())))
		var wg sync.WaitGroup
		for _, site := range []identity.Site{"440103", "440106", "440111"} {
			county, _ := below(t, city, site)
			wg.Go(func() {
				if got, err := county.Bytes(t.Context(), ref); !bytes.Equal(got, content()) {
					t.Errorf("%s has %d bytes: %v", site, len(got), err)
				}
			})
		}
		wg.Wait()
		if _, down := trunk.Carried(); down > ref.Size*101/100 {
			t.Errorf("%d bytes crossed the city's link for a blob of %d", down, ref.Size)
		}
		if bytes.Contains(sure(os.ReadFile(city.path(ref))), []byte("bundle")) {
			t.Error("it lies in clear")
		}
	})
}

func TestATransferGoesOnAfterCutsAndRestarts(t *testing.T) {
	city, _ := below(t, nil, "440100")
	county, link := below(t, city, "440106")
	ref := sure(city.Put(bytes.NewReader(content())))
	link.LimitBytes(-1, pieceBytes*5/2)
	for range 2 {
		if county.Fetch(t.Context(), ref) == nil {
			t.Fatal("it came through a link that was cut")
		}
		path := county.path(ref) + partialSuffix
		sure(0, os.WriteFile(path, append(sure(os.ReadFile(path)), "torn"...), 0o600))
		county = sure(NewStore(county.cfg))
	}
	if got, err := county.Bytes(t.Context(), ref); !bytes.Equal(got, content()) {
		t.Errorf("the third attempt has %d bytes: %v", len(got), err)
	}
}

func TestWhatIsNotTheBlobIsNeverHeld(t *testing.T) {
	city, _ := below(t, nil, "440100")
	county, _ := below(t, city, "440106")
	ref := Ref{gmcrypto.SM3(content()), int64(len(content()))}
	expect := func(what string, code wire.Code, files int) {
		t.Helper()
		if _, err := county.Bytes(t.Context(),
			ref); wire.CodeOf(err) != code || len(sure(os.ReadDir(county.cfg.Dir))) != files {
			t.Errorf("%s: %v; want %s and %d files", what, err, code, files)
		}
	}
	kept := make(chan []byte, 1)
	city.cfg.Kept = func(Ref) []byte { return <-kept }
	kept <- nil
	expect("nobody has it", wire.CodeNotFound, 0)
	kept <- bytes.ToUpper(content())
	expect("other bytes under its name", wire.CodeDigest, 0)
	kept <- content()
	expect("the right ones", wire.CodeOK, 1)
	sure(0, os.Truncate(county.path(ref), sealedBytes))
	expect("damaged on the disk", wire.CodeDigest, 0)
	if county.Damaged() != 2 {
		t.Errorf("%d counted as damaged", county.Damaged())
	}
}

func TestTheLongestUnusedGivesWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := below(t, nil, "440100")
		s.cfg.BytesMax = 2 * minChargedBytes
		refs := map[string]Ref{}
		for _, text := range []string{"a", "b", "a", "c"} {
			<-time.After(time.Hour)
			refs[text] = sure(s.Put(bytes.NewBufferString(text)))
		}
		if !s.markUsed(refs["a"]) || s.markUsed(refs["b"]) || !s.markUsed(refs["c"]) {
			t.Errorf("left: %v", sure(os.ReadDir(s.cfg.Dir)))
		}
		if size, evicted := s.Usage(); size != s.cfg.BytesMax || evicted != 1 {
			t.Errorf("%d bytes are used, and %d blobs gave way", size, evicted)
		}
	})
}

func TestOneChildDoesNotTakeAllFetches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		city, _ := below(t, nil, "440100")
		ref := sure(city.Put(bytes.NewBufferString("rules")))
		city.cfg.Sources = func() []Source { <-time.After(time.Second); return nil } // the way up and back
		greedy, _ := below(t, city, "440103")
		county, _ := below(t, city, "440106")
		var wg sync.WaitGroup
		for i := range fetchingMax {
			wg.Go(func() {
				if err := greedy.Fetch(t.Context(), Ref{Size: int64(i + 1)}); wire.CodeOf(err) != wire.CodeNotFound {
					t.Errorf("a blob that nobody has: %v", err)
				}
			})
		}
		synctest.Wait()
		if err := county.Fetch(t.Context(), ref); err != nil {
			t.Error(err)
		}
		wg.Wait()
	})
}

// script is a peer that says what it was given and ignores what it is told.
type script struct {
	net.Conn
	says io.Reader
}

func (s script) Read(p []byte) (int, error) { return s.says.Read(p) }
func (script) Write(p []byte) (int, error)  { return len(p), nil }

func FuzzServe(f *testing.F) {
	s, _ := below(f, nil, "440100")
	ref := sure(s.Put(bytes.NewBufferString("body")))
	for _, offset := range []int64{0, 3, 5, -1} {
		var frame bytes.Buffer
		sure(protodelim.MarshalTo(&frame, &wire.BlobWant{
			Version: 1,
			Digest:  ref.Digest[:],
			Size:    ref.Size,
			Offset:  offset,
			Relay:   true,
		}))
		f.Add(frame.Bytes())
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		conn, _ := net.Pipe()
		_ = s.Serve(t.Context(), script{conn, bytes.NewReader(data)}, identity.Peer{Site: "440106"})
		if !s.markUsed(sure(ParseRef(ref.String()))) {
			t.Error("a request has removed the blob")
		}
	})
}
