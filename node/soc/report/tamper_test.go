package report

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"

	"fengsui/gmcrypto"
	"fengsui/internal/tampertest"
	"fengsui/node/auth/user/signature"
	"fengsui/node/infra/printdoc"
)

func TestNoEditedReportVerifies(t *testing.T) {
	inTree(t, func(t *testing.T, above, below *site) {
		id := below.issue().ID
		encoded := must(json.Marshal(must(below.loadOwn(id))))
		decode := func() *report {
			r := &report{}
			if err := json.Unmarshal(encoded, r); err != nil {
				t.Fatal(err)
			}
			return r
		}
		original := decode()
		if err := original.verify(id, above.Trust); err != nil {
			t.Fatal(err)
		}
		random := rand.New(rand.NewPCG(1, 2))
		forgeBlock := func(printdoc.Block) printdoc.Block { return printdoc.Block{Text: "平安无事。"} }
		// The forger has a personal key, but not the site's.
		forgeSignature := func(s *signature.Signature) *signature.Signature {
			key := must(gmcrypto.GenerateKey())
			forged := *s
			forged.Key = key.Public().Bytes()
			digest := forged.Digest()
			forged.Own = must(key.Sign("fengsui personal signature v1", digest[:]))
			return &forged
		}
		for round := range 100 {
			r := decode()
			document, w := r.Content.Frozen, &r.Workflow
			if random.IntN(3) > 0 {
				document.Blocks = tampertest.EditList(random, document.Blocks, []printdoc.Block{{Text: "x"}}, forgeBlock)
			} else {
				w.Signatures = tampertest.EditList(random, w.Signatures, []*signature.Signature{nil}, forgeSignature)
			}
			for i, s := range w.Signatures {
				if s == nil || w.Signatures[0] == nil || round%2 == 0 {
					continue
				}
				s.Statement = r.statement(i)
				if round%4 == 1 {
					w.Signatures[i] = forgeSignature(s)
				}
			}
			if r.verify(id, above.Trust) == nil && !reflect.DeepEqual(r, original) {
				t.Errorf("round %d: got no error, want one", round)
			}
		}
	})
}
