package wef

import (
	"crypto/sha1"
	"crypto/x509"
	"fmt"
	"html"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/encoding/unicode"
)

const (
	envelopeBytes = 512_000 // maximum envelope size announced to hosts
	soapType      = "application/soap+xml;charset=UTF-16"
	locales       = `<w:Locale xml:lang="en-US" s:mustUnderstand="false"/>` +
		`<p:DataLocale xml:lang="en-US" s:mustUnderstand="false"/>`
	anonymous  = "http://schemas.xmlsoap.org/ws/2004/08/addressing/role/anonymous"
	namespaces = `xmlns:s="http://www.w3.org/2003/05/soap-envelope" xmlns:a="http://schemas.xmlsoap.org/ws/2004/08/addressing" ` +
		`xmlns:e="http://schemas.xmlsoap.org/ws/2004/08/eventing" xmlns:n="http://schemas.xmlsoap.org/ws/2004/09/enumeration" ` +
		`xmlns:w="http://schemas.dmtf.org/wbem/wsman/1/wsman.xsd" xmlns:p="http://schemas.microsoft.com/wbem/wsman/1/wsman.xsd"`
)

// element returns an XML element. opening is its name with any attributes; content must already be XML.
func element(opening string, content ...string) string {
	name, _, _ := strings.Cut(opening, " ")
	return "<" + opening + ">" + strings.Join(content, "") + "</" + name + ">"
}

func encodeUTF16(text string) []byte {
	// Encoding to UTF-16 cannot fail.
	encoded, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes([]byte(text))
	return encoded
}

func newMessageID() string { return "uuid:" + strings.ToUpper(uuid.NewString()) }

func message(body string, headers ...string) string {
	return element(`s:Envelope xml:lang="en-US" `+namespaces,
		element("s:Header", element("a:MessageID", newMessageID()), element("a:To", anonymous),
			strings.Join(headers, "")),
		element("s:Body", body))
}

// reply returns the SOAP message that answers a request. It does not repeat the request's OperationID, which would
// announce that responses are cached for retransmission (MS-WSMV 3.1.4.1.39).
func reply(to envelope, action, body string) string {
	return message(body, element("a:Action", action), element("a:RelatesTo", html.EscapeString(to.Message)))
}

// authenticationPolicy tells a host to deliver events with a certificate from issuer, or with Kerberos if that is nil.
func authenticationPolicy(issuer *x509.Certificate) string {
	const (
		profiles = "http://schemas.dmtf.org/wbem/wsman/1/wsman/secprofile/"
		policy   = `c:Policy xmlns:c="http://schemas.xmlsoap.org/ws/2002/12/policy" ` +
			`xmlns:auth="http://schemas.microsoft.com/wbem/wsman/1/authentication"`
	)
	method := element(`auth:Authentication Profile="` + profiles + `http/spnego-kerberos"`)
	if issuer != nil {
		method = element(`auth:Authentication Profile="`+profiles+`https/mutual"`,
			element("auth:ClientCertificate", element(`auth:Thumbprint Role="issuer"`, Thumbprint(issuer))))
	}
	return element(policy, element("c:ExactlyOne", element("c:All", method)))
}

// Thumbprint returns the SHA-1 digest by which Windows identifies a certificate.
func Thumbprint(c *x509.Certificate) string { return fmt.Sprintf("%X", sha1.Sum(c.Raw)) }

// enumerateResponse returns the body that answers a Windows host's request for its event forwarding subscriptions.
// There is only one, which selects all events of channels. address is where the host reached this collector, and issuer
// is the CA of the host's certificate, or nil with Kerberos. bookmark, if not empty, is XML that tells the host where
// to resume sending.
func enumerateResponse(address string, issuer *x509.Certificate, channels []string, bookmark string) string {
	var selects []string
	for _, c := range channels {
		selects = append(selects, element(`Select Path="`+html.EscapeString(c)+`"`, "*"))
	}
	// The version is a hash of the address and the channels, because a host resubscribes when the version changes.
	version := strings.ToUpper(uuid.NewSHA1(uuid.NameSpaceURL, fmt.Append(nil, address, channels)).String())
	scheme := "https://"
	if issuer == nil {
		scheme = "http://"
	}
	target := element("a:Address", html.EscapeString(scheme+address+"/wsman/subscriptions/"+version+"/1")) +
		element("a:ReferenceProperties", element("e:Identifier", version))
	if bookmark != "" {
		bookmark = element("w:Bookmark", bookmark)
	}
	subscribe := message(
		element("e:Subscribe",
			element("e:EndTo", target),
			element(`e:Delivery Mode="`+actionEvents+`"`,
				element("w:Heartbeats", "PT300.000S"), element("e:NotifyTo", target, authenticationPolicy(issuer)),
				element(`w:ConnectionRetry Total="5"`, "PT60.0S"), element("w:MaxTime", "PT10.000S"),
				element(`w:MaxEnvelopeSize Policy="Notify"`, fmt.Sprint(envelopeBytes)),
				locales, element("w:ContentEncoding", "UTF-16")),
			element(`w:Filter Dialect="http://schemas.microsoft.com/win/2004/08/events/eventquery"`,
				element("QueryList", element(`Query Id="0"`, selects...))),
			bookmark, element("w:SendBookmarks")),
		element(`a:Action s:mustUnderstand="true"`, "http://schemas.xmlsoap.org/ws/2004/08/eventing/Subscribe"),
		element(`w:ResourceURI s:mustUnderstand="true"`, "http://schemas.microsoft.com/wbem/wsman/1/windows/EventLog"),
		element("a:ReplyTo", element(`a:Address s:mustUnderstand="true"`, anonymous)),
		element(`w:MaxEnvelopeSize s:mustUnderstand="true"`, fmt.Sprint(envelopeBytes)),
		locales,
		element(`p:OperationID s:mustUnderstand="false"`, newMessageID()),
		element(`p:SequenceId s:mustUnderstand="false"`, "1"),
		element(`w:OptionSet xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"`,
			element(`w:Option Name="SubscriptionName"`, "Fengsui"), element(`w:Option Name="ContentFormat"`, "Raw"),
			element(`w:Option Name="CDATA" xsi:nil="true"`),
			element(`w:Option Name="IgnoreChannelError" xsi:nil="true"`)))
	return element("n:EnumerateResponse", element("n:EnumerationContext"),
		element("w:Items", element(`m:Subscription xmlns:m="http://schemas.microsoft.com/wbem/wsman/1/subscription"`,
			element("m:Version", "uuid:"+version), subscribe)),
		element("w:EndOfSequence"))
}
