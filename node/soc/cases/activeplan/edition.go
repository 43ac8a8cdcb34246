package activeplan

import (
	"bytes"
	"compress/flate"
	"errors"
	"fmt"
	"io"
	"slices"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/internal/chinatime"
	"fengsui/node/site/policy"
	"fengsui/node/soc/plan"
)

// Bounds of an edition.
const (
	textsMax     = 6
	textBytesMax = 1 << 20 // all together
)

// Edition is a plan with the texts of those it is based on, so that it reads the same at every site and in every later version of the program.
type Edition struct {
	*plan.Plan
	Digest string
	Issuer string // "": configured

	texts         [][]byte   // its own first
	key           policy.Key // of the document in which it came
	policyVersion uint64     // the version of that
	above         []*Edition // that it was held to
}

func readEdition(file string, text []byte, base func(id string) (*Edition, error)) (*Edition, error) {
	e := &Edition{texts: [][]byte{text}}
	var err error
	if e.Plan, err = plan.Read(file, text, func(id string) (*plan.Plan, error) {
		b, err := base(id)
		if err != nil {
			return nil, err
		}
		e.texts = slices.Concat(e.texts[:1], b.texts)
		return b.Plan, nil
	}); err != nil {
		return nil, err
	}
	all := e.joinedTexts()
	if len(e.texts) > textsMax || len(all) > textBytesMax || bytes.IndexByte(text, 0) >= 0 || len(e.Pack()) > wire.ActBodyBytesMax {
		return nil, fmt.Errorf("%s cannot travel with a case: it may stand on %d plans, and take %d KiB with them when compressed", file, textsMax-1, wire.ActBodyBytesMax>>10)
	}
	if e.Digest = digest(all); e.Zone == nil {
		e.Zone = chinatime.Zone()
	}
	return e, nil
}

func shippedEdition(id string) (*Edition, error) {
	text, err := plan.ShippedText(id)
	if err != nil {
		return nil, err
	}
	return readEdition(id+".yaml", text, shippedEdition)
}

func digest(joined []byte) string { return fmt.Sprintf("%x", gmcrypto.SM3(joined)) }

func (e *Edition) joinedTexts() []byte { return bytes.Join(e.texts, []byte{0}) }

// Pack returns what Unpack reads.
func (e *Edition) Pack() []byte {
	var b bytes.Buffer
	w, _ := flate.NewWriter(&b, flate.DefaultCompression) // the level is valid, and a buffer takes everything
	_, _ = w.Write(e.joinedTexts())
	_ = w.Close()
	return b.Bytes()
}

// Unpack reads an edition that is to have a digest.
func Unpack(packed []byte, want string) (*Edition, error) {
	all, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(packed)), textBytesMax))
	if err != nil {
		return nil, fmt.Errorf("unpack a plan: %w", err)
	}
	if digest(all) != want {
		return nil, fmt.Errorf("unpack a plan: it has not the digest %.64s", want)
	}
	return readTextChain(bytes.SplitN(all, []byte{0}, textsMax))
}

func readTextChain(texts [][]byte) (*Edition, error) {
	if len(texts) == 0 {
		return nil, errors.New("it did not come with the plan")
	}
	return readEdition("plan", texts[0], func(string) (*Edition, error) { return readTextChain(texts[1:]) })
}
