package smb

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"strconv"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/proto/dcerpc"
)

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	// TxID counts the flow's transactions from 0, whereas the event's ID counts from 1.
	e.Uint(event.SMBID, t.TxID+1)
	e.Str(event.SMBDialect, t.Dialect)
	e.Str(event.SMBCommand, CommandName(t.Version, t.Command))
	if t.Answered {
		t.addStatusFields(e)
	}
	e.Uint(event.SMBSessionID, t.Session)
	e.Uint(event.SMBTreeID, uint64(t.Tree))
	if t.Encrypted {
		e.Bool(event.SMBEncrypted, true)
	}
	t.addNegotiationFields(e)
	t.addLoginFields(e)
	// Share is set only by a tree connect, which opens a share. Pipe means that the share is IPC$, which holds the
	// named pipes. Other commands report treeShare, the share in which they operate.
	if len(t.Share) > 0 {
		if t.Pipe {
			e.Bytes(event.SMBNamedPipe, t.Share)
		} else {
			e.Bytes(event.SMBShare, t.Share)
		}
	} else {
		e.Bytes(event.SMBShare, t.treeShare)
	}
	e.Str(event.SMBShareType, t.ShareType)
	// Service holds the service string of an SMB 1 tree connect, for each direction.
	e.Bytes(event.SMBServiceRequest, t.Service[flow.ToServer])
	e.Bytes(event.SMBServiceResponse, t.Service[flow.ToClient])
	t.addFileFields(e)
	// The function is the code of an ioctl or of an SMB 1 transaction.
	if t.HasFunction {
		e.Str(event.SMBFunction, t.functionName())
	}
	// call is a DCE/RPC call that was made through a named pipe.
	if t.call != nil {
		t.call.Event(e, pipeFields())
	}
	t.loginAttempt().Report(e)
}

func (t *Transaction) addStatusFields(e *event.Event) {
	if t.DOSStatus {
		// A DOS status has the error class in its low byte and the code in its upper 16 bits.
		class, code := t.Status&0xff, t.Status>>16
		e.Str(event.SMBStatus, strconv.Itoa(int(code)))
		e.Str(event.SMBStatusCode, fmt.Sprintf("0x%02x%02x", class, code))
	} else {
		e.Str(event.SMBStatus, StatusName(t.Status))
		e.Str(event.SMBStatusCode, "0x"+strconv.FormatUint(uint64(t.Status), 16))
	}
	// statusMoreProcessing asks for the next step of an authentication, so it is not a failure.
	isNTSuccess := isSuccess(t.Status) && !t.DOSStatus
	if isNTSuccess || t.Status == statusMoreProcessing {
		e.Str(event.EventOutcome, "success")
	} else {
		e.Str(event.EventOutcome, "failure")
	}
}

func (t *Transaction) addNegotiationFields(e *event.Event) {
	e.Strs(event.SMBClientDialects, t.Dialects)
	// HasClient and HasServer report whether the negotiation included the respective GUID.
	if t.HasClient {
		e.Str(event.SMBClientGUID, guidText(t.ClientGUID))
	}
	if t.HasServer {
		e.Str(event.SMBServerGUID, guidText(t.ServerGUID))
	}
	if t.MaxRead > 0 {
		e.Uint(event.SMBMaxReadSize, uint64(t.MaxRead))
		e.Uint(event.SMBMaxWriteSize, uint64(t.MaxWrite))
	}
}

func guidText(g [16]byte) string {
	h := hex.EncodeToString(g[:])
	return h[:8] + "-" + h[8:12] + "-" + h[12:16] + "-" + h[16:20] + "-" + h[20:]
}

func (t *Transaction) addLoginFields(e *event.Event) {
	if n := t.NTLM; n != nil {
		e.Bytes(event.SMBNtlmsspUser, n.User)
		e.Bytes(event.SMBNtlmsspDomain, n.Domain)
		e.Bytes(event.SMBNtlmsspHost, n.Host)
		e.Bytes(event.SMBNtlmsspServer, n.Server)
		e.Str(event.SMBNtlmsspVersion, n.Version)
		e.Bytes(event.UserName, n.User)
		e.Bytes(event.UserDomain, n.Domain)
	}
	e.Str(event.SMBNtlmsspChallenge, hex.EncodeToString(t.challenge))
	if k := t.Kerberos; k != nil {
		e.Bytes(event.SMBKerberosRealm, k.Realm)
		names := make([]string, 0, len(k.Services))
		for _, s := range k.Services {
			names = append(names, string(s))
		}
		e.Strs(event.SMBKerberosSnames, names)
	}
	// System and Manager hold the names of the operating system and of the LAN manager that each side announces in SMB
	// 1.
	e.Bytes(event.SMBRequestNativeOS, t.System[flow.ToServer])
	e.Bytes(event.SMBRequestNativeLm, t.Manager[flow.ToServer])
	e.Bytes(event.SMBResponseNativeOS, t.System[flow.ToClient])
	e.Bytes(event.SMBResponseNativeLm, t.Manager[flow.ToClient])
}

// isCreate reports whether the transaction is a create or open.
func (t *Transaction) isCreate() bool {
	if t.Version == 2 {
		return t.Command == cmd2Create
	}
	return t.Command == cmd1NTCreate
}

func (t *Transaction) addFileFields(e *event.Event) {
	name := t.Name
	if t.isCreate() && len(name) == 0 {
		name = []byte("<share_root>")
	}
	if t.Directory && len(t.Name) > 0 {
		e.Bytes(event.SMBDirectory, name)
	} else {
		e.Bytes(event.SMBFilename, name)
	}
	if len(t.Name) > 0 && !t.Pipe {
		path := append([]byte(nil), t.treeShare...)
		path = append(path, '\\')
		path = append(path, bytes.TrimPrefix(t.Name, []byte{'\\'})...)
		e.Bytes(event.FilePath, path)
	}
	if t.isCreate() {
		e.Str(event.SMBDisposition, dispositionName(t.Disposition))
		access := "normal"
		if t.Delete {
			access = "delete_on_close"
		}
		e.Str(event.SMBAccess, access)
		e.Int(event.SMBCreated, t.Times.Created)
		e.Int(event.SMBAccessed, t.Times.Accessed)
		e.Int(event.SMBModified, t.Times.Modified)
		e.Int(event.SMBChanged, t.Times.Changed)
		e.Uint(event.SMBSize, t.Size)
	} else if t.Delete {
		e.Bool(event.SMBDelete, true)
	}
	if len(t.NewName) > 0 {
		e.Bytes(event.SMBRenameFrom, t.Name)
		e.Bytes(event.SMBRenameTo, t.NewName)
	}
	// The handle is the ID of the open file. It has 16 bytes in SMB 2, and two in SMB 1.
	if t.HasHandle {
		if t.Version == 2 {
			// canonicalGUID converts the bytes from their order on the wire to that of a GUID's text form.
			e.Str(event.SMBFuid, guidText(canonicalGUID(t.Handle[:])))
		} else {
			e.Str(event.SMBFuid, strconv.FormatUint(uint64(le.Uint16(t.Handle[:])), 16))
		}
	}
}

// functionName returns the name of a common SMB 2 ioctl code ([MS-FSCC] 2.3, [MS-SMB2] 2.2.31). It returns any other
// function code in hexadecimal.
func (t *Transaction) functionName() string {
	if t.Version == 2 && t.Command == cmd2Ioctl {
		switch t.Function {
		case 0x00060194:
			return "FSCTL_DFS_GET_REFERRALS"
		case 0x000601b0:
			return "FSCTL_DFS_GET_REFERRALS_EX"
		case 0x000900a4:
			return "FSCTL_SET_REPARSE_POINT"
		case 0x000900a8:
			return "FSCTL_GET_REPARSE_POINT"
		case 0x000900c0:
			return "FSCTL_CREATE_OR_GET_OBJECT_ID"
		case 0x0011400c:
			return "FSCTL_PIPE_PEEK"
		case 0x00110018:
			return "FSCTL_PIPE_WAIT"
		case fsctlPipeTransceive:
			return "FSCTL_PIPE_TRANSCEIVE"
		case 0x00140078:
			return "FSCTL_SRV_REQUEST_RESUME_KEY"
		case 0x001401fc:
			return "FSCTL_QUERY_NETWORK_INTERFACE_INFO"
		case 0x00140204:
			return "FSCTL_VALIDATE_NEGOTIATE_INFO"
		case 0x00144064:
			return "FSCTL_SRV_ENUMERATE_SNAPSHOTS"
		case 0x001440f2:
			return "FSCTL_SRV_COPYCHUNK"
		case 0x001480f2:
			return "FSCTL_SRV_COPYCHUNK_WRITE"
		}
	}
	return "0x" + strconv.FormatUint(uint64(t.Function), 16)
}

// pipeFields are the fields of a DCE/RPC call in a named pipe.
func pipeFields() *dcerpc.Fields {
	return &dcerpc.Fields{
		Request:           event.SMBDCERPCRequest,
		Response:          event.SMBDCERPCResponse,
		CallID:            event.SMBDCERPCCallID,
		Opnum:             event.SMBDCERPCOpnum,
		RequestFragments:  event.SMBDCERPCReqFragCnt,
		RequestBytes:      event.SMBDCERPCReqStubDataSize,
		ResponseFragments: event.SMBDCERPCResFragCnt,
		ResponseBytes:     event.SMBDCERPCResStubDataSize,
		Object:            event.SMBDCERPCObject,
		Interfaces:        event.SMBDCERPCInterfacesUUID,
		Versions:          event.SMBDCERPCInterfacesVersion,
		Results:           event.SMBDCERPCInterfacesACKResult,
		Endpoint:          event.SMBDCERPCEndpoint,
		Status:            event.SMBDCERPCStatus,
		AuthType:          event.SMBDCERPCAuthType,
		AuthLevel:         event.SMBDCERPCAuthLevel,
		Activity:          event.SMBDCERPCActivityuuid,
	}
}
