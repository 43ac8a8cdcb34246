package webattack

import (
	"fmt"
	"path"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/relay"
	"fengsui/analyze/webattack/syntax"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto/http"
	"fengsui/internal/strutil"
)

// messageStartBytes is how many leading bytes of a message are hashed, to detect messages that begin alike.
const messageStartBytes = 10

// inspectForShell looks for the use of a web shell in a request whose response is complete. app names the protocol.
// Seeing the same exchange again has no effect.
//
// Web shells hide their commands in opaque data, which is data that looks encrypted or encoded. Each such exchange is
// described by signs, the features that suggest a web shell. The tracker collects the exchanges of each endpoint (a
// server, host name and path), and decides when an alert is due.
func (in *inspector) inspectForShell(p *packet.Packet, f *flow.Flow, t *http.Transaction, app string) {
	tracker := in.detector.shells
	status := t.Response.Status
	isRedirect := status/100 == 3
	// Remember the pages that exist, so that referrerSigns can recognize a made-up referrer.
	if string(t.Request.Method) == "GET" && (status == 200 || status == 304) && isPageResponse(&t.Response) {
		tracker.addPage(tracker.pathKey(f.Server, requestPath(&t.Request)), p.Time)
	}
	// Web shells may pretend to be missing or broken, so most other statuses count.
	if status < 200 || isRedirect || status == 401 || status == 407 {
		return
	}
	x, isOpaque := in.readOpaqueExchange(t)
	if !isOpaque {
		return
	}
	// via holds the evidence of proxies between client and server, such as X-Forwarded-For addresses.
	via := relay.ViaOf(f, t)
	x.at = p.Time
	x.endpoint = tracker.pathKey(f.Server, requestPath(&t.Request)) + tracker.hash(unsafeString(t.Request.Host))
	x.client = f.Client.Addr()
	// Behind a reverse proxy, all clients have the proxy's address.
	if n := len(via.ForwardedFor); n > 0 && isLocalAddress(x.client) {
		x.client = via.ForwardedFor[n-1]
	}
	x.signs |= pathSigns(&t.Request)
	x.signs |= clientSigns(&t.Request)
	x.signs |= tracker.referrerSigns(f, &t.Request)
	x.signs |= addressSigns(f, &t.Request, via.ServerIsProxy)
	report := tracker.record(&x)
	if report.certainty == noShell {
		return
	}
	a := report.newAlert(p.Time, requestLine(unsafeString(t.Request.Method), unsafeString(t.Request.RawURI)))
	a.Proto = "TCP"
	a.AppProto = app
	a.Src = f.Client
	a.Dst = f.Server
	a.Via = via
	a.FlowID = f.ID
	a.TxID = t.TxID
	a.HasTx = true
	a.PacketNumber = p.Number
	a.Status = status
	in.emit(a)
}

// isPageResponse reports whether a response delivers a page, or may confirm a cached one.
func isPageResponse(r *http.Response) bool {
	return r.Status == 304 || strings.HasPrefix(trimBOMAndSpace(unsafeString(r.Body.Data)), "<")
}

// readOpaqueExchange describes the content of an exchange. It returns false unless the request is opaque and the
// response is opaque, empty or a shell's output.
func (in *inspector) readOpaqueExchange(t *http.Transaction) (x opaqueExchange, isOpaque bool) {
	tracker := in.detector.shells
	responseBody := trimBOMAndSpace(unsafeString(t.Response.Body.Data))
	hasBody := len(t.Request.Body.Data) >= minOpaqueBytes
	// A request without a body may carry a command in its headers, but only a script's encoded response suggests that.
	if !hasBody && (!beginsEncoded(responseBody) || !isScriptPath(requestPath(&t.Request))) {
		return x, false
	}
	requestType := headerValue(&t.Request.Message, "content-type")
	responseType := headerValue(&t.Response.Message, "content-type")
	// Skip a particular protocol, such as gRPC or OCSP, whose messages are opaque by design.
	if namesProtocol(requestType) && namesProtocol(responseType) {
		return x, false
	}
	var request opaqueData
	if hasBody {
		request = in.opaque.findInRequest(unsafeString(t.Request.Body.Data), requestType)
		x.request = tracker.hash(unsafeString(t.Request.Body.Data))
	} else {
		request, x.request = in.findOpaqueHeaders(&t.Request)
		x.signs.addIf(true, signHeaderCarrier)
	}
	if request.form == notOpaque {
		return x, false
	}
	x.requestBytes = t.Request.Body.Total
	x.requestStart = tracker.hash(firstBytes(request.data, messageStartBytes))
	if responseBody == "" {
		x.emptyResponse = true
		return x, t.Response.Status == 200
	}

	response := findOpaque(responseBody, responseType)
	// Tagged output is enclosed in hexadecimal markers.
	x.signs.addIf(response.tagged || isTaggedText(responseBody), signTaggedOutput)
	if response.form == notOpaque {
		// A readable response counts only if it is tagged, or if findProofs finds the typical output of a command.
		x.signs.addIf(findProofs(firstBytes(responseBody, maxOutputOffset), syntax.Command) != 0, signCommandOutput)
		if !x.signs.has(signTaggedOutput) && !x.signs.has(signCommandOutput) {
			return x, false
		}
		response.data = responseBody
	}
	x.response = tracker.hash(response.data)
	x.responseStart = tracker.hash(firstBytes(response.data, messageStartBytes))
	x.signs |= contentSigns(t, request.form, response.form)
	return x, true
}

func firstBytes(s string, n int) string { return s[:min(len(s), n)] }

// beginsEncoded reports whether the start of a response looks like encoded output. It is a quick test that rules out
// ordinary pages.
func beginsEncoded(body string) bool {
	const sniffBytes = 48
	start := firstBytes(body, sniffBytes)
	if strings.HasPrefix(start, "<") {
		// Markup counts only if its first element has a hexadecimal name, as in <5d41402a>.
		return isInTagElement(start)
	}
	// The only punctuation allowed is that of Base64.
	return syntax.MarksOf(start)&^(syntax.Plus|syntax.Slash|syntax.Equals) == 0 && looksEncoded(start)
}

// findOpaqueHeaders returns the longest opaque value in the headers and cookies of a request, and a hash of all such
// values. Credentials, session cookies, cache validators (If-*) and the user agent are left out.
func (in *inspector) findOpaqueHeaders(r *http.Request) (longest opaqueData, hash uint64) {
	for _, h := range r.Headers {
		name := unsafeString(h.Name)
		if strutil.HasPrefixFold(name, "if-") || strutil.HasPrefixFold(name, "authorization") || strutil.HasPrefixFold(name, "user-agent") {
			continue
		}
		for value := range strings.SplitSeq(unsafeString(h.Value), ";") {
			run, isEncoded := longestEncodedRun(firstBytes(value, opaqueSampleBytes))
			if !isEncoded || strutil.ContainsAny(value, sessionCookies...) {
				continue
			}
			hash += in.detector.shells.hash(run)
			if len(run) > len(longest.data) {
				longest = opaqueData{form: opaqueEncoded, data: run}
			}
		}
	}
	return longest, hash
}

// referrerSigns returns signPageHeader if a request's referrer may be one of the website's pages, and also signPage if it is.
func (t *shellTracker) referrerSigns(f *flow.Flow, r *http.Request) (signs signSet) {
	const knownPage signSet = 1<<signPage | 1<<signPageHeader
	_, referrer, _ := strings.Cut(headerValue(&r.Message, "referer"), "://")
	referrer, _, _ = strings.Cut(referrer, "?")
	slash := strings.IndexByte(referrer, '/')
	if slash < 0 || !strutil.HasPrefixFold(referrer, unsafeString(r.Host)) {
		return 0
	}
	page, target := referrer[slash:], requestPath(r)
	// A form may post to its own page. Web shell clients also name the script itself, but send a single value.
	if page == target {
		body := unsafeString(r.Body.Data)
		if looksLikeForm(body) && strings.Contains(body, "&") {
			return knownPage
		}
		return 0
	}
	if t.hasPage(t.pathKey(f.Server, page)) {
		return knownPage
	}
	// Web shell clients make up a referrer by changing the script's name. Such a page counts only if it exists.
	pageDirectory, pageName := path.Split(page)
	targetDirectory, _ := path.Split(target)
	suffix := path.Ext(target)
	isSibling := pageDirectory == targetDirectory && pageName != ""
	mayBeMadeUp := isSibling && (suffix == "" || strings.EqualFold(path.Ext(page), suffix))
	signs.addIf(!mayBeMadeUp, signPageHeader)
	return signs
}

// newAlert builds the alert for a web shell. The caller adds where it was seen.
func (r *shellReport) newAlert(at time.Time, request string) *alert.Alert {
	// shellTraffic holds the rule ID, title and default level of this detection. "foothold" below is the attack stage.
	level, outcome := shellTraffic.level, alert.OutcomeAttempt
	if r.certainty == certainShell {
		level, outcome = alert.Critical, alert.OutcomeSucceeded
	}
	signs := r.signs.describe()
	a := shellTraffic.newAlert(at, level, "foothold")
	a.Outcome = outcome
	a.Metadata["why"] = []string{
		fmt.Sprintf("%s: encrypted or encoded requests that were answered: %d", request, r.exchanges),
		"Signs: " + signs.EN,
	}
	a.Metadata["why_zh"] = []string{
		fmt.Sprintf("%s：%d 个加密或编码的请求得到应答", request, r.exchanges),
		"依据：" + signs.ZH,
	}
	return a
}
