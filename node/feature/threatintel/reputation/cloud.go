package reputation

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/threat"
	"fengsui/node/feature/threatintel/client"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/redact"
)

const (
	queryTimeout     = 20 * time.Second
	maxResponseBytes = 8 << 20
	valuesMax        = 20 // values kept per topic of a Fact
)

// errIncomplete marks an answer whose facts are valid, although the service has omitted some or is still analysing.
var errIncomplete = errors.New("incomplete")

// Answer is the result from one service. State is "unknown" if the service has no data about the value. Why explains
// the states "partial", "refused" and "offline".
type Answer struct {
	Source string `json:"source"`
	State  string `json:"state" enum:"answered,partial,unknown,refused,offline"`
	Why    string `json:"why,omitempty"`
	Facts  []Fact `json:"facts,omitempty"`
}

// Fact holds a service's values for one topic, which is a kind of information such as detections or popularity.
type Fact struct {
	Topic  string   `json:"topic" enum:"type,detections,popularity,created,updated,expires,osint,samples,pivots,addresses,registration,registrant,organisation,email,phone,fax,country,provider,domains,certificate"` //nolint:lll // a tag cannot be wrapped
	Values []string `json:"values"`
}

// DefaultURL returns a service's default base URL, or "" if the service is unknown.
func DefaultURL(service string) string { return adapters[service].baseURL }

// Ask queries one service about an observable. service selects the adapter, and source is the name under which the
// answer is reported.
func Ask(ctx context.Context, source, service string, endpoint client.Endpoint, observable threat.Observable) Answer {
	adapter := adapters[service]
	// The adapter lists the API calls to make for each kind of observable. All file hashes share the calls for "file".
	calls := adapter.calls[observable.Kind]
	if slices.Contains([]string{"md5", "sha1", "sha256"}, observable.Kind) {
		calls = adapter.calls["file"]
	}
	if calls == nil {
		return Answer{
			Source: source,
			State:  "refused",
			Why:    "it is not asked about values of the kind " + observable.Kind,
		}
	}
	secrets := endpoint.ListSecrets()
	// The API key goes either into a header or into a query parameter.
	endpoint.Header = adapter.header
	keyParam := ""
	if adapter.parameter != "" {
		keyParam = "&" + adapter.parameter + "=" + url.QueryEscape(endpoint.Secret)
		endpoint.Secret = "" // otherwise the client would also send it in a header
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	conn := endpoint.Open(maxResponseBytes)
	defer conn.Close()
	answer := Answer{Source: source, State: "answered"}
	facts := map[string][]string{}
	for i, apiCall := range calls {
		// In a call's path, {} stands for the value that is looked up.
		path := strings.Replace(apiCall.path, "{}", url.QueryEscape(observable.Value), 1)
		body, _, err := conn.Get(ctx, strings.TrimSuffix(endpoint.URL, "/")+path+keyParam, "application/json")
		if err == nil {
			err = redact.Error(adapter.parseResponse(apiCall, body, facts), secrets...)
		}
		if err == nil {
			continue
		}
		switch {
		case i > 0 || errors.Is(err, errIncomplete): // many licences cover only the first call, so later ones may fail
			answer.State = "partial"
			answer.Why = cmp.Or(answer.Why, err.Error())
		case errors.Is(err, client.ErrOffline):
			return Answer{Source: source, State: "offline", Why: err.Error()}
		case errors.Is(err, client.ErrNotFound):
			return Answer{Source: source, State: "unknown"}
		default:
			return Answer{Source: source, State: "refused", Why: err.Error()}
		}
	}
	for _, topic := range topics {
		if facts[topic] != nil {
			answer.Facts = append(answer.Facts, Fact{topic, facts[topic]})
		}
	}
	if answer.Facts == nil && answer.Why == "" {
		answer.State = "unknown"
	}
	return answer
}

// parseResponse parses body, the response to apiCall, and adds the values in it to facts, by topic.
func (a adapter) parseResponse(apiCall call, body []byte, facts map[string][]string) error {
	var tree any
	if err := json.Unmarshal(body, &tree); err != nil {
		return errors.New("the answer is not JSON")
	}
	status := strings.Join(valuesAtPath(tree, a.statusPath), "")
	message := fmt.Sprintf("the service says %s: %s", status, strings.Join(valuesAtPath(tree, a.messagePath), ""))
	object, _ := tree.(map[string]any)
	hasStatusOrData := status != "" || object["data"] != nil
	if object == nil || !hasStatusOrData {
		return errors.New("the response is not in this service's format")
	}
	if strings.HasPrefix(status, "-") { // a negative status is a refusal
		return errors.New(message)
	}
	// Each topic has a space-separated list of JSON paths, which are relative to the path apiCall.root.
	for topic, paths := range apiCall.topicPaths {
		for path := range strings.FieldsSeq(paths) {
			for _, text := range valuesAtPath(tree, apiCall.root+"."+path) {
				// A member whose name ends in _date holds a Unix time. Show it as a date.
				if seconds, err := strconv.ParseInt(text, 10, 64); err == nil && strings.HasSuffix(path, "_date") {
					text = beijing.Format(time.Unix(seconds, 0), time.DateOnly)
				}
				// Skip empty and duplicate values, and -1, which means that the domain has no rank.
				if text != "" && text != "-1" && len(facts[topic]) < valuesMax && !slices.Contains(facts[topic], text) {
					facts[topic] = append(facts[topic], text)
				}
			}
		}
	}
	// A negative status was rejected above. Any other nonzero status means an incomplete answer, unless it is the
	// service's code for "no data".
	if status != "" && status != "0" && !slices.Contains(a.noData, status) {
		return fmt.Errorf("%w: %s", errIncomplete, message)
	}
	return nil
}

// valuesAtPath returns the strings and numbers at a path in a decoded JSON value. The path is a list of member names
// separated by dots, in which "*" selects all members or elements. Long strings are truncated.
func valuesAtPath(tree any, path string) (found []string) {
	step, rest, _ := strings.Cut(path, ".")
	var members []any
	switch t := tree.(type) {
	case string:
		if step != "" && step != "*" && rest == "" {
			return labelledValues(t, step)
		}
		found = []string{threat.Truncate(t)}
	case float64:
		found = []string{strconv.FormatFloat(t, 'f', -1, 64)}
	case []any:
		if step == "*" {
			members = t
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(t)) {
			if step == "*" || step == name {
				members = append(members, t[name])
			}
		}
	}
	// Return a string or number only if the whole path has been consumed. Otherwise discard it and descend into the
	// selected members.
	if path == "" {
		return found
	}
	found = nil
	for _, member := range members {
		found = append(found, valuesAtPath(member, rest)...)
	}
	return found
}

// labelledValues returns the values of the lines "label: value" in text. labels lists the wanted ones, separated by
// "|". Their case and punctuation do not matter.
func labelledValues(text, labels string) (found []string) {
	for line := range strings.Lines(text) {
		label, value, ok := strings.Cut(line, ":")
		if ok && document.NameMatches(label, labels) {
			found = append(found, threat.Truncate(strings.TrimSpace(value)))
		}
	}
	return found
}
