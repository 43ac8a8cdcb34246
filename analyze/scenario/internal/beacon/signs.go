package beacon

import (
	"bytes"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/dnswatch"
	"fengsui/capture/event"
)

// sign is a set of oddities in a call's handshake or request that suggest a command-and-control channel. A call is one
// contact of a host with a server: a connection, or one request in it.
type sign uint16

const (
	signNoServerName sign = 1 << iota
	signSelfSigned
	signFreshCertificate
	signOddSubject
	signWrongName
	signFalseBrowser
	signEmptyAnswer
	signOpaqueCookie
	signOpaqueBody
	signChangingPaths
	signUnanswered

	// certificateSigns need to appear in only one call to count, because a resumed session shows no certificate.
	certificateSigns = signSelfSigned | signFreshCertificate | signOddSubject | signWrongName
)

// signWeights gives the points that each sign adds to the suspicion score, for a server inside the site and for one
// outside. Posing as a browser and sending an encoded body weigh more inside. Monitoring programs, which call inside
// servers, have no reason to do either, while many consumer programs do both when they call outside servers.
var signWeights = []struct {
	sign            sign
	inside, outside int
	Text
}{
	{signNoServerName, 1, 1, Text{"握手中没有服务器名称", "the handshake names no server"}},
	{signSelfSigned, 1, 1, Text{"证书为自签名", "the certificate is self-signed"}},
	{signFreshCertificate, 2, 2, Text{"证书签发不足三天", "the certificate is less than three days old"}},
	{signOddSubject, 2, 2, Text{"证书主题为空或像是随机生成的", "the certificate's subject is empty or random"}},
	{signWrongName, 1, 2, Text{"证书与所访问的名称不符", "the certificate is for another name"}},
	{signFalseBrowser, 2, 1, Text{"请求自称来自浏览器，却没有来源页面", "the requests claim a browser, but come from no page"}},
	{signEmptyAnswer, 1, 1, Text{"应答没有内容", "the answers are empty"}},
	{signOpaqueCookie, 1, 1, Text{"唯一的 Cookie 是一段编码数据", "the only cookie is encoded data"}},
	{signOpaqueBody, 2, 1, Text{"请求体是编码或加密的数据", "the requests carry encoded or encrypted data"}},
	{signChangingPaths, 1, 1, Text{"路径不断变化，应答大小却不变", "the paths change, but the answer's size does not"}},
	{signUnanswered, 1, 1, Text{"对端不接受连接，主机仍不断重试", "the server does not accept the connections"}},
}

// readRequest records the signs of an HTTP transaction in c, and returns the requested host name.
func (c *Call) readRequest(e *event.Event) string {
	name := readName(e, event.URLDomain)
	// A proxy or gateway answers with these codes if the server is down.
	status := readNumber(e, event.HTTPResponseStatusCode)
	c.isFruitless = status >= 502 && status <= 504
	if string(e.FindRaw(event.HTTPRequestMethod)) == "CONNECT" {
		// CONNECT reveals only the tunnel's target. A domain reached through a proxy counts as an outside server.
		c.isOutside = c.isOutside || IsDomain(name)
		return name
	}
	// A request for a whole URL goes through a proxy.
	if bytes.HasPrefix(e.FindRaw(event.URLOriginal), []byte("http://")) {
		c.isOutside = c.isOutside || IsDomain(name)
	}
	c.readSizes(e, event.HTTPRequestBodyBytes, event.HTTPResponseBodyBytes)
	if c.isRecognised { // the application's protocol explains its encrypted bodies and changing paths
		return name
	}
	c.pathHash = hashBytes(hashSeed, e.FindRaw(event.URLPath))
	// A real browser usually sends a referrer. A forwarded request is exempt too, because a reverse proxy passes on the
	// user agents of real browsers.
	isFromPage := e.Find(event.HTTPRequestReferrer) != nil || e.Find(event.NetworkForwardedIP) != nil
	if !isFromPage && claimsBrowser(e.FindRaw(event.UserAgentOriginal)) {
		c.signs |= signFalseBrowser
	}
	// An empty 200 response is odd, because 204 and 304 are the proper ways to say that there is nothing new.
	isHead := string(e.FindRaw(event.HTTPRequestMethod)) == "HEAD"
	if status == 200 && c.received == 0 && !isHead {
		c.signs |= signEmptyAnswer
	}
	// HTTPRequestOpaque lists the parts of the request that carry data without any readable structure.
	opaque := e.Text(event.HTTPRequestOpaque)
	if strings.Contains(opaque, "cookie") {
		c.signs |= signOpaqueCookie
	}
	if strings.Contains(opaque, "body") {
		c.signs |= signOpaqueBody
	}
	return name
}

// claimsBrowser reports whether a user agent names a browser's engine. "Mozilla" alone does not, because monitoring
// programs begin with it too.
func claimsBrowser(agent []byte) bool {
	return bytes.Contains(agent, []byte("Gecko")) || bytes.Contains(agent, []byte("MSIE "))
}

const freshCertificateAge = 72 * time.Hour

// readHandshake records the signs of a TLS, TLCP or QUIC handshake in c, and returns the requested server name.
func (c *Call) readHandshake(e *event.Event, at time.Time, model *dnswatch.Model) string {
	name := readName(e, event.TLSClientServerName)
	if name == "" {
		c.signs |= signNoServerName
	}
	notBefore := readTime(e, event.TLSServerNotBefore)
	if notBefore.IsZero() { // no certificate was visible
		return name
	}
	subject := e.Text(event.TLSServerSubject)
	if IsDomain(name) && !certifiesName(subject, e.Text(event.TLSServerX509AlternativeNames), name) {
		c.signs |= signWrongName
	}
	if subject != string(e.FindRaw(event.TLSServerIssuer)) {
		// The remaining signs apply only to self-signed certificates. Authorities renew certificates all the time, and
		// may leave the subject empty.
		c.isVouched = IsDomain(strings.TrimPrefix(strings.ToLower(readAttribute(subject, "CN=")), "*."))
		return name
	}
	c.signs |= signSelfSigned
	if at.Sub(notBefore).Abs() < freshCertificateAge {
		c.signs |= signFreshCertificate
	}
	if isOddSubject(subject, model) {
		c.signs |= signOddSubject
	}
	return name
}

// readAttribute returns the value of an attribute, such as "CN=", in a distinguished name.
func readAttribute(subject, prefix string) string {
	for attribute := range strings.SplitSeq(subject, ", ") {
		if value, ok := strings.CutPrefix(attribute, prefix); ok {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

// maxListedNames is the number of alternative names after which an event's list is cut off.
const maxListedNames = 100

// certifiesName reports whether a certificate is for a name, or for another name in the same domain. It also
// returns true if the list of names may have been cut off, because the name could be among the missing ones.
func certifiesName(subject, alternativeNames, name string) bool {
	domain := dnswatch.Split(name).Domain()
	names := strings.Split(strings.ToLower(alternativeNames+","+readAttribute(subject, "CN=")), ",")
	return len(names) > maxListedNames || slices.ContainsFunc(names, func(certified string) bool {
		return certified == domain || strings.HasSuffix(certified, "."+domain)
	})
}

// isOddSubject reports whether a subject names nobody, or has a name of random letters.
func isOddSubject(subject string, model *dnswatch.Model) bool {
	commonName := readAttribute(subject, "CN=")
	organization := readAttribute(subject, "O=")
	if commonName == "" && organization == "" {
		return true
	}
	return isRandomWord(commonName, model) || isRandomWord(organization, model)
}

// isRandomWord reports whether a word looks randomly generated. Only words that consist entirely of letters qualify,
// because ordinary devices put serial numbers into their names.
func isRandomWord(word string, model *dnswatch.Model) bool {
	const minLetters, maxLetters = 8, 40
	lower := strings.ToLower(word)
	if len(word) < minLetters || len(word) > maxLetters || strings.Trim(lower, "abcdefghijklmnopqrstuvwxyz") != "" {
		return false
	}
	caseChanges := 0
	for i := 1; i < len(word); i++ {
		if (word[i] == lower[i]) != (word[i-1] == lower[i-1]) {
			caseChanges++
		}
	}
	const minCaseChanges = 6 // three capitalized words run together have only five
	if caseChanges >= minCaseChanges && caseChanges*2 >= len(word) {
		return true
	}
	// Score the word as a domain name with the model that detects generated domains; NameAbove is its threshold. The
	// model is cautious, and accepts pinyin abbreviations, which look random too.
	return model.ScoreName(dnswatch.Name{Label: lower, Suffix: "com"}) > model.NameAbove
}
