// Command webscore compares the web attack detector with Coraza running the OWASP Core Rule Set. It is a separate
// module, so that Coraza is not a dependency of the product.
//
//	webscore [-v] FILE...                 counts the requests in each file that raise an alert, by label
//	webscore -record FILE LISTEN SERVER   runs a proxy that records requests in FILE
//
// A .tsv file is a list of cases in the format of package webtest; any other file is a recording. `make web-score` runs
// both steps.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"fengsui/analyze/webattack"
	"fengsui/analyze/webattack/webtest"
)

func main() {
	verbose := flag.Bool("v", false, "print each request with both verdicts")
	recording := flag.String("record", "", "write requests to this `file`")
	flag.Parse()
	var err error
	switch {
	case *recording != "" && flag.NArg() == 2:
		err = record(*recording, flag.Arg(0), flag.Arg(1))
	case *recording == "" && flag.NArg() > 0:
		err = score(flag.Args(), *verbose)
	default:
		err = errors.New("usage: webscore [-v] FILE... | webscore -record FILE LISTEN SERVER")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// recorded is one line of a recording. The label of a recorded request is its HTTP method.
type recorded struct {
	Label   string
	Request []byte
}

// record runs a proxy that writes each distinct request once. It omits styles, scripts and images, which would only
// inflate the count.
func record(path, listen, server string) error {
	out, err := os.Create(path)
	if err != nil {
		return err
	}
	defer out.Close()
	var mu sync.Mutex
	seen, proxy := map[string]bool{}, httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: server})
	return http.ListenAndServe(listen, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		raw, err := httputil.DumpRequest(r, true)
		_, body, _ := bytes.Cut(raw, []byte("\r\n\r\n"))
		key := r.Method + r.RequestURI + string(body)
		isStaticFile := strings.Contains(" .css .js .png .svg .gif .ico .jpg .woff2 ", " "+filepath.Ext(r.URL.Path)+" ")
		mu.Lock()
		if err == nil && !seen[key] && !isStaticFile {
			seen[key] = true
			err = json.NewEncoder(out).Encode(recorded{r.Method, raw})
		}
		mu.Unlock()
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
}

func read(path string) (cases []webtest.Case, err error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if filepath.Ext(path) == ".tsv" {
		return webtest.Read(string(data))
	}
	for lines := json.NewDecoder(bytes.NewReader(data)); ; {
		var r recorded
		if err := lines.Decode(&r); errors.Is(err, io.EOF) {
			return cases, nil
		} else if err != nil {
			return nil, err
		}
		// Place and Value serve only to describe the case in verbose output.
		line, _, _ := strings.Cut(string(r.Request), "\r\n")
		_, body, _ := strings.Cut(string(r.Request), "\r\n\r\n")
		cases = append(cases, webtest.Case{Label: r.Label, Place: line, Value: body, Request: string(r.Request)})
	}
}

// tally counts all requests, and those on which Fengsui (ours) and Coraza (theirs) alert.
type tally struct{ all, ours, theirs int }

func (t *tally) add(ours, theirs bool) {
	t.all++
	if ours {
		t.ours++
	}
	if theirs {
		t.theirs++
	}
}

func score(paths []string, verbose bool) error {
	crs, err := newRuleSet()
	if err != nil {
		return err
	}
	for _, path := range paths {
		cases, err := read(path)
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		var labels []string
		tallies, total := map[string]*tally{}, &tally{}
		for _, c := range cases {
			alerts, err := webtest.Exchange(webattack.New(nil), c.Request, webtest.Response(http.StatusOK, "ok"))
			if err != nil {
				return err
			}
			rules, err := crs.evaluate(c.Request)
			if err != nil {
				return err
			}
			if tallies[c.Label] == nil {
				labels = append(labels, c.Label)
				tallies[c.Label] = &tally{}
			}
			tallies[c.Label].add(len(alerts) > 0, len(rules) > 0)
			total.add(len(alerts) > 0, len(rules) > 0)
			if verbose {
				// An alert's "why" begins with its explanation, usually followed by an excerpt of the attack.
				var why []string
				for _, a := range alerts {
					why = append(why, a.Metadata["why"][:2]...)
				}
				fmt.Printf("fengsui=%t crs=%t\t%s\t%.300s\t%.300q\t%q %v\n", len(alerts) > 0, len(rules) > 0, c.Label,
					c.Place, c.Value, why, rules)
			}
		}
		fmt.Printf("\n| %s | requests | Fengsui | CRS |\n|---|--:|--:|--:|\n", filepath.Base(path))
		tallies["all"] = total
		for _, label := range append(labels, "all") {
			fmt.Printf("| %s | %d | %d | %d |\n", label, tallies[label].all, tallies[label].ours, tallies[label].theirs)
		}
	}
	return nil
}
