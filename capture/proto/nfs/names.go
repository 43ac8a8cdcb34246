package nfs

import "strconv"

// These are the procedures of version 3 (RFC 1813 3.3) whose arguments the parser reads.
const (
	v3Lookup  = 3
	v3Read    = 6
	v3Write   = 7
	v3Create  = 8
	v3Mkdir   = 9
	v3Symlink = 10
	v3Mknod   = 11
	v3Remove  = 12
	v3Rmdir   = 13
	v3Rename  = 14
	v3Link    = 15
	v3Commit  = 21
)

// Procedures of version 2 (RFC 1094 2.2).
const (
	v2Lookup  = 4
	v2Read    = 6
	v2Write   = 8
	v2Create  = 9
	v2Remove  = 10
	v2Rename  = 11
	v2Link    = 12
	v2Symlink = 13
	v2Mkdir   = 14
	v2Rmdir   = 15
)

// v3ProcedureNames is indexed by procedure number and never modified.
var v3ProcedureNames = [...]string{
	"null", "getattr", "setattr", "lookup", "access", "readlink",
	"read", "write", "create", "mkdir", "symlink", "mknod", "remove",
	"rmdir", "rename", "link", "readdir", "readdirplus", "fsstat", "fsinfo", "pathconf", "commit",
}

// v2ProcedureNames is indexed by procedure number and never modified.
var v2ProcedureNames = [...]string{
	"null", "getattr", "setattr", "root", "lookup", "readlink",
	"read", "writecache", "write", "create", "remove", "rename", "link",
	"symlink", "mkdir", "rmdir", "readdir", "statfs",
}

// v4OperationNames lists the operations from number 3 on (RFC 7530 16, RFC 8881 18). It is never modified.
var v4OperationNames = [...]string{
	"access", "close", "commit", "create", "delegpurge", "delegreturn",
	"getattr", "getfh", "link", "lock", "lockt", "locku", "lookup",
	"lookupp", "nverify", "open", "openattr", "open_confirm",
	"open_downgrade", "putfh", "putpubfh", "putrootfh", "read", "readdir",
	"readlink", "remove", "rename", "renew", "restorefh",
	"savefh", "secinfo", "setattr", "setclientid", "setclientid_confirm", "verify",
	"write", "release_lockowner", "backchannel_ctl",
	"bind_conn_to_session", "exchange_id", "create_session", "destroy_session",
	"free_stateid", "get_dir_delegation", "getdeviceinfo", "getdevicelist", "layoutcommit", "layoutget", "layoutreturn",
	"secinfo_no_name", "sequence", "set_ssv", "test_stateid", "want_delegation", "destroy_clientid", "reclaim_complete",
}

const firstV4Operation = 3

// ProcedureName returns the name of a procedure or, in version 4, of an operation.
func ProcedureName(version, n uint32) string {
	names := v3ProcedureNames[:]
	switch {
	case version == 2:
		names = v2ProcedureNames[:]
	case version >= 4:
		if n == 0 {
			return "null"
		}
		names = v4OperationNames[:]
		n -= firstV4Operation
	}
	if n < uint32(len(names)) {
		return names[n]
	}
	return strconv.Itoa(int(n))
}

// Procedure looks up a procedure by name. It returns one number for versions 2 and 3, because rules do not distinguish
// them. That is the number in version 3, or in version 2 if only version 2 has the name. It also returns the number of
// the operation in version 4. inV2or3 and inV4 report whether each number was found.
func Procedure(name string) (v2or3, v4 uint32, inV2or3, inV4 bool) {
	for i, s := range v3ProcedureNames {
		if s == name {
			v2or3 = uint32(i)
			inV2or3 = true
		}
	}
	if !inV2or3 {
		for i, s := range v2ProcedureNames {
			if s == name {
				v2or3 = uint32(i)
				inV2or3 = true
			}
		}
	}
	for i, s := range v4OperationNames {
		if s == name {
			v4 = uint32(i) + firstV4Operation
			inV4 = true
		}
	}
	if name == "null" {
		v4, inV4 = 0, true
	}
	return v2or3, v4, inV2or3, inV4
}

// StatusName returns the name of a status (RFC 1813 2.6, RFC 7530 13.1), or its number if it is uncommon.
func StatusName(n uint32) string {
	switch n {
	case 0:
		return "OK"
	case 1:
		return "ERR_PERM"
	case 2:
		return "ERR_NOENT"
	case 5:
		return "ERR_IO"
	case 13:
		return "ERR_ACCES"
	case 17:
		return "ERR_EXIST"
	case 18:
		return "ERR_XDEV"
	case 20:
		return "ERR_NOTDIR"
	case 21:
		return "ERR_ISDIR"
	case 22:
		return "ERR_INVAL"
	case 27:
		return "ERR_FBIG"
	case 28:
		return "ERR_NOSPC"
	case 30:
		return "ERR_ROFS"
	case 63:
		return "ERR_NAMETOOLONG"
	case 66:
		return "ERR_NOTEMPTY"
	case 69:
		return "ERR_DQUOT"
	case 70:
		return "ERR_STALE"
	case 10001:
		return "ERR_BADHANDLE"
	case 10004:
		return "ERR_NOTSUPP"
	case 10006:
		return "ERR_SERVERFAULT"
	case 10008:
		return "ERR_DELAY"
	case 10022:
		return "ERR_STALE_CLIENTID"
	}
	return strconv.Itoa(int(n))
}
