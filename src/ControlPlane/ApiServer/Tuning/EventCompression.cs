using System.Buffers.Binary;

namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>LZ77 with a preset dictionary of the text that Events have in common. The compressors of .NET take no dictionary, and gain
/// little on such short texts. The format is never stored or sent. A byte below 128 is the number of literal bytes that follow. Any other
/// is the length of a copy, and is followed by its position in the dictionary and the text after it.</summary>
internal static class EventCompression
{
    /// <summary>The longest text.</summary>
    public const int MaxBytes = 4096;

    private const int Copy = 128, MinCopy = sizeof(ulong), MaxCopy = MinCopy + 127, HashBits = 12;

    private static readonly ushort[] PresetPositions = IndexPreset();

    private static ReadOnlySpan<byte> Preset => """
        "reason":"SuccessfulCreate","message":"Created pod: "reason":"SuccessfulDelete","message":"Deleted pod:
        "reason":"ScalingReplicaSet","message":"Scaled up replica set "reason":"Scheduled","message":"Successfully assigned
        "reason":"Pulled","message":"Container image already present on machine and can be accessed by the pod
        "reason":"Created","message":"Container created Container started Started container Stopping container registry.k8s.io/
        mk-controller-manager replicaset-controller deployment-controller default-scheduler "type":"Warning","eventTime":"20
        ReplicaSet","namespace":"kube-system Deployment","apiVersion":"apps/v1","resourceVersion":"
        "f:action":{},"f:eventTime":{},"f:note":{},"f:regarding":{},"f:reportingController":{},events.k8s.io/v1
        {"apiVersion":"v1","kind":"Event","metadata":{"name":"","creationTimestamp":"20
        ","managedFields":[{"manager":"kubelet","operation":"Update","apiVersion":"v1","time":"20
        ","fieldsType":"FieldsV1","fieldsV1":{"f:count":{},"f:firstTimestamp":{},"f:involvedObject":{},"f:lastTimestamp":{},"f:message
        ":{},"f:reason":{},"f:reportingComponent":{},"f:reportingInstance":{},"f:source":{"f:component":{},"f:host":{}},"f:type":{}}}]
        },"involvedObject":{"kind":"Pod","namespace":"default","name":"","uid":"","fieldPath":"spec.containers{
        ","source":{"component":"kubelet","host":""},"firstTimestamp":"20","lastTimestamp":"20
        ","count":1,"type":"Normal","eventTime":null,"reportingComponent":"kubelet","reportingInstance":"
        """u8;

    /// <param name="text">Any bytes, at most <see cref="MaxBytes"/>.</param>
    public static byte[] Compress(ReadOnlySpan<byte> text)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(text.Length, MaxBytes);
        Span<byte> window = stackalloc byte[Preset.Length + text.Length];
        Span<byte> output = stackalloc byte[2 * text.Length];
        Span<ushort> positions = stackalloc ushort[1 << HashBits];
        Preset.CopyTo(window);
        text.CopyTo(window[Preset.Length..]);
        PresetPositions.CopyTo(positions);
        var (written, done) = (0, Preset.Length);
        for (int at = done; at <= window.Length - MinCopy; at = Math.Max(at + 1, done))
        {
            ref ushort known = ref positions[Hash(window[at..])];
            int from = known;
            known = (ushort)at;
            int length = Math.Min(MaxCopy, window[from..at].CommonPrefixLength(window[at..]));
            if (length < MinCopy)
                continue;
            written += WriteLiterals(window[done..at], output[written..]);
            output[written] = (byte)(Copy + length - MinCopy);
            BinaryPrimitives.WriteUInt16LittleEndian(output[(written + 1)..], (ushort)from);
            (written, done) = (written + 3, at + length);
        }
        written += WriteLiterals(window[done..], output[written..]);
        return output[..written].ToArray();
    }

    public static byte[] Expand(ReadOnlySpan<byte> compressed)
    {
        Span<byte> window = stackalloc byte[Preset.Length + MaxBytes];
        Preset.CopyTo(window);
        int end = Preset.Length;
        while (compressed is [var code, .. var rest])
        {
            ReadOnlySpan<byte> part = code < Copy
                ? rest[..code]
                : window.Slice(BinaryPrimitives.ReadUInt16LittleEndian(rest), code - Copy + MinCopy);
            part.CopyTo(window[end..]);
            end += part.Length;
            compressed = rest[(code < Copy ? code : sizeof(ushort))..];
        }
        return window[Preset.Length..end].ToArray();
    }

    private static int WriteLiterals(ReadOnlySpan<byte> literals, Span<byte> output)
    {
        int written = 0;
        while (!literals.IsEmpty)
        {
            int length = Math.Min(literals.Length, Copy - 1);
            output[written] = (byte)length;
            literals[..length].CopyTo(output[(written + 1)..]);
            written += 1 + length;
            literals = literals[length..];
        }
        return written;
    }

    private static int Hash(ReadOnlySpan<byte> text) =>
        (int)(unchecked(BinaryPrimitives.ReadUInt64LittleEndian(text) * 0x9E3779B97F4A7C15) >> (64 - HashBits));

    private static ushort[] IndexPreset()
    {
        var positions = new ushort[1 << HashBits];
        for (int at = 0; at <= Preset.Length - MinCopy; at++)
            positions[Hash(Preset[at..])] = (ushort)at;
        return positions;
    }
}
