package user

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"fengsui/node/auth/user/passkey"
)

const (
	consoleHost   = "soc.example.cn"
	consoleOrigin = "https://" + consoleHost
)

// device is an authenticator with one Ed25519 key, behind a browser that shows a page of some origin.
type device struct {
	seed   byte
	count  uint32
	origin string
}

// answer makes a key ("create") or signs with it ("get").
func (d device) answer(verb string, options []byte) []byte {
	var asked struct{ Challenge string }
	_ = json.Unmarshal(options, &asked)
	key, host, b64 := ed25519.NewKeyFromSeed(slices.Repeat([]byte{d.seed}, 32)), sha256.Sum256([]byte(consoleHost)),
		base64.RawURLEncoding.EncodeToString
	id := []byte("sixteen byte id.")
	client := fmt.Appendf(nil, `{"type":"webauthn.%s","challenge":%q,"origin":%q}`, verb, asked.Challenge, d.origin)
	data, sum := binary.BigEndian.AppendUint32(append(host[:], 0x01), d.count), sha256.Sum256(client)
	response := fmt.Sprintf(`"authenticatorData":%q,"signature":%q`, b64(data),
		b64(ed25519.Sign(key, slices.Concat(data, sum[:]))))
	if verb == "create" {
		data[32] |= 0x40 // a key follows: no maker, its id, and the key in COSE
		data = slices.Concat(data, make([]byte, 17), []byte{16}, id,
			[]byte("\xa4\x01\x01\x03\x27\x20\x06\x21\x58\x20"), []byte(key[32:]))
		response = fmt.Sprintf(`"attestationObject":%q`,
			b64(slices.Concat([]byte("\xa3cfmtdnonegattStmt\xa0hauthData\x58"), []byte{byte(len(data))}, data)))
	}
	return fmt.Appendf(nil, `{"id":%[1]q,"rawId":%[1]q,"type":"public-key","response":{"clientDataJSON":%q,%s}}`,
		b64(id), b64(client), response)
}

func TestAPasskeyAnswersOnlyItsOwnPageAndOnce(t *testing.T) {
	s, ctx := open(t), t.Context()
	me := s.me(s.hire("li", RoleDuty))
	if _, err := s.OfferPasskey(me, "https://10.1.1.1"); !is[*InvalidError](err) {
		t.Errorf("at an address: %v", err)
	}
	c, err := s.OfferPasskey(me, consoleOrigin)
	s.must(err)
	_, err = s.BindPasskey(ctx, me, c.ID, "key", device{1, 0, consoleOrigin}.answer("create", c.Options))
	s.must(err)
	for _, x := range []struct {
		what string
		with device
		in   bool
	}{
		{"the key, not counting", device{1, 0, consoleOrigin}, true},
		{"another key", device{2, 1, consoleOrigin}, false},
		{"the key, counting", device{1, 7, consoleOrigin}, true},
		{"a copied page", device{1, 8, "https://evil." + consoleHost}, false},
		{"the key, counting on", device{1, 9, consoleOrigin}, true},
		{"a copied key", device{1, 9, consoleOrigin}, false},
	} {
		ticket := s.knock("li").Ticket
		c, err := s.ChallengeTicket(ticket, consoleOrigin)
		s.must(err)
		answer := x.with.answer("get", c.Options)
		if w, err := s.AnswerPasskey(ctx, ticket, c.ID, answer, office); (w.Token != "") != x.in {
			t.Errorf("%s: %+v, %v", x.what, w, err)
		}
		if _, err := s.AnswerPasskey(ctx, s.knock("li").Ticket, c.ID, answer, office); !is[*DeniedError](err) {
			t.Errorf("%s, replayed: %v", x.what, err)
		}
	}
}

func FuzzPasskey(f *testing.F) {
	c, err := passkey.BeginRegistration(passkey.Owner{
		Site:   "天河区",
		Origin: consoleOrigin,
		Handle: []byte("li"),
		Name:   "li",
	})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(device{1, 0, consoleOrigin}.answer("create", c.Options))
	f.Add(device{1, 0, consoleOrigin}.answer("get", c.Options))
	f.Fuzz(func(t *testing.T, answer []byte) {
		_, _, _ = c.FinishRegistration(answer)
		if _, _, err := c.FinishLogin(answer); err == nil {
			t.Error("somebody without a key has signed")
		}
	})
}
