package smb

import "strconv"

// Create options that the parser uses ([MS-SMB2] 2.2.13).
const (
	optionDirectory     = 0x00000001
	optionDeleteOnClose = 0x00001000
)

// CommandName names a command as EVE logs do.
func CommandName(version uint8, command uint16) string {
	if version == 2 {
		if int(command) < len(commandNames2) {
			return "SMB2_COMMAND_" + commandNames2[command]
		}
		if command == cmdTransform {
			return "SMB3_TRANSFORM"
		}
		return strconv.Itoa(int(command))
	}
	if n := commandNames1[command]; n != "" {
		return "SMB1_COMMAND_" + n
	}
	return strconv.Itoa(int(command))
}

// commandNames2 is indexed by SMB 2 command. It is read-only.
var commandNames2 = [...]string{
	"NEGOTIATE_PROTOCOL", "SESSION_SETUP", "SESSION_LOGOFF", "TREE_CONNECT",
	"TREE_DISCONNECT", "CREATE", "CLOSE", "FLUSH", "READ",
	"WRITE", "LOCK", "IOCTL", "CANCEL", "KEEPALIVE", "FIND", "CHANGE_NOTIFY", "GET_INFO", "SET_INFO", "OPLOCK_BREAK",
}

// commandNames1 holds the names of the SMB 1 commands. It is read-only.
var commandNames1 = map[uint16]string{
	0x00:                     "CREATE_DIRECTORY",
	0x01:                     "DELETE_DIRECTORY",
	cmd1Open:                 "OPEN",
	cmd1Create:               "CREATE",
	cmd1Close:                "CLOSE",
	0x05:                     "FLUSH",
	cmd1Delete:               "DELETE",
	cmd1Rename:               "RENAME",
	0x08:                     "QUERY_INFORMATION",
	0x09:                     "SET_INFORMATION",
	cmd1Read:                 "READ",
	cmd1Write:                "WRITE",
	0x0c:                     "LOCK_BYTE_RANGE",
	0x0d:                     "UNLOCK_BYTE_RANGE",
	0x0e:                     "CREATE_TEMPORARY",
	cmd1CreateNew:            "CREATE_NEW",
	0x10:                     "CHECK_DIRECTORY",
	0x11:                     "PROCESS_EXIT",
	0x12:                     "SEEK",
	0x22:                     "SET_INFORMATION2",
	0x23:                     "QUERY_INFORMATION2",
	cmd1LockingAndX:          "LOCKING_ANDX",
	cmd1Transaction:          "TRANS",
	cmd1TransactionSecondary: "TRANS_SECONDARY",
	0x27:                     "IOCTL",
	cmd1Echo:                 "ECHO",
	cmd1WriteClose:           "WRITE_AND_CLOSE",
	cmd1OpenAndX:             "OPEN_ANDX",
	cmd1ReadAndX:             "READ_ANDX",
	cmd1WriteAndX:            "WRITE_ANDX",
	cmd1Trans2:               "TRANS2",
	cmd1Trans2Secondary:      "TRANS2_SECONDARY",
	0x34:                     "FIND_CLOSE2",
	cmd1TreeConnect:          "TREE_CONNECT",
	cmd1TreeDisconnect:       "TREE_DISCONNECT",
	cmd1Negotiate:            "NEGOTIATE_PROTOCOL",
	cmd1SessionSetup:         "SESSION_SETUP_ANDX",
	cmd1Logoff:               "LOGOFF_ANDX",
	cmd1TreeAndX:             "TREE_CONNECT_ANDX",
	0x80:                     "QUERY_INFO_DISK",
	0x81:                     "SEARCH",
	cmd1NTTransact:           "NT_TRANS",
	cmd1NTTransactSecondary:  "NT_TRANS_SECONDARY",
	cmd1NTCreate:             "NT_CREATE_ANDX",
	cmd1NTCancel:             "NT_CANCEL",
	cmd1NTRename:             "NT_RENAME",
}

// StatusName returns the name of an NT status ([MS-ERREF] 2.3.1), or its number in hexadecimal if it is uncommon.
func StatusName(n uint32) string {
	switch n {
	case 0x00000000:
		return "STATUS_SUCCESS"
	case statusPending:
		return "STATUS_PENDING"
	case 0x0000010b:
		return "STATUS_NOTIFY_CLEANUP"
	case 0x0000010c:
		return "STATUS_NOTIFY_ENUM_DIR"
	case statusBufferOverflow:
		return "STATUS_BUFFER_OVERFLOW"
	case 0x80000006:
		return "STATUS_NO_MORE_FILES"
	case 0xc0000001:
		return "STATUS_UNSUCCESSFUL"
	case 0xc0000002:
		return "STATUS_NOT_IMPLEMENTED"
	case 0xc0000003:
		return "STATUS_INVALID_INFO_CLASS"
	case 0xc0000004:
		return "STATUS_INFO_LENGTH_MISMATCH"
	case 0xc0000008:
		return "STATUS_INVALID_HANDLE"
	case 0xc000000d:
		return "STATUS_INVALID_PARAMETER"
	case 0xc000000e:
		return "STATUS_NO_SUCH_DEVICE"
	case 0xc000000f:
		return "STATUS_NO_SUCH_FILE"
	case 0xc0000010:
		return "STATUS_INVALID_DEVICE_REQUEST"
	case 0xc0000011:
		return "STATUS_END_OF_FILE"
	case statusMoreProcessing:
		return "STATUS_MORE_PROCESSING_REQUIRED"
	case 0xc000001e:
		return "STATUS_INVALID_LOCK_SEQUENCE"
	case 0xc0000022:
		return "STATUS_ACCESS_DENIED"
	case 0xc0000023:
		return "STATUS_BUFFER_TOO_SMALL"
	case 0xc0000033:
		return "STATUS_OBJECT_NAME_INVALID"
	case 0xc0000034:
		return "STATUS_OBJECT_NAME_NOT_FOUND"
	case 0xc0000035:
		return "STATUS_OBJECT_NAME_COLLISION"
	case 0xc000003a:
		return "STATUS_OBJECT_PATH_NOT_FOUND"
	case 0xc000003b:
		return "STATUS_OBJECT_PATH_SYNTAX_BAD"
	case 0xc0000043:
		return "STATUS_SHARING_VIOLATION"
	}
	return rareStatusName(n)
}

// rareStatusNames holds the names of the less common status codes. It is read-only.
var rareStatusNames = map[uint32]string{
	0xc0000054: "STATUS_FILE_LOCK_CONFLICT",
	0xc0000055: "STATUS_LOCK_NOT_GRANTED",
	0xc0000056: "STATUS_DELETE_PENDING",
	0xc0000061: "STATUS_PRIVILEGE_NOT_HELD",
	0xc0000064: "STATUS_NO_SUCH_USER",
	0xc000006a: "STATUS_WRONG_PASSWORD",
	0xc000006d: "STATUS_LOGON_FAILURE",
	0xc000006e: "STATUS_ACCOUNT_RESTRICTION",
	0xc000006f: "STATUS_INVALID_LOGON_HOURS",
	0xc0000070: "STATUS_INVALID_WORKSTATION",
	0xc0000071: "STATUS_PASSWORD_EXPIRED",
	0xc0000072: "STATUS_ACCOUNT_DISABLED",
	0xc000007f: "STATUS_DISK_FULL",
	0xc000009a: "STATUS_INSUFFICIENT_RESOURCES",
	0xc00000ac: "STATUS_PIPE_NOT_AVAILABLE",
	0xc00000ad: "STATUS_INVALID_PIPE_STATE",
	0xc00000ae: "STATUS_PIPE_BUSY",
	0xc00000b0: "STATUS_PIPE_DISCONNECTED",
	0xc00000ba: "STATUS_FILE_IS_A_DIRECTORY",
	0xc00000bb: "STATUS_NOT_SUPPORTED",
	0xc00000c9: "STATUS_NETWORK_NAME_DELETED",
	0xc00000cc: "STATUS_BAD_NETWORK_NAME",
	0xc0000101: "STATUS_DIRECTORY_NOT_EMPTY",
	0xc0000103: "STATUS_NOT_A_DIRECTORY",
	0xc0000120: "STATUS_CANCELLED",
	0xc0000121: "STATUS_CANNOT_DELETE",
	0xc0000128: "STATUS_FILE_CLOSED",
	0xc000015b: "STATUS_LOGON_TYPE_NOT_GRANTED",
	0xc0000184: "STATUS_INVALID_DEVICE_STATE",
	0xc000019c: "STATUS_FS_DRIVER_REQUIRED",
	0xc0000203: "STATUS_USER_SESSION_DELETED",
	0xc0000205: "STATUS_INSUFF_SERVER_RESOURCES",
	0xc0000224: "STATUS_PASSWORD_MUST_CHANGE",
	0xc0000225: "STATUS_NOT_FOUND",
	0xc0000234: "STATUS_ACCOUNT_LOCKED_OUT",
	0xc0000257: "STATUS_PATH_NOT_COVERED",
	0xc000035c: "STATUS_NETWORK_SESSION_EXPIRED",
}

func rareStatusName(n uint32) string {
	if name, ok := rareStatusNames[n]; ok {
		return name
	}
	return "0x" + strconv.FormatUint(uint64(n), 16)
}

// dispositionName returns the name of a create disposition, which selects the action on an existing file ([MS-SMB2]
// 2.2.13).
func dispositionName(n uint32) string {
	names := [...]string{
		"FILE_SUPERSEDE", "FILE_OPEN", "FILE_CREATE", "FILE_OPEN_IF", "FILE_OVERWRITE", "FILE_OVERWRITE_IF",
	}
	if int64(n) < int64(len(names)) {
		return names[n]
	}
	return "UNKNOWN"
}
