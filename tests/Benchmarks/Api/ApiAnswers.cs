using System.Buffers.Binary;
using System.Buffers.Text;
using System.Text;
using MiniKube.Benchmarks.Store.Load;

namespace MiniKube.Benchmarks.Api;

/// <summary>Checks lists and watch events without decoding their objects, which would take more time than the server needs.</summary>
internal static class ApiAnswers
{
    private const int Raw = 2, Items = 2, Metadata = 1, Name = 1, Spec = 2, Status = 3;

    /// <summary>The number of different pods in a protobuf list that have a name, a spec and a status.</summary>
    /// <exception cref="InvalidDataException">The body is not a complete list of pods in protobuf.</exception>
    public static int CountPods(ReadOnlySpan<byte> body)
    {
        HashSet<string> names = [];
        try
        {
            if (!body.StartsWith("k8s\0"u8) || !Field(Field(body[4..], 1), 2).SequenceEqual("PodList"u8))
                throw new InvalidDataException("the response is not a PodList in protobuf");
            for (var list = Field(body[4..], Raw); WireFields.TryNext(ref list, out var number, out var pod);)
            {
                if (number == Items && !Field(pod, Spec).IsEmpty && !Field(pod, Status).IsEmpty)
                    names.Add(Encoding.UTF8.GetString(Field(Field(pod, Metadata), Name)));
            }
        }
        catch (Exception e) when (e is ArgumentOutOfRangeException or IndexOutOfRangeException)
        {
            throw new InvalidDataException("the list is cut off", e);
        }

        return names.Count(name => name.Length > 0);
    }

    /// <summary>Takes the first event from the stream, if it is complete.</summary>
    /// <param name="stamp">The annotation <c>stamp</c> of a modified object; null for the other types of events.</param>
    /// <exception cref="InvalidDataException">A modified object does not have the annotation.</exception>
    public static bool TryReadEvent(ref ReadOnlySpan<byte> stream, bool protobuf, out long? stamp)
    {
        stamp = null;
        var length = !protobuf ? stream.IndexOf((byte)'\n') + 1 : stream.Length < 4 ? 0 : 4 + BinaryPrimitives.ReadInt32BigEndian(stream);
        if (length == 0 || length > stream.Length) return false;
        var frame = stream[(protobuf ? 4 : 0)..length];
        stream = stream[length..];
        if (!frame.StartsWith(protobuf ? "\n\bMODIFIED"u8 : "{\"type\":\"MODIFIED\""u8)) return true;
        var key = protobuf ? "\n\u0005stamp\u0012"u8 : "\"stamp\":"u8;
        var at = frame.IndexOf(key);
        // One byte precedes the digits: their length in protobuf, a quote in JSON.
        var value = at < 0 ? default : protobuf ? frame.Slice(at + key.Length + 1, frame[at + key.Length]) : frame[(at + key.Length + 1)..];
        stamp = Utf8Parser.TryParse(value, out long number, out _) ? number : throw new InvalidDataException("an event has no stamp");
        return true;
    }

    private static ReadOnlySpan<byte> Field(ReadOnlySpan<byte> message, int wanted)
    {
        while (WireFields.TryNext(ref message, out var number, out var content))
        {
            if (number == wanted) return content;
        }

        return default;
    }
}
