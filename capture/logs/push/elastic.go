package push

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/valyala/fastjson"
)

// elasticVersion is the version reported to clients, which reject servers that are much older than they are.
const elasticVersion = "8.17.0"

// serveClientProbe answers the discovery, health and setup requests that clients make before they send logs. It
// responds like an Elasticsearch that already has everything they want to install. It also answers the health checks of
// Splunk's HTTP Event Collector (HEC) and of Loki (/ready). It returns false for other requests.
func serveClientProbe(w http.ResponseWriter, r *http.Request) bool {
	w.Header().Set("X-Elastic-Product", "Elasticsearch") // official clients check this header
	w.Header().Set("Content-Type", "application/json")
	response := ""
	switch urlPath := path.Clean("/" + r.URL.Path); {
	// Acknowledge setup requests, and a PUT to /INDEX, which creates an index.
	case isSetupPath(urlPath),
		r.Method == http.MethodPut && strings.Count(urlPath, "/") == 1 && isIndexName(urlPath[1:]):
		response = `{"acknowledged":true}`
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		return false
	case urlPath == "/":
		response = `{"name":"fengsui","cluster_name":"fengsui","cluster_uuid":"fengsui","version":{"number":"` +
			elasticVersion +
			`","build_flavor":"default","build_type":"tar","build_snapshot":false,"lucene_version":"9.12.0",` +
			`"minimum_wire_compatibility_version":"7.17.0","minimum_index_compatibility_version":"7.0.0"},"tagline":"You Know, for Search"}`
	case urlPath == "/_license":
		response = `{"license":{"uid":"fengsui","type":"basic","mode":"basic","status":"active"}}`
	case urlPath == "/_xpack":
		response = `{"license":{"type":"basic","mode":"basic","status":"active"},"features":{}}`
	case strings.HasPrefix(urlPath, "/_cat/health"), strings.HasPrefix(urlPath, "/_cluster/health"):
		response = `{"cluster_name":"fengsui","status":"green","timed_out":false,"number_of_nodes":1}`
	case urlPath == "/_nodes/http", urlPath == "/_nodes":
		response = `{"_nodes":{"total":1,"successful":1,"failed":0},"nodes":{}}`
	case urlPath == "/services/collector/health", strings.HasPrefix(urlPath, "/services/collector/health/"):
		response = `{"text":"HEC is healthy","code":17}`
	case urlPath == "/ready":
		response = `"ready"`
	default:
		return false
	}
	if r.Method != http.MethodHead {
		fmt.Fprintln(w, response)
	}
	return true
}

// isSetupPath reports whether p is a path for templates, policies or pipelines.
func isSetupPath(p string) bool {
	return slices.ContainsFunc([]string{
		"/_index_template", "/_template", "/_component_template", "/_ilm", "/_ingest", "/_data_stream", "/_alias",
	},
		func(prefix string) bool { return strings.HasPrefix(p, prefix) })
}

// isIndexName reports whether name can be an index or a type, rather than the start of another protocol's path.
func isIndexName(name string) bool {
	return name != "" && name[0] != '_' && !slices.Contains([]string{"v1", "api", "loki", "otlp", "services"}, name)
}

// isDocumentPath reports whether r has a path that accepts one document: /INDEX/_doc[/ID], /INDEX/_create/ID or
// /INDEX/TYPE[/ID[/_create]].
func isDocumentPath(r *http.Request) bool {
	parts := strings.Split(path.Clean("/" + r.URL.EscapedPath())[1:], "/") // an id may hold an escaped slash
	if len(parts) == 4 && parts[3] == "_create" {
		parts = parts[:3]
	}
	if len(parts) < 2 || len(parts) > 3 || !isIndexName(parts[0]) {
		return false
	}
	if parts[1] == "_doc" || parts[1] == "_create" {
		return true
	}
	return isIndexName(parts[1]) && (len(parts) == 2 || parts[2][0] != '_')
}

func respondDocument(w http.ResponseWriter, req *request) {
	w.Header().Set("X-Elastic-Product", "Elasticsearch")
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(http.StatusCreated)
	fmt.Fprintf(w,
		`{"_index":"logs","_id":"%x","_version":1,"result":"created","_shards":{"total":1,"successful":1,"failed":0},"_seq_no":0,"_primary_term":1}`+"\n",
		req.body.contentHash.Sum64())
}

// bulkResultCost is the memory that the result of one bulk action occupies until the request ends.
const bulkResultCost = 256

// These are the reasons for rejecting an item of a bulk request.
const (
	reasonBadAction = "the action is not one of index, create, update and delete"
	reasonNotObject = "it is no JSON object to be created"
	reasonTooLong   = "the document is longer than 1 MiB"
	reasonImmutable = "stored logs cannot be updated or deleted"
)

// readBulk reads pairs of lines, each an action and its document. Clients match results to their items by position, so
// each pair gets exactly one result.
func readBulk(req *request) error {
	var p fastjson.Parser
	req.bulkResults = []byte{}
	// afterBadAction is set if the previous line was a malformed action, so that this one may be its document.
	sawAction, afterBadAction := false, false
	for {
		line, err := req.body.readLine()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil && !errors.Is(err, errDocumentTooLong) {
			return err
		}
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		action := actionOf(&p, line)
		reason := reasonBadAction
		switch {
		case action != "":
			sawAction, afterBadAction = true, false
			reason, err = req.readBulkDocument(action)
			if err != nil {
				return err
			}
		case afterBadAction:
			// Skip the document of the malformed action, which already has its result.
			afterBadAction = false
			continue
		default:
			// The line is a malformed action. Report it to the client as a failed "index" action.
			action, afterBadAction = "index", true
			req.countMalformed("bulk action", line)
		}
		if err := req.reservation.reserveMemory(bulkResultCost); err != nil {
			return err
		}
		req.appendBulkResult(action, reason)
	}
	if req.bulkHasErrors && !sawAction {
		return fmt.Errorf(`%w: it has no action; put a line {"index":{}} before each document, or send it to /`,
			errMalformed)
	}
	return nil
}

// actionOf returns the action in a line of a bulk request, or "" if the line is not an action.
func actionOf(p *fastjson.Parser, line []byte) string {
	if v, err := p.ParseBytes(line); err == nil {
		for _, action := range []string{"index", "create", "update", "delete"} {
			if v.GetObject(action) != nil {
				return action
			}
		}
	}
	return ""
}

// readBulkDocument reads the document of an action, and adds it to the events that the request will deliver. It returns
// the reason for rejecting the item, or "" if it is accepted.
func (re *request) readBulkDocument(action string) (reason string, err error) {
	var doc []byte
	if action != "delete" {
		doc, err = re.body.readLine()
	}
	switch {
	case errors.Is(err, errDocumentTooLong):
		re.countMalformed(kindTooLong, doc)
		return reasonTooLong, nil
	case err != nil && !errors.Is(err, io.EOF):
		return "", err
	case action == "update" || action == "delete":
		re.countMalformed("bulk action", []byte(action))
		return reasonImmutable, nil
	}
	if staged, err := re.stageDocument(doc); !staged {
		return reasonNotObject, err
	}
	return "", nil
}

func (re *request) appendBulkResult(action, reason string) {
	if len(re.bulkResults) > 0 {
		re.bulkResults = append(re.bulkResults, ',')
	}
	re.bulkResults = append(append(append(re.bulkResults, `{"`...), action...), `":{"_index":"logs","status":`...)
	if reason == "" {
		re.bulkResults = append(re.bulkResults, `201,"result":"created"}}`...)
	} else {
		re.bulkHasErrors = true
		re.bulkResults = fmt.Appendf(re.bulkResults, `400,"error":{"type":"document_parsing_exception","reason":%q}}}`,
			reason)
	}
}

func respondBulk(w http.ResponseWriter, req *request) {
	w.Header().Set("X-Elastic-Product", "Elasticsearch")
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w, `{"took":0,"errors":%t,"items":[%s]}`+"\n", req.bulkHasErrors, req.bulkResults)
}
