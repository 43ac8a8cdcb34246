package browser

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	intercept "github.com/chromedp/cdproto/fetch"
	"github.com/chromedp/cdproto/inspector"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"fengsui/analyze/webpage"
	"fengsui/federation/task"
	"fengsui/node/feature/website/fetch"
)

// Limits of a page load.
const (
	pageLoadTimeout    = 2 * time.Minute
	loadingMax         = 25 * time.Second // after this, the page is captured as it is
	idleThreshold      = time.Second      // a page that makes no request for this long has finished loading
	requestsMax        = 300
	bytesMax           = 48 << 20
	screenshotBytesMax = 512 << 10
	concurrentRequests = 6
)

// These are values of Step.Type. The other values are the browser's own resource types, such as "image" and "xhr".
const (
	Navigation = "navigation"
	Socket     = "websocket"
)

//go:embed appearance.js
var appearanceScript string

// Step is a request that a page made. The steps of a page load form its trace.
type Step struct {
	Type      string `json:"type"`
	URL       string `json:"url"`
	Status    int    `json:"status,omitempty"`
	Bytes     int    `json:"bytes,omitempty"`
	Error     string `json:"error,omitempty"`
	FromFrame bool   `json:"framed,omitempty" doc:"made by a frame within the page"`
	// RefusedNonPublic means that the request was refused because its address is not public.
	RefusedNonPublic bool `json:"inward,omitempty" doc:"refused, for it went to an inner address"`
	// Executable means that the response is a program.
	Executable bool `json:"program,omitempty" doc:"what came is executable"`
}

// PageLoad is the behaviour and the final content of a page.
type PageLoad struct {
	HTML       string // for webpage.ParseRendered
	Screenshot []byte // JPEG of the first screen
	Trace      []Step
	Code       []string // the scripts that it loaded
	Dialogs    []string // the messages of its dialogs
}

// Open loads client.Website in a headless browser. program is the browser's executable, as returned by Find. On error,
// the trace covers the requests up to the error.
func Open(ctx context.Context, program string, client fetch.Client) (PageLoad, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timeout := time.AfterFunc(pageLoadTimeout, func() { cancel(errors.New("it timed out")) })
	defer timeout.Stop()
	browserProcess, err := start(ctx, program)
	if err != nil {
		return PageLoad{}, err
	}
	defer browserProcess.stop()
	browserCtx, releaseBrowser := chromedp.NewAllocatorContext(ctx, browserProcess)
	defer releaseBrowser()
	tabCtx, closeTab := chromedp.NewContext(browserCtx, chromedp.WithRuntimeDisabled())
	defer closeTab()

	t := &tab{
		client:  client,
		events:  make(chan any, requestsMax),
		onCrash: func() { cancel(errors.New("it took too much memory or processor time")) },
	}
	if err := chromedp.Listen(tabCtx, t.onEvent); err != nil {
		browserProcess.stop()
		return PageLoad{}, fmt.Errorf("the browser did not start: %w: %s", err, browserProcess.stderr)
	}
	t.mainFrame = cdp.FrameID(chromedp.FromContext(tabCtx).Target.TargetID)
	var handlers task.Group
	for range concurrentRequests {
		handlers.Go(func() { t.handleEvents(tabCtx) })
	}
	if err = t.load(tabCtx); err == nil {
		err = t.capture(tabCtx)
	}
	if err != nil {
		err = fmt.Errorf("the browser could not finish the page: %w", cmp.Or(context.Cause(ctx), err))
	}
	cancel(nil)
	handlers.Wait()
	return t.result, err
}

// tab is the browser tab that loads the page. The browser's requests are intercepted and performed by client.
type tab struct {
	client    fetch.Client
	mainFrame cdp.FrameID
	events    chan any
	onCrash   func()

	eventsReceived, eventsHandled, bytesFetched atomic.Int64
	loading                                     atomic.Bool

	mu     sync.Mutex
	result PageLoad
}

// onEvent queues the events that need handling. It runs in chromedp's reader goroutine, and must not block. It
// therefore queues at most requestsMax events, which is the capacity of the channel. Further requests stay unanswered.
func (t *tab) onEvent(event any) {
	switch event.(type) {
	case *page.EventLoadEventFired:
		t.loading.Store(false)
	case *inspector.EventTargetCrashed:
		t.onCrash()
	case *intercept.EventRequestPaused, *page.EventJavascriptDialogOpening, *page.EventWindowOpen,
		*network.EventWebSocketCreated:
		if t.eventsReceived.Load() < requestsMax {
			t.eventsReceived.Add(1)
			t.events <- event
		}
	}
}

// handleEvents handles the tab's events. It ignores errors from its replies, because the browser rejects replies to
// requests that the page no longer waits for.
func (t *tab) handleEvents(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case event := <-t.events:
			switch e := event.(type) {
			case *intercept.EventRequestPaused:
				if answer := t.fetch(ctx, e); answer != nil {
					_, _ = chromedp.Call(ctx, intercept.FulfillRequest, *answer)
				} else { // "aborted" keeps the page, whereas any other reason shows the browser's error page
					_, _ = chromedp.Call(ctx, intercept.FailRequest, intercept.FailRequestParams{
						RequestID:   e.RequestID,
						ErrorReason: network.ErrorReasonAborted,
					})
				}
			case *page.EventJavascriptDialogOpening:
				t.mu.Lock()
				t.result.Dialogs = append(t.result.Dialogs, webpage.Clip(e.Message))
				t.mu.Unlock()
				_, _ = chromedp.Call(ctx, page.HandleJavaScriptDialog, page.HandleJavaScriptDialogParams{Accept: true})
			case *page.EventWindowOpen:
				t.recordStep(Step{Type: Navigation, URL: e.URL}, nil)
			case *network.EventWebSocketCreated:
				t.recordStep(Step{Type: Socket, URL: e.URL}, nil)
			}
			t.eventsHandled.Add(1)
		}
	}
}

func (t *tab) recordStep(s Step, body []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s.URL = webpage.Clip(s.URL)
	s.Error = webpage.Clip(s.Error)
	t.result.Trace = append(t.result.Trace, s)
	// Keep the code of scripts and WebAssembly modules for analysis.
	isScript := s.Type == "script" || (s.Type == "other" && strings.Contains(s.URL, ".js"))
	isWebAssembly := bytes.HasPrefix(body, []byte("\x00asm"))
	if isScript || isWebAssembly {
		t.result.Code = append(t.result.Code, string(body))
	}
}

// fetch performs an intercepted request, and returns the reply for the browser. It returns nil if the request is to be
// aborted instead. That applies to audio and video, to requests after bytesMax is used up, to failed requests, and to
// programs.
func (t *tab) fetch(ctx context.Context, e *intercept.EventRequestPaused) *intercept.FulfillRequestParams {
	if e.Request == nil || e.ResourceType == network.ResourceTypeMedia || t.bytesFetched.Load() > bytesMax {
		return nil
	}
	requestURL, err := webpage.Resolve(t.client.Website, e.Request.URL)
	if err != nil {
		return nil
	}
	r := fetch.Request{Method: e.Request.Method, URL: requestURL, Header: http.Header{}}
	for name, value := range e.Request.Headers {
		// Present the headless browser to the website as an ordinary Chrome.
		r.Header.Set(name, strings.ReplaceAll(fmt.Sprint(value), "HeadlessChrome", "Google Chrome"))
	}
	for _, part := range e.Request.PostDataEntries {
		if part != nil {
			r.Body = append(r.Body, part.Bytes...)
		}
	}
	response := t.client.Do(ctx, r)
	t.bytesFetched.Add(int64(len(response.Body)))
	step := Step{
		Type:             strings.ToLower(string(e.ResourceType)),
		URL:              requestURL.String(),
		Status:           response.Status,
		Bytes:            len(response.Body),
		RefusedNonPublic: errors.Is(response.Err, fetch.ErrNotPublic),
		Executable:       IsProgram(response),
	}
	step.FromFrame = e.FrameID != t.mainFrame
	if e.ResourceType == network.ResourceTypeDocument && !step.FromFrame {
		step.Type = Navigation
	}
	if response.Err != nil {
		step.Error = response.Err.Error()
	}
	t.recordStep(step, response.Body)
	if response.Err != nil || step.Executable {
		return nil
	}
	reply := &intercept.FulfillRequestParams{
		RequestID:      e.RequestID,
		ResponseCode:   int64(response.Status),
		ResponsePhrase: "-",
		Body:           response.Body,
	}
	if len(response.Body) == 0 {
		reply.Body = []byte{'\n'} // without a body, the browser would fetch the URL itself
	}
	for name, values := range response.Header {
		for _, value := range values {
			reply.ResponseHeaders = append(reply.ResponseHeaders, &intercept.HeaderEntry{
				Name:  name,
				Value: strings.ToValidUTF8(value, ""),
			})
		}
	}
	return reply
}

// IsProgram reports whether a response is an executable, by its first bytes or its download file name.
func IsProgram(a *fetch.Answer) bool {
	_, disposition, _ := mime.ParseMediaType(a.Header.Get("Content-Disposition")) // without the header there is no name
	// A Windows executable begins with "MZ". Requiring a zero byte excludes text that begins with those letters.
	isPE := bytes.HasPrefix(a.Body, []byte("MZ")) && bytes.IndexByte(a.Body, 0) > 0
	return isPE || bytes.HasPrefix(a.Body, []byte("\x7fELF")) || webpage.IsProgram(disposition["filename"])
}

// load returns when the page has become idle, or after loadingMax.
func (t *tab) load(ctx context.Context) error {
	if _, err := chromedp.Call(ctx, intercept.Enable, intercept.EnableParams{}); err != nil {
		return err
	}
	screen := emulation.SetDeviceMetricsOverrideParams{Width: 1280, Height: 800, DeviceScaleFactor: 0.75}
	if _, err := chromedp.Call(ctx, emulation.SetDeviceMetricsOverride, screen); err != nil {
		return err
	}
	t.loading.Store(true)
	navigated, err := chromedp.Call(ctx, page.Navigate, page.NavigateParams{URL: t.client.Website.String()})
	if err != nil {
		return err
	}
	if navigated.ErrorText != "" {
		return errors.New(webpage.Clip(navigated.ErrorText))
	}
	loadingDeadline := time.After(loadingMax)
	for {
		handled := t.eventsHandled.Load()
		loading := t.loading.Load()
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-loadingDeadline:
			return nil
		case <-time.After(idleThreshold):
			// The page is idle if, before the wait, it had loaded and all its events were handled, and no event has
			// arrived since.
			if !loading && t.eventsReceived.Load() == handled {
				return nil
			}
		}
	}
}

// capture takes a screenshot, and then obtains the rendered HTML by running appearanceScript. The script runs in an
// isolated world, out of reach of the page's own scripts.
func (t *tab) capture(ctx context.Context) error {
	shot, err := chromedp.Call(ctx, page.CaptureScreenshot, page.CaptureScreenshotParams{
		Format:  page.CaptureScreenshotFormatJpeg,
		Quality: new(int64(60)),
	})
	if err != nil {
		return err
	}
	if len(shot.Data) <= screenshotBytesMax {
		t.result.Screenshot = shot.Data
	}
	world, err := chromedp.Call(ctx, page.CreateIsolatedWorld, page.CreateIsolatedWorldParams{FrameID: t.mainFrame})
	if err != nil {
		return err
	}
	// appearanceScript is a JavaScript function. It marks hidden elements with the attribute that its first argument
	// names, and returns the HTML, cut to the length in its second argument.
	call := fmt.Sprintf("(%s)(%q, %d)", appearanceScript, webpage.Attribute, fetch.BodyMax)
	t.result.HTML, err = chromedp.Run(ctx, chromedp.Evaluate[string](call, func(p *runtime.EvaluateParams) {
		p.ContextID = world.ExecutionContextID
	}))
	return err
}
