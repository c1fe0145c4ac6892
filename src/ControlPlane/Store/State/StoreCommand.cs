using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Etcdserverpb;
using Google.Protobuf;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.Store.V1;

namespace MiniKube.ControlPlane.Store.State;

/// <summary>The kind of request in a log entry. The numbers are stored in logs, so never reuse one.</summary>
internal enum CommandKind : byte
{
    Put = 1,
    DeleteRange = 2,
    Txn = 3,
    Compact = 4,
    LeaseGrant = 5,
    LeaseRevoke = 6,
    LeaseRenew = 7,
    Alarm = 8,

    /// <summary>Ends a lease that has expired, unless it was renewed in the meantime.</summary>
    LeaseExpire = 9,
    CompleteRestore = 10,
    AuthEnable = 20,
    AuthDisable = 21,
    GrantToken = 22,
    UserAdd = 23,
    UserDelete = 24,
    UserChangePassword = 25,
    UserGrantRole = 26,
    UserRevokeRole = 27,
    RoleAdd = 28,
    RoleDelete = 29,
    RoleGrantPermission = 30,
    RoleRevokePermission = 31,

    /// <summary>Precedes another kind, together with the caller; see <see cref="StoreCommand"/>.</summary>
    Signed = 64,
}

/// <summary>
/// The bytes of a log entry: the kind, followed by etcd's request message. If the caller matters, this is preceded by <see
/// cref="CommandKind.Signed"/>, the revision of users and roles, and the length and name of the user.
/// </summary>
internal static class StoreCommand
{
    private const int SignatureSize = 13;

    /// <summary>A request without a caller, which is refused while authentication is enabled.</summary>
    public static Proposal Encode(IMessage request)
    {
        var size = request.CalculateSize();
        var command = new Proposal(1 + size);
        command.Body[0] = (byte)KindOf(request);
        request.WriteTo(command.Body[1..]);
        return command;
    }

    /// <summary>A request in a caller's name.</summary>
    public static Proposal Encode(IMessage request, in Caller caller)
    {
        if (caller.IsAnonymous) return Encode(request);
        var size = request.CalculateSize();
        var name = Encoding.UTF8.GetByteCount(caller.User);
        var command = new Proposal(SignatureSize + name + 1 + size);
        var bytes = command.Body;
        bytes[0] = (byte)CommandKind.Signed;
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[1..], caller.Revision);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[9..], name);
        Encoding.UTF8.GetBytes(caller.User, bytes[SignatureSize..]);
        bytes[SignatureSize + name] = (byte)KindOf(request);
        request.WriteTo(bytes[(SignatureSize + name + 1)..]);
        return command;
    }

    /// <summary>Returns the request and its caller, who is nobody if the entry does not contain one.</summary>
    /// <exception cref="InvalidDataException">This version does not know the kind of request.</exception>
    public static IMessage Decode(ReadOnlyMemory<byte> entry, out Caller caller)
    {
        if (entry.IsEmpty) throw new InvalidDataException("empty log entry");
        caller = default;
        if (entry.Span[0] == (byte)CommandKind.Signed) entry = TakeSignature(entry, out caller);
        var kind = (CommandKind)entry.Span[0];
        var body = new ReadOnlySequence<byte>(entry[1..]);
        return kind switch
        {
            CommandKind.Put => RequestReader.ReadPut(entry[1..]),
            CommandKind.DeleteRange => DeleteRangeRequest.Parser.ParseFrom(body),
            CommandKind.Txn => RequestReader.ReadTxn(entry[1..]),
            CommandKind.Compact => CompactionRequest.Parser.ParseFrom(body),
            CommandKind.LeaseGrant => LeaseGrantRequest.Parser.ParseFrom(body),
            CommandKind.LeaseRevoke => LeaseRevokeRequest.Parser.ParseFrom(body),
            CommandKind.LeaseRenew => LeaseKeepAliveRequest.Parser.ParseFrom(body),
            CommandKind.Alarm => AlarmRequest.Parser.ParseFrom(body),
            CommandKind.LeaseExpire => LeaseEnd.Parser.ParseFrom(body),
            CommandKind.CompleteRestore => RestoreCompletion.Parser.ParseFrom(body),
            _ => DecodeAuth(kind, body),
        };
    }

    private static CommandKind KindOf(IMessage request) => request switch
    {
        PutRequest => CommandKind.Put,
        TxnRequest => CommandKind.Txn,
        DeleteRangeRequest => CommandKind.DeleteRange,
        LeaseKeepAliveRequest => CommandKind.LeaseRenew,
        CompactionRequest => CommandKind.Compact,
        LeaseGrantRequest => CommandKind.LeaseGrant,
        LeaseRevokeRequest => CommandKind.LeaseRevoke,
        LeaseEnd => CommandKind.LeaseExpire,
        AlarmRequest => CommandKind.Alarm,
        RestoreCompletion => CommandKind.CompleteRestore,
        AuthEnableRequest => CommandKind.AuthEnable,
        AuthDisableRequest => CommandKind.AuthDisable,
        TokenGrant => CommandKind.GrantToken,
        AuthUserAddRequest => CommandKind.UserAdd,
        AuthUserDeleteRequest => CommandKind.UserDelete,
        AuthUserChangePasswordRequest => CommandKind.UserChangePassword,
        AuthUserGrantRoleRequest => CommandKind.UserGrantRole,
        AuthUserRevokeRoleRequest => CommandKind.UserRevokeRole,
        AuthRoleAddRequest => CommandKind.RoleAdd,
        AuthRoleDeleteRequest => CommandKind.RoleDelete,
        AuthRoleGrantPermissionRequest => CommandKind.RoleGrantPermission,
        AuthRoleRevokePermissionRequest => CommandKind.RoleRevokePermission,
        _ => throw new ArgumentException($"{request.GetType().Name} does not go through the log", nameof(request)),
    };

    private static IMessage DecodeAuth(CommandKind kind, ReadOnlySequence<byte> body) => kind switch
    {
        CommandKind.AuthEnable => AuthEnableRequest.Parser.ParseFrom(body),
        CommandKind.AuthDisable => AuthDisableRequest.Parser.ParseFrom(body),
        CommandKind.GrantToken => TokenGrant.Parser.ParseFrom(body),
        CommandKind.UserAdd => AuthUserAddRequest.Parser.ParseFrom(body),
        CommandKind.UserDelete => AuthUserDeleteRequest.Parser.ParseFrom(body),
        CommandKind.UserChangePassword => AuthUserChangePasswordRequest.Parser.ParseFrom(body),
        CommandKind.UserGrantRole => AuthUserGrantRoleRequest.Parser.ParseFrom(body),
        CommandKind.UserRevokeRole => AuthUserRevokeRoleRequest.Parser.ParseFrom(body),
        CommandKind.RoleAdd => AuthRoleAddRequest.Parser.ParseFrom(body),
        CommandKind.RoleDelete => AuthRoleDeleteRequest.Parser.ParseFrom(body),
        CommandKind.RoleGrantPermission => AuthRoleGrantPermissionRequest.Parser.ParseFrom(body),
        CommandKind.RoleRevokePermission => AuthRoleRevokePermissionRequest.Parser.ParseFrom(body),
        _ => throw new InvalidDataException($"log entry of unknown kind {(byte)kind}"),
    };

    private static ReadOnlyMemory<byte> TakeSignature(ReadOnlyMemory<byte> entry, out Caller caller)
    {
        if (entry.Length <= SignatureSize) throw new InvalidDataException("a signed log entry is truncated");
        var name = BinaryPrimitives.ReadInt32LittleEndian(entry.Span[9..]);
        if (name < 0 || name >= entry.Length - SignatureSize) throw new InvalidDataException("a signed log entry is truncated");
        caller = new Caller(
            Encoding.UTF8.GetString(entry.Span.Slice(SignatureSize, name)), BinaryPrimitives.ReadUInt64LittleEndian(entry.Span[1..]));
        return entry[(SignatureSize + name)..];
    }
}
