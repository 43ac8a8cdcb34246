package child

import (
	"encoding/json"
	"errors"
	"os"
	"strconv"

	"golang.org/x/sys/unix"

	"fengsui/federation/task"
	"fengsui/node/feature/honeypot/emulator"
	"fengsui/node/infra/sandbox"
)

// Enter runs the honeypot child and never returns, if this process was started by Start. Otherwise it does nothing. The
// child is a sandboxed process that emulates services on connections that the node has accepted and passes to it.
func Enter() {
	if len(os.Args) != 3 || os.Args[1] != childArg {
		return
	}
	memory, err := strconv.ParseInt(os.Args[2], 10, 64)
	if err = errors.Join(err, sandbox.Self(sandbox.Limits{Memory: memory}), verifyConfinement()); err == nil {
		err = serve()
	}
	_, _ = os.Stdin.WriteString(err.Error()) // stdin is the control socket to the node
	unix.Exit(1)
}

// verifyConfinement checks that the sandbox blocks socket, open and connect.
func verifyConfinement() error {
	socket, errSocket := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)
	root, errOpen := unix.Open("/", unix.O_RDONLY, 0)
	_ = unix.Close(socket)
	_ = unix.Close(root)
	// A client's socket belongs to the node's network namespace, and connect could redirect it to another host. Test
	// with an invalid descriptor: EBADF shows that the sandbox let the call through.
	errConnect := unix.Connect(-1, &unix.SockaddrInet4{})
	if errSocket == nil || errOpen == nil || errors.Is(errConnect, unix.EBADF) {
		return errors.New("it can still open files or connections")
	}
	return nil
}

// serve receives connections from the node until the node closes the control socket.
func serve() error {
	if _, err := os.Stdin.WriteString(readyMessage); err != nil {
		return err
	}
	message := make([]byte, roleBytesMax)
	// Each message holds an emulator.Role in JSON, which describes the service to emulate. It also carries two file
	// descriptors of 4 bytes each: the client's socket, and a socket for reporting the transcript.
	oob := make([]byte, unix.CmsgSpace(2*4))
	for {
		n, oobLen, _, _, err := unix.Recvmsg(unix.Stdin, message, oob, 0)
		if errors.Is(err, unix.EINTR) {
			continue
		} else if err != nil {
			return err
		}
		var role emulator.Role
		attached, err := unix.ParseSocketControlMessage(oob[:oobLen])
		if err != nil || len(attached) != 1 || json.Unmarshal(message[:n], &role) != nil {
			return errors.New("the node has stopped passing connections")
		}
		if fds, _ := unix.ParseUnixRights(&attached[0]); len(fds) == 2 {
			go serveClient(role, fds[0], fds[1]) // the node waits for this goroutine by reading the report socket
		}
	}
}

func serveClient(role emulator.Role, clientFD, reportFD int) {
	report, err := connFromFD(reportFD)
	if err != nil {
		_ = unix.Close(clientFD)
		return
	}
	defer func() { _ = report.Close() }()
	client, err := connFromFD(clientFD)
	if err != nil {
		return
	}
	defer func() { _ = client.Close() }()
	// Encode fails only once the node has stopped reading.
	emit := func(l emulator.Line) { _ = json.NewEncoder(report).Encode(l) }
	// Catch turns a panic of the emulator into an error, which is reported as an exploit.
	if err := task.Catch(func() error { emulator.Serve(client, role, emit); return nil }); err != nil {
		emit(emulator.Line{Action: emulator.Exploit, Text: "the decoy has crashed", Answer: err.Error()}.Clean())
	}
}
