package integration

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/module/command"
)

// commandTimeMax is the simulated time within which a command must end.
const commandTimeMax = time.Minute

var commandsByName = sync.OnceValue(func() map[string]command.Command {
	byName := map[string]command.Command{}
	for _, spec := range node.Specs() {
		if spec.Commands == nil {
			continue
		}
		for _, c := range spec.Commands() {
			byName[c.Name] = c
		}
	}
	return byName
})

// pipeListener accepts connections in memory, so that simulated time can pass while a command waits.
type pipeListener struct {
	conns  chan net.Conn
	closed chan struct{}
}

func (l pipeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l pipeListener) Close() error {
	close(l.closed)
	return nil
}

func (pipeListener) Addr() net.Addr { return &net.UnixAddr{Name: "pipe"} }

func (l pipeListener) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	client, server := net.Pipe()
	select {
	case l.conns <- server:
		return client, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// commandResult is what a command has printed and returned.
type commandResult struct {
	stdout, stderr string
	err            error
}

// String returns all that the user sees, with single spaces in place of a table's padding.
func (r commandResult) String() string {
	text := r.stdout + r.stderr
	if r.err != nil {
		text += "error: " + command.ErrorText(r.err)
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = strings.Join(strings.Fields(line), " ")
	}
	return strings.Join(lines, "\n")
}

// runCommand runs a command of a module as the node's operator. args are separated by spaces.
func (n *simNode) runCommand(name, args, stdin string) commandResult {
	n.s.t.Helper()
	return n.runCommandWithArgs(name, strings.Fields(args), stdin)
}

func (n *simNode) runCommandWithArgs(name string, args []string, stdin string) commandResult {
	n.s.t.Helper()
	var stdout, stderr strings.Builder
	env := command.Env{Stdin: strings.NewReader(stdin), Stdout: &stdout, Stderr: &stderr}
	err := n.runCommandInEnv(n.s.t.Context(), env, name, args)
	return commandResult{stdout.String(), stderr.String(), err}
}

// runCommandInEnv runs a command until it ends or ctx interrupts it.
func (n *simNode) runCommandInEnv(ctx context.Context, env command.Env, name string, args []string) error {
	t := n.s.t
	t.Helper()
	c, isKnown := commandsByName()[name]
	if !isKnown {
		t.Fatalf("there is no command %q", name)
	}
	if n.handler == nil {
		n.handler = n.node.Handler(n.s.log)
	}
	listener := pipeListener{conns: make(chan net.Conn), closed: make(chan struct{})}
	server := &http.Server{
		Handler:           n.handler,
		ReadHeaderTimeout: time.Minute,
		BaseContext: func(net.Listener) context.Context {
			return n.node.WithOperator(api.WithCaller(t.Context(), &api.Caller{}), 0)
		},
	}
	var serving sync.WaitGroup
	defer serving.Wait()
	serving.Go(func() {
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			t.Errorf("Serve() = %v, want ErrServerClosed", err)
		}
	})
	client := api.NewClientWithDialer("pipe", listener.dial)

	ctx, cancel := context.WithTimeout(ctx, commandTimeMax)
	defer cancel()
	env.TestClient = client
	env = env.Begin(ctx, name)
	err := env.End(c.Run(ctx, env, args))
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		t.Errorf("%s %s did not end within %s", name, args, commandTimeMax)
	}
	sure(0, errors.Join(client.Close(), server.Close()))
	return err
}

// wantOutput runs a command that must succeed and print each of the given texts.
func (n *simNode) wantOutput(name, args string, texts ...string) commandResult {
	n.s.t.Helper()
	result := n.runCommand(name, args, "")
	if result.err != nil {
		n.s.t.Errorf("%s %s failed: %s", name, args, result)
	}
	healthWants(n.s.t, name+" "+args, result, texts...)
	return result
}

// awaitOutput repeats a command until it prints a text.
func (n *simNode) awaitOutput(name, args, text string) {
	n.s.t.Helper()
	n.s.until(name+" to print "+text, func() error {
		if output := n.runCommand(name, args, "").String(); !strings.Contains(output, text) {
			n.s.pass(2 * time.Second)
			return errors.New(output)
		}
		return nil
	})
}
