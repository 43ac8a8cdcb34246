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

// Size limits of an edition.
const (
	textsMax     = 6
	textBytesMax = 1 << 20 // for all texts together
)

// Edition is an emergency plan together with the texts of the plans that it is based on. Because it is self-contained,
// every site and every later release interprets it in the same way.
type Edition struct {
	*plan.Plan
	Digest string
	Issuer string // "" for the configured plan

	texts         [][]byte   // its own text first
	key           policy.Key // the policy that delivered it
	policyVersion uint64     // the version of that policy
	higherPlans   []*Edition // plans of higher sites that it was checked against
}

// readEdition parses a plan. base resolves the ID of the plan that it is based on, whose texts become part of the
// edition.
func readEdition(file string, text []byte, base func(id string) (*Edition, error)) (*Edition, error) {
	e := &Edition{texts: [][]byte{text}}
	var err error
	e.Plan, err = plan.Read(file, text, func(id string) (*plan.Plan, error) {
		b, err := base(id)
		if err != nil {
			return nil, err
		}
		e.texts = slices.Concat(e.texts[:1], b.texts)
		return b.Plan, nil
	})
	if err != nil {
		return nil, err
	}
	all := e.joinedTexts()
	// An edition is sent to other sites with a case, so its packed form must fit into the body of one replicated
	// record. NUL is not allowed in a text, because it separates the texts.
	if len(e.texts) > textsMax || len(all) > textBytesMax || bytes.IndexByte(text, 0) >= 0 ||
		len(e.Pack()) > wire.ActBodyBytesMax {
		return nil, fmt.Errorf(
			"%s cannot be sent with a case: it may be based on at most %d plans, and take %d KiB with them when compressed",
			file,
			textsMax-1, wire.ActBodyBytesMax>>10)
	}
	e.Digest = digest(all)
	if e.Zone == nil {
		e.Zone = chinatime.Zone()
	}
	return e, nil
}

func shippedEdition(id string) (*Edition, error) {
	text, err := plan.ShippedText(id)
	if err != nil {
		return nil, err
	}
	return readEdition(id+".yaml", text, shippedBase)
}

// shippedBase returns the built-in plan that based_on names.
func shippedBase(name string) (*Edition, error) { return shippedEdition(plan.BaseName(name)) }

func digest(joined []byte) string { return fmt.Sprintf("%x", gmcrypto.SM3(joined)) }

func (e *Edition) joinedTexts() []byte { return bytes.Join(e.texts, []byte{0}) }

// Pack returns the edition's texts, compressed, for Unpack.
func (e *Edition) Pack() []byte {
	var b bytes.Buffer
	// no errors: the level is valid, and writes to a buffer cannot fail
	w, _ := flate.NewWriter(&b, flate.DefaultCompression)
	_, _ = w.Write(e.joinedTexts())
	_ = w.Close()
	return b.Bytes()
}

// Unpack decodes the output of Pack, and checks that it has the digest want.
func Unpack(packed []byte, want string) (*Edition, error) {
	all, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(packed)), textBytesMax))
	if err != nil {
		return nil, fmt.Errorf("unpack a plan: %w", err)
	}
	if digest(all) != want {
		return nil, fmt.Errorf("unpack a plan: it does not match the digest %.64s", want)
	}
	return readTextChain(bytes.SplitN(all, []byte{0}, textsMax))
}

// readTextChain parses texts[0] as a plan that is based on texts[1], and so on. It fails if a plan names a base whose
// text is missing.
func readTextChain(texts [][]byte) (*Edition, error) {
	if len(texts) == 0 {
		return nil, errors.New("it did not come with the plan")
	}
	return readEdition("plan", texts[0], func(string) (*Edition, error) { return readTextChain(texts[1:]) })
}
