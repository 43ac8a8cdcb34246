package provider

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"fengsui/federation/task"
	"fengsui/node/feature/cloud/throttle"
)

const (
	callPause   = 100 * time.Millisecond
	lookupPause = 500 * time.Millisecond // the pause for LookupEvents; Alibaba's ActionTrail allows two calls a second
	triesMax    = 6
	retryMin    = time.Second
	retryMax    = 30 * time.Second
)

// pacer makes a Cloud's calls one after another, with pauses.
type pacer struct {
	sleep func(context.Context, time.Duration) bool

	mu           sync.Mutex
	lastResponse time.Time // pauses count from here, because evenly sent requests may still arrive together
}

// cloudError is a response that lacks the requested data.
type cloudError struct {
	action, code, text string
	status             int
	retryAfter         time.Duration
}

func (e *cloudError) Error() string {
	return fmt.Sprintf("ask for %s: status %d: %s", e.action, e.status, strings.TrimSpace(e.code+" "+e.text))
}

// do makes a call, and retries while the cloud throttles. A response without the top-level field requiredField is an
// error. sign builds a new request for each attempt, because Alibaba accepts a nonce only once.
func (c *client) do(
	ctx context.Context, action, requiredField string, sign func() (*http.Request, error),
) (value, error) {
	c.pace.mu.Lock()
	defer c.pace.mu.Unlock()
	pause := callPause
	retry := task.Backoff{First: retryMin, Max: retryMax, Jitter: true}
	if action == "LookupEvents" {
		pause = lookupPause
	}
	var throttled error
	for range triesMax {
		if !c.pace.sleep(ctx, time.Until(c.pace.lastResponse.Add(pause))) {
			return value{}, cmp.Or(throttled, fmt.Errorf("ask for %s: %w", action, ctx.Err()))
		}
		r, err := sign()
		if err != nil {
			return value{}, err
		}
		answer, err := c.send(r, action, requiredField)
		c.pace.lastResponse = time.Now()
		failed, ok := errors.AsType[*cloudError](err)
		if !ok || !throttle.Temporary(failed.status, failed.code) {
			return answer, err
		}
		throttled = err
		pause = max(retry.Next(), failed.retryAfter)
	}
	return value{}, fmt.Errorf("%w (tried %d times)", throttled, triesMax)
}

// send makes one request. A response without requiredField is an error, because treating it as an empty list would make
// a tenant's instances vanish.
func (c *client) send(r *http.Request, action, requiredField string) (answer value, err error) {
	response, err := c.http.Do(r)
	if err != nil {
		return answer, fmt.Errorf("ask %s for %s: %w", r.URL.Host, action, cmp.Or(errors.Unwrap(err), err))
	}
	defer func() { _ = response.Body.Close() }()
	// without a valid value, the usual pause applies
	seconds, _ := strconv.ParseUint(response.Header.Get("Retry-After"), 10, 16)
	failed := &cloudError{
		action:     action,
		status:     response.StatusCode,
		retryAfter: min(time.Duration(seconds)*time.Second, retryMax),
	}
	in := json.NewDecoder(io.LimitReader(response.Body, responseBytesMax))
	in.UseNumber()
	if err := in.Decode(&answer.v); err != nil {
		failed.text = fmt.Sprintf("no JSON of at most %d MiB: %v", responseBytesMax>>20, err)
		return value{}, failed
	}
	// Tencent wraps every response in this field.
	if inner := answer.at("Response"); inner.v != nil {
		answer = inner
	}
	if _, has := answer.members()[requiredField]; response.StatusCode == http.StatusOK && has {
		return answer, nil
	}
	// Each cloud has its own names for the error's fields. answer.text returns the first of them that is set.
	failed.code, failed.text = answer.text("Code", "Error.Code", "error_code", "error.code"),
		answer.text("Message", "Error.Message", "error_msg", "error.message")
	if failed.code+failed.text == "" {
		failed.text = "the answer has no " + requiredField
	}
	return value{}, failed
}
