package integration

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/sampledata"
)

// injectFaults makes a service end its real Run whenever a fault is sent, and then fail with it. A nil fault does
// nothing, so sending it waits until the service runs.
func injectFaults(s *lifecycle.Service) chan<- func() error {
	faults := make(chan func() error)
	run := s.Run
	s.Run = func(ctx context.Context) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		ended := make(chan error, 1)
		go func() { ended <- run(ctx) }()
		for {
			select {
			case err := <-ended:
				return err
			case fault := <-faults:
				if fault != nil {
					cancel()
					<-ended
					return fault()
				}
			}
		}
	}
	return faults
}

// awaitCheck waits until a health check has a status, and a detail that contains text.
func (n *testNode) awaitCheck(name, status, text string) {
	n.w.t.Helper()
	n.w.until("the health check "+name, func() error {
		health, err := n.Health(n.w.t.Context())
		for _, check := range health.Checks {
			if check.Name == name && check.Status == status && strings.Contains(check.Detail, text) {
				return nil
			}
		}
		return errors.Join(err, fmt.Errorf("got %+v, want %s with %q", health.Checks, status, text))
	})
}

func (n *testNode) issueSampleRules() {
	n.w.t.Helper()
	n.w.until("the rules", func() error {
		_, err := n.IssuePolicy(n.w.t.Context(), api.PolicyRequest{Kind: "ruleset", Name: "sample", Body: sampledata.Rules()})
		return err
	})
	n.applied("ruleset", "sample", 1, "applied", n.cfg.Site+"/"+n.cfg.Node)
}

func formatFailedLogin(address string) string {
	return time.Now().UTC().Format(time.RFC3339) + " gw sshd[7]: Failed password for admin from " + address + " port 4711 ssh2\n"
}

func TestEachServiceFailsInTurnAndTheNodeGoesOn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	parent := w.add("440100", "n1", "").start()
	n, logFile := w.fresh("440106", parent.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true}))
	everything(&n.cfg)
	n.cfg.Console.Plain = true
	metricsPort := sure(net.Listen("tcp", "127.0.0.1:0"))
	n.cfg.Metrics.Listen = metricsPort.Addr().String()
	n.cfg.Metrics.TLS = true
	sure(0, metricsPort.Close())
	n.cfg.Governor.Memory = 100 // the node must not tune the garbage collector of the other tests
	running := sure(open(&n.cfg, node.Options{
		Version: "test", Logger: w.log, Raft: patientLeaders,
		Engine: []string{sure(os.Executable()), engineWord}, Process: &node.Process{},
	}))
	var core, names []string
	faults := map[string]chan<- func() error{}
	running.Lifecycle.Decorate(func(s *lifecycle.Service) {
		if s.Core {
			core = append(core, s.Name)
		} else if s.Run != nil {
			names = append(names, s.Name)
			faults[s.Name] = injectFaults(s)
		}
	})
	if want := []string{"link", "raft", "intake"}; !slices.Equal(core, want) {
		t.Errorf("the core is %q, want %q", core, want)
	}
	running.Start()
	defer func() {
		if err := running.Stop(); err != nil {
			t.Errorf("Stop() = %v, want nil", err)
		}
	}()
	w.until("the event store", n.storeListens)
	failInTurn := func(fault func() error) {
		for _, name := range names {
			select {
			case faults[name] <- fault:
			case err := <-running.Lifecycle.Failed:
				t.Fatalf("the node ended with %v, want it to go on", err)
			case <-time.After(2 * time.Minute):
				t.Fatalf("%s does not run, want it restarted", name)
			}
		}
	}
	failInTurn(func() error { return errors.New("injected error") })
	for _, name := range names {
		n.awaitCheck("parts", "degraded", "the service "+name+" has failed 1 times")
	}
	failInTurn(func() error { panic("injected panic") })
	failInTurn(nil)

	n.issueSampleRules()
	n.replay()
	sure(0, os.WriteFile(logFile, []byte(strings.Repeat(formatFailedLogin("192.0.2.8"), 6)), 0o600))
	w.until("the alert of a log at the parent", func() error {
		page, err := parent.Alerts(t.Context(), api.AlertFilter{Origin: "440106", Expr: "rule.id:=password-burst", Limit: 1})
		if err == nil && len(page.Alerts) == 0 {
			return errors.New("no alert")
		}
		return err
	})
	w.same("440106", n, parent)
	w.until("the event store", n.storeListens)
	status := sure(n.Status(t.Context()))
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(sure(running.CA.Root()))
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}
	defer transport.CloseIdleConnections()
	client := http.Client{Transport: transport, Timeout: time.Minute}
	for _, url := range []string{status.Console, "https://" + n.cfg.Metrics.Listen + "/metrics"} {
		response, err := client.Do(sure(http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)))
		if err != nil {
			t.Fatalf("GET %s: got %v, want an answer", url, err)
		}
		sure(0, response.Body.Close())
	}
	for _, r := range status.Restarts {
		if r.Times != 2 || r.Errors != 1 {
			t.Errorf("got %+v, want only the injected error and panic", r)
		}
	}
	if len(status.Restarts) != len(names) {
		t.Errorf("the status lists %d services, want %d", len(status.Restarts), len(names))
	}
}
