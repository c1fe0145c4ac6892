using System.Buffers;
using System.Buffers.Binary;
using Etcdserverpb;
using Google.Protobuf;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.Store.V1;

namespace MiniKube.ControlPlane.Store.State;

/// <summary>Everything in a state except its keys.</summary>
internal sealed record StateHead(
    long Revision, long CompactRevision, IReadOnlyList<AlarmMember> Alarms, IReadOnlyList<(long Id, long Ttl)> Leases, AuthState Auth)
{
    /// <summary>
    /// How often each lease was renewed; leases that never were are left out. Written late, because older versions do not have it.
    /// </summary>
    public IReadOnlyList<(long Id, long Count)> Renewals { get; init; } = [];

    /// <summary>Fills the rest of the frame, which older versions ignore.</summary>
    public Ancestry Ancestry { get; init; } = new();
}

/// <summary>
/// Writes a state: a magic number, followed by frames that start with their length. The first frame is the head, then there is one for each
/// key, and an empty frame marks the end. Numbers are little-endian and of fixed size. The history of one key can take gigabytes,
/// so it is written and read one version at a time, and the length of its frame is capped.
/// </summary>
internal static class StateWriter
{
    public const int VersionSize = 48;

    private const int FlushAt = 256 * 1024;

    public static ReadOnlySpan<byte> Magic => "MKSTATE1"u8;

    public static async Task WriteAsync(Stream target, StateHead head, MvccView view, CancellationToken cancellationToken)
    {
        var buffer = new ArrayBufferWriter<byte>();
        buffer.Write(Magic);
        WriteHead(buffer, head);
        var cursor = new KeyCursor(view.Root, KeyRange.All);
        while (cursor.MoveNext())
        {
            var history = cursor.Current;
            var count = BeginKey(buffer, history.Key, history.Until(view.Revision));
            for (var i = 0; i < count; i++)
            {
                WriteWithValue(buffer, history.Versions[i], view.Values);
                if (buffer.WrittenCount < FlushAt) continue;
                await target.WriteAsync(buffer.WrittenMemory, cancellationToken);
                buffer.ResetWrittenCount();
            }
        }

        WriteInt(buffer, 0);
        await target.WriteAsync(buffer.WrittenMemory, cancellationToken);
    }

    public static int FrameLength(byte[] key, ReadOnlySpan<KeyVersion> versions)
    {
        long size = 4 + key.Length + 4;
        foreach (var version in versions) size += VersionSize + version.ValueLength;
        return int.CreateSaturating(size);
    }

    private static void WriteHead(ArrayBufferWriter<byte> buffer, StateHead head)
    {
        var auth = head.Auth.ToRecord().ToByteArray();
        var ancestry = head.Ancestry.ToByteArray();
        WriteInt(
            buffer,
            (8 * 2) + 4 + (12 * head.Alarms.Count) + 4 + (16 * head.Leases.Count) + 4 + auth.Length + 4 + (16 * head.Renewals.Count)
                + ancestry.Length);
        WriteLong(buffer, head.Revision);
        WriteLong(buffer, head.CompactRevision);
        WriteInt(buffer, head.Alarms.Count);
        foreach (var alarm in head.Alarms)
        {
            WriteLong(buffer, (long)alarm.MemberID);
            WriteInt(buffer, (int)alarm.Alarm);
        }

        WriteInt(buffer, head.Leases.Count);
        foreach (var (id, ttl) in head.Leases)
        {
            WriteLong(buffer, id);
            WriteLong(buffer, ttl);
        }

        WriteInt(buffer, auth.Length);
        buffer.Write(auth);
        WriteInt(buffer, head.Renewals.Count);
        foreach (var (id, count) in head.Renewals)
        {
            WriteLong(buffer, id);
            WriteLong(buffer, count);
        }

        buffer.Write(ancestry);
    }

    /// <returns>The number of versions that must follow.</returns>
    private static int BeginKey(ArrayBufferWriter<byte> buffer, byte[] key, ReadOnlySpan<KeyVersion> versions)
    {
        WriteInt(buffer, FrameLength(key, versions));
        WriteInt(buffer, key.Length);
        buffer.Write(key);
        WriteInt(buffer, versions.Length);
        return versions.Length;
    }

    private static void WriteWithValue(ArrayBufferWriter<byte> buffer, in KeyVersion version, IValueTier values)
    {
        WriteVersion(buffer.GetSpan(VersionSize), version);
        buffer.Advance(VersionSize);
        if (version.ValueLength == 0) return;
        var value = values.Read(version.ValueId) ?? throw new InvalidDataException($"the value of revision {version.Main} is missing");
        buffer.Write(value.Span);
    }

    private static void WriteVersion(Span<byte> target, in KeyVersion version)
    {
        BinaryPrimitives.WriteInt64LittleEndian(target, version.Main);
        BinaryPrimitives.WriteInt32LittleEndian(target[8..], version.Sub);
        BinaryPrimitives.WriteInt32LittleEndian(target[12..], version.Ordinal);
        BinaryPrimitives.WriteInt64LittleEndian(target[16..], version.CreateRevision);
        BinaryPrimitives.WriteInt64LittleEndian(target[24..], version.Version);
        BinaryPrimitives.WriteInt64LittleEndian(target[32..], version.Lease);
        BinaryPrimitives.WriteInt64LittleEndian(target[40..], version.ValueLength);
    }

    private static void WriteInt(ArrayBufferWriter<byte> buffer, int value)
    {
        BinaryPrimitives.WriteInt32LittleEndian(buffer.GetSpan(4), value);
        buffer.Advance(4);
    }

    private static void WriteLong(ArrayBufferWriter<byte> buffer, long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(buffer.GetSpan(8), value);
        buffer.Advance(8);
    }
}
