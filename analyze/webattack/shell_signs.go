package webattack

import (
	"math/bits"
	"path"
	"slices"
	"strings"

	"fengsui/capture/flow"
	"fengsui/capture/proto/http"
	"fengsui/internal/strutil"
)

// A sign is an observation that speaks for or against a web shell. No sign is enough alone: encrypted APIs show several
// of them too.
type sign uint8

const (
	signScript sign = iota
	signStaticFile
	signUploadDirectory
	signBrowserName
	signBrowserHeaders
	signRequestMislabelled
	signResponseMislabelled
	signSessionCookie
	signMalformedCookie
	signHeaderCarrier
	signInImage
	signTaggedOutput
	signCommandOutput
	signLoader
	signLargeRequests
	signFixedKey
	signLongSession

	// The following signs speak against a web shell.
	signEmbedded     // the opaque (encrypted or encoded) data is only a part of a larger document
	signNamedProgram // the user agent names a particular program, and neither a browser nor an HTTP package
	signTypesFit     // the content types are those of a JSON or XML call, or of a particular protocol
	signPage         // a web page has made the request
	signPageHeader   // a header says so, but the server was not seen to deliver the page
	signPublicServer // the server is on the Internet
	signOutbound     // a local client calls a server on the Internet by name
	signSecondClient // a second client uses the same path
	signManyClients  // many clients use the same path

	signCount // the number of signs
)

// signWeights gives each sign its weight. Alerts list the signs that have a text.
var signWeights = [signCount]struct {
	weight int
	text   text
}{
	signScript:          {2, text{ZH: "请求的是脚本文件", EN: "the path is a script"}},
	signStaticFile:      {2, text{ZH: "向静态文件的地址提交数据", EN: "data is posted to the path of a static file"}},
	signUploadDirectory: {3, text{ZH: "脚本位于上传或静态资源目录", EN: "it lies in a directory for uploads or static files"}},
	signBrowserName:     {1, text{ZH: "客户端自称浏览器，却不是从网页发起请求", EN: "the client claims to be a browser, but comes from no page"}},
	signBrowserHeaders:  {2, text{ZH: "客户端仿冒浏览器的请求头", EN: "it imitates a browser's headers"}},
	signRequestMislabelled: {
		1, text{ZH: "请求体与声明的类型不符", EN: "the request's body does not fit its declared type"},
	},
	signResponseMislabelled: {
		1, text{ZH: "响应体与声明的类型不符", EN: "the response's body does not fit its declared type"},
	},
	signSessionCookie:   {1, text{ZH: "使用脚本引擎的会话", EN: "it uses a session of the script engine"}},
	signMalformedCookie: {1, text{ZH: "Cookie 的写法与浏览器不同", EN: "its cookie is not written as browsers write it"}},
	signHeaderCarrier:   {2, text{ZH: "密文放在请求头或 Cookie 中", EN: "the data travels in a header or cookie"}},
	signInImage:         {3, text{ZH: "数据藏在图片之后", EN: "the data hides behind an image"}},
	signTaggedOutput:    {3, text{ZH: "响应带有起止标记", EN: "the output is delimited by tags"}},
	signCommandOutput:   {4, reasonCommandOutput},
	signLoader:          {3, text{ZH: "先上传大段载荷，再发送简短指令", EN: "a large payload came first, then short commands"}},
	signLargeRequests:   {1, text{ZH: "每个请求都大到足以携带代码", EN: "every request is large enough to carry code"}},
	signFixedKey:        {1, text{ZH: "不同报文的开头相同", EN: "different messages begin alike"}},
	signLongSession:     {1, text{ZH: "交互持续多次", EN: "the session goes on"}},

	signEmbedded:     {weight: -1},
	signNamedProgram: {weight: -3},
	signTypesFit:     {weight: -3},
	signPage:         {weight: -4},
	signPublicServer: {weight: -2},
	signOutbound:     {weight: -2},
	signSecondClient: {weight: -1},
	signManyClients:  {weight: -4},
}

// signSet is a bit set of signs.
type signSet uint32

func (s *signSet) addIf(observed bool, member sign) {
	if observed {
		*s |= 1 << member
	}
}

func (s signSet) has(member sign) bool { return s&(1<<member) != 0 }

// telltaleSigns are the signs that even badly written legitimate applications do not show. A session without any of
// them scores 0.
const telltaleSigns signSet = 1<<signStaticFile | 1<<signUploadDirectory | 1<<signBrowserHeaders |
	1<<signMalformedCookie | 1<<signInImage | 1<<signTaggedOutput | 1<<signCommandOutput | 1<<signLoader

// claimedSigns rest on headers that any client can add.
const claimedSigns signSet = 1<<signNamedProgram | 1<<signTypesFit | 1<<signPage

// contradictsClaims reports whether the path and the content show a web shell, whatever the client claims to be.
func (s signSet) contradictsClaims() bool {
	const contentSigns signSet = 1<<signStaticFile | 1<<signUploadDirectory | 1<<signInImage | 1<<signTaggedOutput | 1<<signLoader
	sendsCodeToUpload := s.has(signUploadDirectory) && s.has(signLargeRequests) && s.has(signResponseMislabelled)
	return s.has(signCommandOutput) || sendsCodeToUpload || bits.OnesCount32(uint32(s&contentSigns)) > 1
}

// resolvePageHeader believes a header such as Origin, which any client can add, unless the session shows a web shell's
// own protocol. The header cannot simply be ignored, because pages may withhold their referrer.
func (s signSet) resolvePageHeader() signSet {
	const protocolSigns signSet = 1<<signStaticFile | 1<<signMalformedCookie | 1<<signTaggedOutput | 1<<signLoader
	const pagelessSigns signSet = 1<<signSessionCookie | 1<<signBrowserName | 1<<signBrowserHeaders
	sendsCode := s.has(signLargeRequests) && s.has(signFixedKey)
	printsResult := s.has(signResponseMislabelled) && (sendsCode || s.has(signUploadDirectory))
	isHeaderTrusted := s.has(signPageHeader) && s&protocolSigns == 0 && !printsResult
	if !s.has(signPage) && !isHeaderTrusted {
		return s
	}
	return s&^pagelessSigns | 1<<signPage
}

func (s signSet) score() (sum int) {
	if s&telltaleSigns == 0 {
		return 0
	}
	// If the output is delimited by a web shell's tags, a fitting content type is only a disguise and does not count.
	if s.has(signTaggedOutput) {
		s &^= 1 << signTypesFit
	}
	if s.contradictsClaims() {
		s &^= claimedSigns
	}
	for member := range signCount {
		if s.has(member) {
			sum += signWeights[member].weight
		}
	}
	return sum
}

// describe lists the signs that speak for a web shell.
func (s signSet) describe() text {
	var zh, en []string
	for member := range signCount {
		if t := signWeights[member].text; s.has(member) && t.EN != "" {
			zh = append(zh, t.ZH)
			en = append(en, t.EN)
		}
	}
	return text{ZH: strings.Join(zh, "；"), EN: strings.Join(en, "; ")}
}

const formType = "application/x-www-form-urlencoded"

var (
	scriptSuffixes = strings.Fields(".php .php3 .php4 .php5 .php7 .pht .phtml .phar .jsp .jspx .jspf .asp .aspx .ashx " +
		".asmx .asa .cer .cdx .soap .cshtml .cfm")
	staticSuffixes    = strings.Fields(".ico .png .jpg .jpeg .gif .bmp .svg .css .js .txt .woff .ttf")
	uploadDirectories = strings.Fields("/upload /upfile /attach /userfiles/ /files/ /images/ /img/ /static/ /css/ /js/ /tmp/ /temp/")
	sessionCookies    = []string{"PHPSESSID=", "JSESSIONID=", "ASP.NET_SessionId=", "ASPSESSIONID"}
	cookieAttributes  = []string{"; path=", "; Path=", ";path=", ";Path=", "HttpOnly"}
	browserEngines    = []string{"Gecko", "WebKit", "MSIE ", "Trident/", "Presto/"}
	// browserLikePrograms are frameworks and apps whose user agents contain that of a browser.
	browserLikePrograms = []string{"MS Web Services", "MS .NET Remoting", "MicroMessenger", "Electron/", "DingTalk", "; wv)"}
	// libraryAgents are the defaults of HTTP libraries, which say nothing about the program that uses them.
	libraryAgents = []string{"Java/", "python-", "Python-", "Go-http-client", "curl/", "Apache-HttpClient", "okhttp/", "node", "antSword"}
	// genericTypes are the content types that name no particular protocol.
	genericTypes = []string{
		formType, "application/octet-stream", "application/json", "application/xml", "multipart/form-data", "text/", "image/",
	}
)

func headerValue(m *http.Message, name string) string { return unsafeString(m.Get(name)) }

// requestPath returns the normalised path of a request, without the query and path parameters.
func requestPath(r *http.Request) string {
	p, _, _ := strings.Cut(unsafeString(r.URI), "?")
	p, _, _ = strings.Cut(p, ";")
	return p
}

func hasSuffixIn(p string, suffixes []string) bool {
	ext := path.Ext(p)
	return ext != "" && slices.ContainsFunc(suffixes, func(suffix string) bool {
		return len(suffix) == len(ext) && strings.EqualFold(suffix, ext)
	})
}

// isScriptPath reports whether a path names a script, also with further segments as in /a.php/b.
func isScriptPath(p string) bool {
	return hasSuffixIn(p, scriptSuffixes) || strings.Contains(p, ".php/") || strings.Contains(p, ".asmx/")
}

// namesProtocol reports whether a content type is that of a particular protocol, such as gRPC, OCSP, IPP or git.
func namesProtocol(contentType string) bool {
	return contentType != "" && !slices.ContainsFunc(genericTypes, func(t string) bool { return strutil.HasPrefixFold(contentType, t) })
}

// pathSigns returns the signs in the path of a request.
func pathSigns(r *http.Request) (signs signSet) {
	p := requestPath(r)
	isScript := isScriptPath(p)
	signs.addIf(isScript, signScript)
	signs.addIf(string(r.Method) == "POST" && hasSuffixIn(p, staticSuffixes), signStaticFile)
	signs.addIf(isScript && strutil.ContainsAny(path.Dir(p), uploadDirectories...), signUploadDirectory)
	return signs
}

// clientSigns returns the signs in the headers of a request.
func clientSigns(r *http.Request) (signs signSet) {
	agent := headerValue(&r.Message, "user-agent")
	claimsBrowser := strutil.ContainsAny(agent, browserEngines...) || strings.HasPrefix(agent, "Opera/") ||
		agent == "Mozilla/5.0"
	claimsBrowser = claimsBrowser && !strutil.ContainsAny(agent, browserLikePrograms...)
	signs.addIf(!claimsBrowser && agent != "" && !strutil.HasAnyPrefix(agent, libraryAgents...), signNamedProgram)
	cookie := unsafeString(r.Cookie)
	signs.addIf(strings.HasSuffix(cookie, ";") || strutil.ContainsAny(cookie, cookieAttributes...), signMalformedCookie)
	signs.addIf(r.Get("origin") != nil || r.Get("sec-fetch-site") != nil || r.Get("x-requested-with") != nil, signPageHeader)
	signs.addIf(strutil.ContainsAny(cookie, sessionCookies...), signSessionCookie)
	signs.addIf(claimsBrowser, signBrowserName)
	// Desktop programs borrow a browser's name, but do not copy its other headers. A real browser sends a request
	// that no page has made only as a GET, which has no body.
	hasBrowserHeaders := strings.Contains(headerValue(&r.Message, "accept"), "text/html") ||
		strings.Contains(headerValue(&r.Message, "accept-language"), "q=")
	signs.addIf(claimsBrowser && hasBrowserHeaders && r.Body.Total > 0, signBrowserHeaders)
	return signs
}

// contentSigns returns the signs in the bodies of an exchange. request and response describe how each body carries its
// opaque (encrypted or encoded) data.
func contentSigns(t *http.Transaction, request, response opaqueForm) (signs signSet) {
	requestType := headerValue(&t.Request.Message, "content-type")
	responseType := headerValue(&t.Response.Message, "content-type")
	requestBody := unsafeString(t.Request.Body.Data)

	_, isForm := cutFieldName(requestBody)
	posesAsForm := strutil.HasPrefixFold(requestType, formType) && !isForm
	posesAsPage := strutil.HasPrefixFold(requestType, "text/html")
	signs.addIf(requestBody != "" && (posesAsForm || posesAsPage), signRequestMislabelled)
	// A script that only prints its result leaves the server's default type. If the opaque data is only embedded in a
	// page, that type is correct.
	hasDefaultType := responseType == "" || strutil.HasPrefixFold(responseType, "text/html")
	signs.addIf(hasDefaultType && response != opaqueEmbedded, signResponseMislabelled)

	isJSONCall := strings.Contains(requestType, "json") && strings.Contains(responseType, "json")
	isXMLCall := strings.Contains(requestType, "xml") && strings.Contains(responseType, "xml")
	signs.addIf(isJSONCall || isXMLCall || namesProtocol(requestType) || namesProtocol(responseType), signTypesFit)
	signs.addIf(request == opaqueInImage || response == opaqueInImage, signInImage)
	signs.addIf(request == opaqueEmbedded || response == opaqueEmbedded, signEmbedded)
	return signs
}

// addressSigns returns the signs in the addresses of a flow. A server on the Internet lowers the score, because desktop
// programs exchange opaque data with such servers all day. viaProxy is set if the flow's server is a forward proxy. The
// real server is then assumed to be on the Internet.
func addressSigns(f *flow.Flow, r *http.Request, viaProxy bool) (signs signSet) {
	isPublic := viaProxy || !isLocalAddress(f.Server.Addr())
	signs.addIf(isPublic, signPublicServer)
	isNamedHost := strings.Trim(unsafeString(r.Host), "0123456789.") != ""
	signs.addIf(isPublic && isNamedHost && (viaProxy || isLocalAddress(f.Client.Addr())), signOutbound)
	return signs
}
