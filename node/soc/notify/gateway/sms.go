package gateway

import (
	"cmp"
	"context"
	"crypto/md5" //nolint:gosec // MAS prescribes it
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"strings"
	"unicode"

	"fengsui/node/infra/httpreply"
)

const (
	// MAS is the value of Gateway.Protocol for China Mobile's cloud MAS, an SMS gateway service. A gateway without a
	// Protocol is a template gateway: its requests are built by filling in the placeholders in Gateway.Body and in the
	// query of its address.
	MAS = "mas"
	// storedExpectMAS is the Gateway.Expect that releases up to 0.7.0 stored for a MAS gateway. It has no effect.
	storedExpectMAS = `"rspcod":"success"`
	// ExpectStatus is the value of Gateway.Expect for a gateway that rejects by its HTTP status. Only a login page or an
	// unmistakable refusal in the response body then counts against it.
	ExpectStatus = httpreply.StatusOnly

	maxSMSRunes = 300
)

// ErrUnchecked means that an SMS gateway responded, but the response could not be checked because Gateway.Expect is
// empty. Gateway.Check rejects new settings without Expect, so this happens only with settings that were stored
// earlier.
var ErrUnchecked = errors.New("sent, but the gateway's answer is not checked: set expect for this channel")

// checkSMS validates the settings of an SMS gateway. query is the query string of its address.
func (g *Gateway) checkSMS(query string) error {
	switch {
	case g.Protocol == MAS && (g.Company == "" || g.User == "" || g.Secret == "" || g.Sign == ""):
		return errors.New("a MAS gateway needs company (ecName), user (apId), secret (secretKey) and sign")
	// A MAS gateway with all of its credentials needs no further checks.
	case g.Protocol == MAS:
	case g.Protocol != "":
		return fmt.Errorf("the protocol is %.20q: want %s, or none for a template", g.Protocol, MAS)
	case !strings.Contains(query+g.Body, "{phone}") || !strings.Contains(query+g.Body, "{text}"):
		return errors.New("the body or the query of an SMS gateway must contain {phone} and {text}")
	case strings.TrimSpace(g.Expect) == "":
		return fmt.Errorf(`an SMS gateway needs expect: text that only a successful answer contains, like "code":0, or %s if it refuses by HTTP status`,
			ExpectStatus)
	}
	return nil
}

// plainNumber removes spaces and dashes from a phone number.
func plainNumber(phone string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || unicode.Is(unicode.Dash, r) {
			return -1
		}
		return r
	}, phone)
}

// domesticNumber is like plainNumber, but also drops the country code of a mainland mobile number, because MAS and the
// chat bots (see robot.go) expect 11 digits.
func domesticNumber(phone string) string {
	number := plainNumber(phone)
	for _, code := range []string{"+86", "0086", "86"} {
		if rest, ok := strings.CutPrefix(number, code); ok && len(rest) == 11 && rest[0] == '1' {
			return rest
		}
	}
	return number
}

func escapeJSON(text string) string {
	quoted, _ := json.Marshal(text) // marshaling a string cannot fail
	return string(quoted[1 : len(quoted)-1])
}

func (g *Gateway) sendSMS(ctx context.Context, msg Message) error {
	if len(msg.To) != 1 || msg.To[0].Phone == "" {
		return fmt.Errorf("%w: the directory has no telephone number", ErrRefused)
	}
	number := plainNumber(msg.To[0].Phone)
	text := fmt.Sprintf("%.*s", maxSMSRunes, msg.Text)
	if g.Protocol == MAS {
		return g.sendMAS(ctx, domesticNumber(number), text)
	}
	// fill replaces the placeholders in a single pass, so that {secret} in the message text is not expanded.
	fill := func(template string, escape func(string) string) string {
		return strings.NewReplacer("{phone}", escape(number), "{text}", escape(text), "{id}", escape(msg.ID),
			"{secret}", escape(g.Secret)).Replace(template)
	}
	// The template's first character selects the encoding: XML, JSON, or else a form.
	body := strings.TrimSpace(g.Body)
	mediaType := "application/x-www-form-urlencoded"
	escape := url.QueryEscape
	if strings.HasPrefix(body, "<") {
		mediaType = "text/xml"
		escape = html.EscapeString
	} else if strings.HasPrefix(body, "{") || strings.HasPrefix(body, "[") {
		mediaType, escape = jsonType, escapeJSON
	}
	header := http.Header{"Content-Type": {mediaType + "; charset=utf-8"}}
	// Without a user, the secret is sent as a bearer token, unless the template already has a placeholder for it.
	if g.User != "" {
		header.Set("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(g.User+":"+g.Secret)))
	} else if g.Secret != "" && !strings.Contains(g.Address+body, "{secret}") {
		header.Set("Authorization", "Bearer "+g.Secret)
	}
	address := g.Address
	if baseURL, query, ok := strings.Cut(address, "?"); ok {
		address = baseURL + "?" + fill(query, url.QueryEscape)
	}
	reply, err := g.call(ctx, address, header, []byte(fill(body, escape)))
	if err != nil {
		return err
	}
	if strings.TrimSpace(g.Expect) == "" {
		// A channel from an earlier release has no expect, so only an unmistakable refusal is recognised.
		return cmp.Or(reply.Check(ExpectStatus), ErrUnchecked)
	}
	return reply.Check(g.Expect)
}

// masRefusals explains the documented values of rspcod. All of them are permanent errors.
var masRefusals = map[string]string{
	"IllegalMac":      "check the secret",
	"InvalidUsrOrPwd": "check company, user and secret",
	"IllegalSignId":   "check sign",
	"NoSignId":        "check sign",
	"InvalidMessage":  "it cannot read the request; check that the address is that for plain messages",
	"TooManyMobiles":  "too many telephone numbers",
}

// sendMAS submits a plain message: JSON in base64, with an MD5 over its fields and the secret. The secret itself is not
// sent.
func (g *Gateway) sendMAS(ctx context.Context, number, text string) error {
	// JSON encoding would replace invalid bytes, so do that first to make the MAC match the text sent.
	text = strings.ToValidUTF8(text, "\uFFFD")
	mac := md5.Sum([]byte(g.Company + g.User + g.Secret + number + text + g.Sign)) //nolint:gosec // MAS prescribes it
	request, err := json.Marshal(map[string]string{
		"ecName":    g.Company,
		"apId":      g.User,
		"mobiles":   number,
		"content":   text,
		"sign":      g.Sign,
		"addSerial": "",
		"mac":       fmt.Sprintf("%x", mac),
	})
	if err != nil {
		return fmt.Errorf("write the request: %w", err)
	}
	reply, err := g.call(ctx, g.Address, http.Header{"Content-Type": {jsonType + "; charset=utf-8"}},
		base64.StdEncoding.AppendEncode(nil, request))
	var response struct {
		Rspcod  string
		Success bool
	}
	switch {
	case err != nil:
		return err
	case json.Unmarshal([]byte(reply.Text()), &response) != nil || response.Rspcod == "":
		return errors.New("the answer is not that of a MAS gateway")
	case masRefusals[response.Rspcod] != "":
		return fmt.Errorf("%w: MAS answers %s: %s", ErrRefused, response.Rspcod, masRefusals[response.Rspcod])
	case response.Rspcod != "success" || !response.Success:
		return errors.New("MAS has not accepted the message, with an undocumented rspcod")
	}
	return nil
}
