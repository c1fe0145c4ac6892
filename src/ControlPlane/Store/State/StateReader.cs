using System.Buffers.Binary;
using Etcdserverpb;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.Store.V1;

namespace MiniKube.ControlPlane.Store.State;

/// <summary>A key of a saved state with all its versions.</summary>
internal readonly record struct RestoredKey(byte[] Key, KeyVersion[] Versions);

/// <summary>Reads what <see cref="StateWriter"/> wrote.</summary>
/// <param name="source">It stays open.</param>
/// <param name="takeValue">Receives the value of each version, before its key is returned.</param>
/// <remarks>Throws <see cref="InvalidDataException"/> or <see cref="EndOfStreamException"/> for anything else.</remarks>
internal sealed class StateReader(Stream source, Action<KeyVersion, ReadOnlySpan<byte>> takeValue)
{
    private const int MaxField = 1 << 30;

    private readonly List<KeyVersion> _versions = [];
    private byte[] _buffer = new byte[64 << 10];
    private ReadOnlyMemory<byte> _unread;

    public async Task<StateHead> ReadHeadAsync(CancellationToken cancellationToken)
    {
        var magic = await ReadAsync(StateWriter.Magic.Length, cancellationToken);
        if (!magic.Span.SequenceEqual(StateWriter.Magic)) throw new InvalidDataException("not a state of this store");
        var size = ToInt(await ReadAsync(4, cancellationToken));
        return ParseHead((await ReadAsync(size, cancellationToken)).Span);
    }

    /// <summary>Null at the end of the state.</summary>
    public async ValueTask<RestoredKey?> ReadKeyAsync(CancellationToken cancellationToken)
    {
        var size = ToInt(await ReadAsync(4, cancellationToken));
        if (size == 0) return null;
        var keyLength = ToInt(await ReadAsync(4, cancellationToken));
        var key = (await ReadAsync(keyLength, cancellationToken)).ToArray();
        _versions.Clear();
        for (var left = ToInt(await ReadAsync(4, cancellationToken)); left > 0; left--)
        {
            var version = ParseVersion((await ReadAsync(StateWriter.VersionSize, cancellationToken)).Span);
            if (version.ValueLength != 0) takeValue(version, (await ReadAsync(version.ValueLength, cancellationToken)).Span);
            _versions.Add(version);
        }

        KeyVersion[] versions = [.. _versions];
        return size == StateWriter.FrameLength(key, versions)
            ? new RestoredKey(key, versions)
            : throw new InvalidDataException("a key does not match the length of its frame in the state");
    }

    /// <summary>The next bytes, which are valid until the next call.</summary>
    private async ValueTask<ReadOnlyMemory<byte>> ReadAsync(int size, CancellationToken cancellationToken)
    {
        if (size is < 0 or > MaxField) throw new InvalidDataException($"invalid field of {size} bytes in the state");
        while (_unread.Length < size)
        {
            // Allocate only for bytes that have arrived, because the length may be wrong.
            if (_unread.Length == _buffer.Length) _buffer = new byte[_buffer.Length * 2];
            _unread.CopyTo(_buffer);
            var read = await source.ReadAtLeastAsync(_buffer.AsMemory(_unread.Length), 1, cancellationToken: cancellationToken);
            _unread = _buffer.AsMemory(0, _unread.Length + read);
        }

        var taken = _unread[..size];
        _unread = _unread[size..];
        return taken;
    }

    private static int ToInt(ReadOnlyMemory<byte> bytes) => BinaryPrimitives.ReadInt32LittleEndian(bytes.Span);

    private static StateHead ParseHead(ReadOnlySpan<byte> frame)
    {
        var (revision, compacted) = (TakeLong(ref frame), TakeLong(ref frame));
        var alarms = new AlarmMember[TakeCount(ref frame, 12)];
        for (var i = 0; i < alarms.Length; i++)
        {
            alarms[i] = new AlarmMember { MemberID = (ulong)TakeLong(ref frame), Alarm = (AlarmType)TakeInt(ref frame) };
        }

        var leases = new (long, long)[TakeCount(ref frame, 16)];
        for (var i = 0; i < leases.Length; i++) leases[i] = (TakeLong(ref frame), TakeLong(ref frame));
        var auth = frame.IsEmpty
            ? AuthState.Initial
            : AuthState.FromRecord(AuthRecord.Parser.ParseFrom(Take(ref frame, TakeInt(ref frame))));
        var renewals = new (long, long)[frame.IsEmpty ? 0 : TakeCount(ref frame, 16)];
        for (var i = 0; i < renewals.Length; i++) renewals[i] = (TakeLong(ref frame), TakeLong(ref frame));
        var ancestry = Ancestry.Parser.ParseFrom(frame);
        return new StateHead(revision, compacted, alarms, leases, auth) { Renewals = renewals, Ancestry = ancestry };
    }

    private static KeyVersion ParseVersion(ReadOnlySpan<byte> frame) => new(
        TakeLong(ref frame), TakeInt(ref frame), TakeInt(ref frame), TakeLong(ref frame), TakeLong(ref frame), TakeLong(ref frame),
        (int)TakeLong(ref frame));

    private static ReadOnlySpan<byte> Take(ref ReadOnlySpan<byte> frame, int size)
    {
        if (size < 0 || size > frame.Length) throw new InvalidDataException("a field extends beyond its frame in the state");
        var taken = frame[..size];
        frame = frame[size..];
        return taken;
    }

    /// <summary>The number of elements that follow, each of at least that many bytes.</summary>
    private static int TakeCount(ref ReadOnlySpan<byte> frame, int size)
    {
        var count = TakeInt(ref frame);
        return count >= 0 && count <= frame.Length / size
            ? count
            : throw new InvalidDataException("more elements than fit into their frame in the state");
    }

    private static int TakeInt(ref ReadOnlySpan<byte> frame) => BinaryPrimitives.ReadInt32LittleEndian(Take(ref frame, 4));

    private static long TakeLong(ref ReadOnlySpan<byte> frame) => BinaryPrimitives.ReadInt64LittleEndian(Take(ref frame, 8));
}
