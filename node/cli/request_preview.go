package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"fengsui/internal/lazyregexp"
	"fengsui/node/api"
	"fengsui/node/auth/approval"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/site/policy/policymod"
)

// commandLines gives the command line of each operation that can need approval. {NAME} stands for a member of the body,
// and {N} for the part of the path with that index.
var commandLines = map[string]string{
	"act-on-received-notice": "warning handle {1}",
	"add-lesson":             "lesson add",
	"add-user":               "user add {name}",
	"admit":                  "visitor admit {site}",
	"alert-evidence":         "triage evidence {2}",
	"announce-addresses":     "node announce",
	"approve-site":           "site approve {1}",
	"block-campaign":         "compromised block {2}",
	"change-input":           "input change {2}",
	"change-rule-overrides":  "override add|remove",
	"change-source":          "capture change {2}",
	"change-user":            "user change|disable",
	"confirm-clock":          "clock confirm",
	"decide-intel-candidate": "intel adopt|reject",
	"decide-lesson":          "lesson adopt|reject",
	"distrust-update-key":    "updates trust",
	"end-admission":          "visitor end {1}",
	"evidence":               "alert packets|file",
	"export-events":          "query",
	"extend-orders":          "enforce extend {target}",
	"give-linkage-order":     "response {act} {target}",
	"give-order":             "response {action} {target}",
	"hold-policy":            "policy hold {1} {2}",
	"import-chart":           "topology import",
	"import-persons":         "directory import persons",
	"import-roster":          "duty roster",
	"import-site-table":      "site invite --table",
	"import-update-package":  "updates import",
	"intel-decide":           "intel add|remove|dismiss|tag",
	"intel-import":           "intel import",
	"invite":                 "site invite {site} --approve",
	"invite-platform":        "platform invite {site}",
	"isolate-host":           "host isolate {1}",
	"issue-policy":           "policy issue {kind} {name}",
	"issue-sigma-rule":       "policy issue sigma",
	"keep-evidence":          "capture evidence",
	"label-sites":            "policy label",
	"lift-linkage-order":     "response lift {2}",
	"lift-orders":            "enforce lift {target}",
	"link-user":              "user add --link",
	"open-evidence-key":      "compromised decrypt",
	"pull-update-source":     "updates pull {2}",
	"push-host-update":       "host push {2}",
	"put-rule":               "policy issue ruleset",
	"release-host":           "host release {1}",
	"release-policy":         "policy release {1} {2}",
	"remove-channel":         "channel remove {2}",
	"remove-cloud-tenant":    "cloud remove {2}",
	"remove-decoy":           "honeypot remove {1}",
	"remove-group":           "group remove {1}",
	"remove-input":           "input remove {2}",
	"remove-intel-source":    "intel source {2}",
	"remove-lesson":          "lesson remove {1}",
	"remove-linkage-device":  "response remove {2}",
	"remove-node":            "node remove {1}",
	"remove-person":          "directory remove persons {2}",
	"remove-relay":           "relay remove {1}",
	"remove-role":            "role remove {1}",
	"remove-source":          "capture remove {2}",
	"remove-update-source":   "updates remove {2}",
	"remove-user":            "user remove",
	"remove-website":         "website remove {1}",
	"renew-root":             "site renew-root",
	"reset-user":             "user reset",
	"resume-policy":          "policy resume {1} {2}",
	"revoke-host":            "host revoke {1}",
	"revoke-platform":        "platform revoke {1}",
	"revoke-site":            "site revoke {1}",
	"rollback-policy":        "policy rollback {1} {2}",
	"save-channel":           "channel set {id} {kind}",
	"save-cloud-tenant":      "cloud set {id}",
	"save-person":            "directory set persons",
	"save-websites":          "website add",
	"set-blocking-method":    "enforce method {method} {device}",
	"set-decoy":              "honeypot set {id}",
	"set-device-level":       "device set",
	"set-group":              "group set {name}",
	"set-home-networks":      "capture home",
	"set-host-baseline":      "host baseline",
	"set-intel-sharing":      "intel sharing",
	"set-intel-source":       "intel source {name}",
	"set-linkage-device":     "response set {id}",
	"set-login-rules":        "user rules",
	"set-notify-rules":       "notify rules",
	"set-parent-addresses":   "uplink address",
	"set-relay":              "relay set",
	"declare-scanner":        "relay set {address} --kind scanner --subtree",
	"set-remote-access":      "uplink allow {access}",
	"set-backup-schedule":    "node backup --hours {hours}",
	"set-retention":          "store retention {1} {days}",
	"set-role":               "role set {role}",
	"set-roster":             "duty roster",
	"set-update-source":      "updates enable|disable {2}",
	"set-upward":             "uplink limit",
	"share-intel":            "intel share|unshare",
	"steer":                  "topology {verb} {site} {to}",
	"switch-builtin":         "builtin on|off",
	"trace-evidence":         "business trace",
	"triage":                 "triage act {verb}",
	"triage-order":           "triage act {verb}",
	"trust-update-key":       "updates trust",
	"undo-import-persons":    "directory undo persons",
	"undo-intel-source":      "intel source {2}",
	"undo-triage":            "triage undo",
	"undo-verdict":           "compromised act false {2} --undo",
	"unmask-events":          "query",
	"upgrade":                "upgrade",
	"withdraw-scanner":       "relay remove",
	"withdraw-policy":        "policy withdraw {1} {2}",
}

var commandLinePlaceholder = lazyregexp.New(`\{\w+\}`)

// commandLineOf returns the command that makes a request's call. It has arguments only if the request includes the call.
func commandLineOf(r api.Request) string {
	template, known := commandLines[r.Operation]
	if !known {
		return r.Operation
	}
	values := map[string]string{}
	if r.Call != nil {
		values = bodyMembers(r.Call)
		for i, part := range pathParts(r.Call) {
			values[strconv.Itoa(i)] = part
		}
	}
	line := commandLinePlaceholder.ReplaceAllStringFunc(template, func(placeholder string) string {
		return values[strings.Trim(placeholder, "{}")]
	})
	return strings.Join(strings.Fields(line), " ")
}

// pathParts returns the parts of a call's path that follow the API's prefix.
func pathParts(call *approval.Call) []string {
	path, _, _ := strings.Cut(strings.TrimPrefix(call.Target, api.Prefix+"/"), "?")
	parts := strings.Split(path, "/")
	for i, part := range parts {
		if text, err := url.PathUnescape(part); err == nil {
			parts[i] = text
		}
	}
	return parts
}

// bodyMembers returns the members of a call's body as text. A body that is no JSON object has the one member "".
func bodyMembers(call *approval.Call) map[string]string {
	members := map[string]string{}
	var object map[string]json.RawMessage
	if len(call.Body) > 0 && json.Unmarshal(call.Body, &object) != nil {
		members[""] = string(call.Body)
	}
	for name, value := range object {
		var text string
		if json.Unmarshal(value, &text) != nil {
			text = string(value)
		}
		members[name] = text
	}
	return members
}

// printRequest prints everything that an approver agrees to.
func printRequest(ctx context.Context, f *command.Flags, c *api.Client, r api.Request) error {
	pairs := []any{"by", r.Requested.Name, "why", r.Reason, "state", command.Word(r.State), "command", commandLineOf(r)}
	if r.AccountName != "" {
		pairs = append(pairs, "account", r.AccountName)
	}
	if r.Call.Node != "" {
		pairs = append(pairs, "node", r.Call.Node)
	}
	pairs = append(pairs, "call", r.Call.Method+" "+r.Call.Target, "sm3", r.Call.Digest)
	members := bodyMembers(r.Call)
	var draft api.PolicyRequest
	isDraft := r.Operation == "issue-policy" && json.Unmarshal(r.Call.Body, &draft) == nil
	if isDraft {
		delete(members, "body")
		delete(members, "files")
	}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		pairs = append(pairs, "  "+strconv.Quote(name), members[name])
	}
	if err := command.PrintPairs(f.Env.Stdout, pairs...); err != nil {
		return err
	}
	if r.Call.Bytes > len(r.Call.Body) {
		f.Env.Printf("The request has %d bytes. Only its beginning is shown.\n", r.Call.Bytes)
	}
	if isDraft {
		printDraft(f, draft)
	}
	if r.State != approval.Waiting {
		return nil
	}
	// An auditor may read a request, but may not preview a policy.
	if err := previewEffect(ctx, f, c, r.Call); err != nil {
		f.Env.Printf("Its effect cannot be shown: %s\n", f.Env.Message(command.ErrorText(err)))
	}
	return nil
}

func printDraft(f *command.Flags, draft api.PolicyRequest) {
	files := draft.Files
	if len(draft.Body) > 0 {
		files = append(files, api.PolicyFile{Name: draft.Name, Content: draft.Body})
	}
	for _, file := range files {
		fmt.Fprintf(f.Env.Stdout, "\n%q:\n", file.Name)
		if err := policymod.PrintBody(f.Env, " ", file.Content); err != nil {
			f.Env.Printf("  %d bytes that are not plain text\n", len(file.Content))
		}
	}
	fmt.Fprintln(f.Env.Stdout)
}

// previewEffect prints what a call would change, for the calls whose values do not tell.
func previewEffect(ctx context.Context, f *command.Flags, c *api.Client, call *approval.Call) error {
	switch parts := pathParts(call); {
	case call.Operation == "issue-policy" && call.Bytes == len(call.Body):
		var draft api.PolicyRequest
		if err := json.Unmarshal(call.Body, &draft); err != nil {
			return err
		}
		return policymod.PreviewIssue(ctx, f, c, draft)
	case call.Operation == "withdraw-policy" && len(parts) > 2:
		return policymod.PreviewWithdrawal(ctx, f, c, parts[1], parts[2])
	case call.Operation == blockingmod.SetBlocking.ID:
		var choice blocking.Choice
		if err := json.Unmarshal(call.Body, &choice); err != nil {
			return err
		}
		fmt.Fprintln(f.Env.Stdout, blockingmod.PreviewChoice(f, choice))
	}
	return nil
}
