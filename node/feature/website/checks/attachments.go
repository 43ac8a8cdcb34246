package checks

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/unpack"
	"fengsui/analyze/personal"
	"fengsui/analyze/webpage"
	"fengsui/internal/lazyregexp"
	"fengsui/node/feature/website/fetch"
	"fengsui/node/infra/textextract"
)

// Limits for attachments.
const (
	attachmentsMax  = 500      // tracked per website
	maxFileBytes    = 16 << 20 // bytes of one file, as transferred
	filesPerPass    = 24       // files fetched in one pass, that is, one call of Checker.Attachments
	maxRecheckBytes = 8 << 20  // bytes fetched in one pass for files that were read before
)

// Reasons why an attachment is not read, besides those of textextract.
var (
	errQueued      = errors.New("it is queued for reading")
	errOtherDomain = errors.New("it is on another domain")
	errFileSize    = errors.New("it is larger than 16 MiB")
	errTooMany     = errors.New("the number of attachments exceeds the limit")
)

// Attachment is a file that a page links to, as it was last read. An attachment "leaks" if it exposes personal data.
type Attachment struct {
	URL  string `json:"url"`
	Page string `json:"page"`
	Name string `json:"name,omitempty"` // not the file's name, but the extension that marks it as a document
	// Unconfirmed means that the link is only a guess: no response has shown yet that it leads to a file.
	Unconfirmed bool      `json:"guess,omitempty"`
	LastAttempt time.Time `json:"tried,omitzero"`
	// hash of the content when it was last read; the same content is not parsed again
	Sum []byte `json:"sum,omitempty"`
	// LeakCounts gives the counts of the personal data, such as ID numbers, in the file. It is "" if nothing leaks.
	LeakCounts string `json:"holds,omitempty"`
	// UnreadReason says why the file was not read completely, and is "" otherwise.
	UnreadReason string `json:"unread,omitempty"`
}

// UnreadFile is an attachment that was not read, or only in part.
type UnreadFile struct {
	URL string `json:"url"`
	Why string `json:"why"`
}

// UnreadAttachments lists the attachments that were not read completely, and so may leak more than was found. If a page
// had more attachments than can be tracked (OverflowPage), that page is listed too.
func (r *PageResources) UnreadAttachments() (list []UnreadFile) {
	if r.OverflowPage != "" {
		list = append(list, UnreadFile{personal.Redact(webpage.Clip(r.OverflowPage)), errTooMany.Error()})
	}
	for _, a := range r.Attachments {
		if a.UnreadReason != "" && !a.Unconfirmed {
			list = append(list, UnreadFile{personal.Redact(webpage.Clip(a.URL)), a.UnreadReason})
		}
	}
	return list
}

// HasQueuedAttachments reports whether an attachment is still queued to be read.
func (r *PageResources) HasQueuedAttachments() bool {
	return slices.ContainsFunc(r.Attachments, func(a Attachment) bool { return a.UnreadReason == errQueued.Error() })
}

var (
	// extensionPattern matches a file extension, which begins with a letter or, for .7z, with a 7.
	extensionPattern = lazyregexp.New(`\.[A-Za-z7][A-Za-z0-9]{1,3}\b`)
	// downloadURLPattern matches words in the URLs of downloads. "fujian" is the pinyin for attachment.
	downloadURLPattern = lazyregexp.New(`(?i)down|attach|annex|accessor|upload|fujian|export|file|blob`)
	// rosterPattern matches words for published lists of people: public notice, name list, register, details.
	rosterPattern = lazyregexp.New(`公示|名单|名册|明细`)
	// downloadTextPattern matches link texts that suggest a file, such as attachment, download, list or form.
	downloadTextPattern = lazyregexp.New(`附件|下载|名单|名册|明细|清单|台账|[一-龥]表$`)
)

// documentExtension returns the extension that marks a link as a document, found in its path, its query or its text.
func documentExtension(r webpage.Ref) string {
	if isPageURL(r.URL) {
		return ""
	}
	query, _ := url.QueryUnescape(r.URL.RawQuery) // a malformed query yields no name
	const maxMatches = 8
	candidates := []string{path.Ext(r.URL.Path)}
	candidates = append(candidates, extensionPattern.FindAllString(query+" "+r.Text, maxMatches)...)
	for _, ending := range candidates {
		if textextract.IsDocumentName(ending) {
			return ending
		}
	}
	return ""
}

func isPageURL(u *url.URL) bool {
	return u.RawQuery == "" &&
		(slices.Contains([]string{".html", ".htm", ".shtml"}, path.Ext(u.Path)) || strings.HasSuffix(u.Path, "/"))
}

// mayBeFile reports whether a link may be a file and is worth a request. Only its content can confirm that.
func mayBeFile(r webpage.Ref) bool {
	if documentExtension(r) != "" {
		return true
	}
	if isPageURL(r.URL) {
		return false
	}
	return downloadURLPattern.MatchString(r.URL.RequestURI()) || downloadTextPattern.MatchString(r.Text)
}

// quotedFile matches the address of a document in a script, which is how several CMSs write their list of attachments.
var quotedFile = lazyregexp.New(
	`(?i)['"]([^'"\s<>|\\+]{1,300}\.(?:docx?|xlsx?|pdf|ofd|wps|et|csv|zip|rar|7z))\\?['"|]`)

// collectRefs returns the references of a page, including files that its scripts name and files passed to a viewer.
func collectRefs(p *webpage.Page) []webpage.Ref {
	const perScript = 50
	refs := slices.Clone(p.Refs)
	for i, r := range refs {
		if file := r.URL.Query().Get("file"); strings.Contains(r.URL.Path, "viewer") && file != "" {
			if to, err := webpage.Resolve(r.URL, file); err == nil {
				// Link to the file instead of its viewer. The text makes documentExtension accept the link as a PDF.
				refs[i] = webpage.Ref{Use: webpage.Link, URL: to, Text: ".pdf"}
			}
		}
	}
	for _, code := range p.Code {
		for _, match := range quotedFile.FindAllStringSubmatch(code, perScript) {
			if to, err := webpage.Resolve(p.URL, match[1]); err == nil && len(refs) < len(p.Refs)+attachmentsMax {
				refs = append(refs, webpage.Ref{Use: webpage.Link, URL: to})
			}
		}
	}
	return refs
}

// discoverAttachments records in resources the attachments of the page p at address, and removes those that the page no
// longer links to. An attachment that leaks data is kept until the server stops serving it.
//
// If p is not the front page but a page linked from it, a few links of unknown type are recorded too, as guesses.
// frontLinks holds the URLs that the front page links to.
func (c Checker) discoverAttachments(
	address string, p *webpage.Page, frontLinks map[string]bool, resources *PageResources,
) {
	const guessesMax = 8
	const maxURLBytes = 1000
	linked := map[string]bool{}
	isLinkedPage := address != c.Client.Website.String()
	guesses := 0
	isRosterPage := isLinkedPage && rosterPattern.MatchString(p.Title)
	for _, r := range collectRefs(p) {
		target := r.URL.String()
		sameOwner := webpage.SameOwner(c.Client.Website, r.URL)
		if target == address || linked[target] {
			continue
		}
		if len(target) >= maxURLBytes || !isSafeToFetch(r.URL) || !strings.HasPrefix(r.URL.Scheme, "http") {
			continue
		}
		// An image counts as an attachment only if it may be a scanned list of people. OCR of every press photograph
		// would cost too much.
		isScannedRoster := r.Use == webpage.Image && sameOwner && (isRosterPage || rosterPattern.MatchString(r.Text))
		isGuess := !isOfferedFile(r, sameOwner) && !isScannedRoster
		// Record a guess only on a linked page, and only for a link to the same host. Skip URLs that are obviously
		// pages, and links that the front page has too.
		if isGuess {
			isSameHostLink := r.Use == webpage.Link && r.URL.Host == p.URL.Host
			worthGuessing := isLinkedPage && isSameHostLink && !isPageURL(r.URL) && !frontLinks[target]
			if !worthGuessing || guesses == guessesMax {
				continue
			}
			guesses++
		}
		linked[target] = true
		// Fill in the details of an attachment that has not been fetched yet. A guess does not overwrite the details
		// that another page has recorded. a is nil if the list of attachments is full.
		a := resources.findOrAddAttachment(target, address)
		neverFetched := a != nil && a.LastAttempt.IsZero()
		if neverFetched && (!isGuess || a.Page == address) {
			a.Name = documentExtension(r)
			a.Unconfirmed = isGuess
			if !sameOwner {
				a.UnreadReason = errOtherDomain.Error()
			}
		}
		if len(linked) > 2*attachmentsMax { // far more than can be tracked; further links are not examined
			break
		}
	}
	resources.removeAttachments(func(a Attachment) bool {
		return a.Page == address && a.URL != address && !linked[a.URL]
	})
}

// isOfferedFile reports whether a link or frame seems to lead to a file. sameOwner is true if the link is under the
// website's registered domain. A link to another domain counts only if it has a document's extension.
func isOfferedFile(r webpage.Ref, sameOwner bool) bool {
	isLink := r.Use == webpage.Link || r.Use == webpage.Frame
	return isLink && mayBeFile(r) && (sameOwner || documentExtension(r) != "")
}

// removeAttachments removes the matching attachments, except those that leak data.
func (r *PageResources) removeAttachments(shouldRemove func(Attachment) bool) {
	r.Attachments = slices.DeleteFunc(r.Attachments, func(a Attachment) bool {
		return a.LeakCounts == "" && shouldRemove(a)
	})
}

// findOrAddAttachment finds or adds an attachment. If the list is full, it first evicts an attachment that leaks
// nothing and is either completely read or unconfirmed. If no attachment can be evicted, it returns nil.
func (r *PageResources) findOrAddAttachment(address, page string) *Attachment {
	if i := slices.IndexFunc(r.Attachments, func(a Attachment) bool { return a.URL == address }); i >= 0 {
		return &r.Attachments[i]
	}
	if len(r.Attachments) >= attachmentsMax {
		i := slices.IndexFunc(r.Attachments, func(a Attachment) bool {
			return a.LeakCounts == "" && (a.UnreadReason == "" || a.Unconfirmed)
		})
		if i < 0 {
			r.OverflowPage = page
			return nil
		}
		r.Attachments = slices.Delete(r.Attachments, i, i+1)
	}
	r.Attachments = append(r.Attachments, Attachment{URL: address, Page: page, UnreadReason: errQueued.Error()})
	return &r.Attachments[len(r.Attachments)-1]
}

// Attachments reads the attachments that Checker.CheckLinks has found, new ones first. It returns a sign (an indication
// of a problem) for each attachment that is known to leak personal data.
func (c Checker) Attachments(ctx context.Context, resources *PageResources) (signs []webpage.Sign) {
	var queue []*Attachment
	for i := range resources.Attachments {
		a := &resources.Attachments[i]
		onOtherDomain := a.UnreadReason == errOtherDomain.Error()
		failedGuess := a.Unconfirmed && !a.LastAttempt.IsZero()
		if !onOtherDomain && !failedGuess {
			queue = append(queue, a)
		}
	}
	priority := func(a *Attachment) int64 { // lower values are fetched first
		if a.LeakCounts != "" {
			// A file that leaks gets a day's head start, so that its finding closes soon after it is fixed.
			return a.LastAttempt.Add(-24 * time.Hour).UnixMilli()
		}
		if a.Unconfirmed {
			return 0 // the Unix epoch: later than the zero time of unread files, earlier than any real attempt
		}
		// Other files are ordered by their last attempt, so those that were never fetched come first.
		return a.LastAttempt.UnixMilli()
	}
	slices.SortStableFunc(queue, func(a, b *Attachment) int { return cmp.Compare(priority(a), priority(b)) })
	recheckedBytes := 0
	for _, a := range queue[:min(len(queue), filesPerPass)] {
		u, err := url.Parse(a.URL)
		// A file that leaks is fetched even when the budget is used up.
		overBudget := recheckedBytes > maxRecheckBytes && a.LeakCounts == ""
		if err != nil || ctx.Err() != nil || overBudget {
			continue
		}
		answer := c.getFile(ctx, u)
		if !a.LastAttempt.IsZero() {
			recheckedBytes += len(answer.Body)
		}
		c.readAttachment(ctx, a, answer)
	}
	for _, a := range resources.Attachments {
		if u, err := url.Parse(a.URL); err == nil && a.LeakCounts != "" {
			signs = append(signs, leakSign(u, a.LeakCounts))
		}
	}
	return signs
}

func (c Checker) getFile(ctx context.Context, u *url.URL) *fetch.Answer {
	c.Client.BodyMax = maxFileBytes
	// Download handlers refuse requests whose referrer is not the website itself.
	return c.Client.Get(ctx, u, http.Header{"Referer": {c.Client.Website.String()}})
}

// readAttachment updates a from the response, unless ctx ends meanwhile. Earlier findings are kept while the file
// cannot be fetched.
func (c Checker) readAttachment(ctx context.Context, a *Attachment, answer *fetch.Answer) {
	updated, sum := *a, sha256.Sum256(answer.Body)
	var err error
	// A guess is confirmed as a file only by a successful response that is not a page.
	successStatus := answer.Status/100 == 2
	updated.Unconfirmed = a.Unconfirmed && (!successStatus || isPage(answer))
	isGone := answer.Status == http.StatusNotFound || answer.Status == http.StatusGone
	switch {
	// There is no file at this URL, so nothing leaks and nothing is left unread.
	case updated.Unconfirmed || isGone:
		updated.Sum = nil
		updated.LeakCounts = ""
		updated.UnreadReason = ""
	// The server answered with an error status.
	case !successStatus && answer.Err == nil:
		updated.Sum = nil
		updated.LeakCounts = ""
		err = fmt.Errorf("the server answers with status %d", answer.Status)
		// A temporary failure does not show that the leak is fixed.
		if answer.Status/100 == 5 || answer.Status == http.StatusTooManyRequests {
			updated.LeakCounts = a.LeakCounts
		}
	// The request itself failed, so the earlier findings stay.
	case !successStatus:
		updated.Sum = nil
		err = fetchError(answer.Err)
	case answer.Err == nil && bytes.Equal(a.Sum, sum[:]):
		// The file is unchanged, so the earlier result stands.
	default:
		// The file is new or has changed, or only a part of it arrived.
		updated.LeakCounts, err = c.readFile(ctx, a.Name, answer)
		updated.Sum = sum[:]
		updated.UnreadReason = ""
		// The read was incomplete: keep earlier findings, and read the file again next time. ErrNoTool means that the
		// external program that reads this format could not be run.
		if answer.Err != nil || errors.Is(err, textextract.ErrNoTool) {
			updated.Sum = nil
			updated.LeakCounts = cmp.Or(updated.LeakCounts, a.LeakCounts)
		}
	}
	if err != nil {
		updated.UnreadReason = personal.Redact(webpage.Clip(err.Error()))
	}
	updated.LastAttempt = time.Now()
	if ctx.Err() == nil {
		*a = updated
	}
}

func fetchError(err error) error {
	if errors.Is(err, fetch.ErrTooLarge) {
		return errFileSize
	}
	return fmt.Errorf("its download fails: %w", err)
}

var errPageInstead = errors.New("the server answers with a page, such as a login, instead of the file")

// readFile counts the personal data, such as ID and phone numbers, in the received part of a file. leakCounts is "" if
// the file has none, or only a few phone numbers.
func (c Checker) readFile(ctx context.Context, extension string, answer *fetch.Answer) (leakCounts string, err error) {
	if unpack.Detect(answer.Body) == unpack.Media {
		return "", nil
	}
	// Only a limited number of attachments are parsed at the same time, so wait for a free slot.
	if !c.Parsers.acquireReader(ctx) {
		return "", ctx.Err()
	}
	defer c.Parsers.releaseReader()
	var numbers personal.Counter
	// The fixed name makes Extract treat every download as a document, so that it reports content that it cannot parse.
	err = textextract.Extract(ctx, &numbers, "attachment.doc", bytes.NewReader(answer.Body), textextract.Limits{
		Unpacked: 128 << 20,
		Time:     2 * time.Minute,
	})
	if tally := numbers.Tally(); tally.Serious() {
		leakCounts = tally.String()
	}
	switch {
	case answer.Err != nil:
		err = fetchError(answer.Err)
	// The link named a document, but the server sent an HTML page that leaks nothing.
	case err == nil && leakCounts == "" && extension != "" && isPage(answer) &&
		strings.Contains(answer.Header.Get("Content-Type"), "html"):
		err = errPageInstead
	}
	return leakCounts, err
}

// isPage reports whether a browser would display the response rather than save it.
func isPage(a *fetch.Answer) bool {
	if strings.HasPrefix(strings.ToLower(a.Header.Get("Content-Disposition")), "attachment") {
		return false
	}
	declaredHTML := strings.HasPrefix(a.Header.Get("Content-Type"), "text/html")
	return unpack.Detect(a.Body) == unpack.Page || (declaredHTML && unpack.Detect(a.Body) == unpack.Text)
}
