package file

import (
	"bytes"
	"crypto/md5"
	"crypto/sha256"
	"hash"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/emmansun/gmsm/sm3"

	"fengsui/capture/flow"
)

func TestCachedDigestsEqualComputedOnes(t *testing.T) {
	const keep = 100
	random := rand.New(rand.NewPCG(1, 2))
	plain := &Config{Keep: keep, Digests: digests()}
	cached := &Config{Keep: keep, Digests: digests(), DigestCache: new(DigestCache)}
	for round := range 2000 {
		content := bytes.Repeat([]byte{byte(random.IntN(3))}, random.IntN(2*keep))
		pieceBytes := 1 + random.IntN(keep)
		files := []*File{New(plain, flow.ToClient, nil), New(cached, flow.ToClient, nil)}
		for _, f := range files {
			for piece := range slices.Chunk(content, pieceBytes) {
				if wanted := f.Wants(f.Size, len(piece)); wanted != len(piece) {
					t.Fatalf("round %d: %d of %d bytes are wanted", round, wanted, len(piece))
				}
				f.Write(piece)
			}
			switch round % 5 {
			case 0:
				f.Gap(1)
			case 1:
				f.Abort()
			}
			f.Close()
		}
		for _, name := range []string{"md5", "sha256"} {
			if got, want := files[1].Sum(name), files[0].Sum(name); !bytes.Equal(got, want) {
				t.Fatalf("round %d, %d bytes: %s is %x, want %x", round, len(content), name, got, want)
			}
		}
	}
}

func TestARepeatedFileIsHashedOnce(t *testing.T) {
	hashed := 0
	newCountedMD5 := func() hash.Hash {
		hashed++
		return md5.New()
	}
	c := &Config{Digests: []Digest{{"md5", newCountedMD5}, {"sha256", sha256.New}}, DigestCache: new(DigestCache)}
	for _, content := range []string{"script", "picture", "script", "script"} {
		f := New(c, flow.ToClient, nil)
		f.Write([]byte(content))
		f.Close()
		if want := md5.Sum([]byte(content)); !bytes.Equal(f.Sum("md5"), want[:]) {
			t.Errorf("%s has the MD5 %x, want %x", content, f.Sum("md5"), want)
		}
	}
	if hashed != 2 {
		t.Errorf("two different files were hashed %d times", hashed)
	}
}

// countedMD5 counts the bytes that it hashes.
type countedMD5 struct {
	resumableHash
	hashedBytes *int
}

func (c countedMD5) Write(b []byte) (int, error) {
	*c.hashedBytes += len(b)
	return c.resumableHash.Write(b)
}

func TestLargeFilesResumeFromCheckpoints(t *testing.T) {
	hashedBytes := 0
	newCountedMD5 := func() hash.Hash { return countedMD5{md5.New().(resumableHash), &hashedBytes} }
	c := &Config{
		Digests:     []Digest{{"md5", newCountedMD5}, {"sha256", sha256.New}, {"sm3", sm3.New}},
		DigestCache: new(DigestCache),
	}
	original := make([]byte, 4*checkpointBytes+100)
	_, _ = rand.NewChaCha8([32]byte{}).Read(original)
	changed := slices.Clone(original)
	changed[2*checkpointBytes+5]++
	for i, test := range []struct {
		name       string
		content    []byte
		wantHashed int
	}{
		{"a new file", original, len(original)},
		{"its repeat", original, 0},
		{"a change in the middle", changed, 2*checkpointBytes + 100},
		{"an end at a checkpoint", original[:3*checkpointBytes], 0},
		{"an end after a checkpoint", original[:3*checkpointBytes+1], 1},
	} {
		hashedBytes = 0
		f := New(c, flow.ToClient, nil)
		for piece := range slices.Chunk(test.content, 1400+i*30_000) {
			f.Write(piece)
		}
		f.Close()
		wantMD5, wantSHA256, wantSM3 := md5.Sum(test.content), sha256.Sum256(test.content), sm3.Sum(test.content)
		for name, want := range map[string][]byte{"md5": wantMD5[:], "sha256": wantSHA256[:], "sm3": wantSM3[:]} {
			if got := f.Sum(name); !bytes.Equal(got, want) {
				t.Errorf("%s: %s is %x, want %x", test.name, name, got, want)
			}
		}
		if hashedBytes != test.wantHashed {
			t.Errorf("%s: MD5 read %d bytes, want %d", test.name, hashedBytes, test.wantHashed)
		}
	}
}
