using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>The sizes that a client gives its terminal: JSON objects, one after the other, in pieces of any length. They are read and
/// written anew, because the runtime collects what it gets until it makes sense, however much that is. Not thread-safe.</summary>
public sealed class TerminalSizes
{
    private const int MaxLength = 256;
    private readonly List<byte> _begun = [];

    /// <returns>The last size that this piece completes, in the form that the runtime expects. Null if there is none.</returns>
    /// <exception cref="InvalidDataException">The data are not terminal sizes.</exception>
    public byte[]? ReadLast(ReadOnlySpan<byte> piece)
    {
        byte[]? last = null;
        foreach (var one in piece)
        {
            _begun.Add(one);
            if (one == (byte)'}')
            {
                last = [.. _begun];
                _begun.Clear();
            }
            else if (_begun.Count == MaxLength) throw new InvalidDataException("this is not the size of a terminal");
        }
        return last is null ? null : Rewrite(last);
    }

    private static byte[] Rewrite(byte[] text)
    {
        try
        {
            using var size = JsonDocument.Parse(text);
            return Encoding.UTF8.GetBytes(
                new JsonObject { ["Width"] = Number(size, "Width"), ["Height"] = Number(size, "Height") }.ToJsonString());
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new InvalidDataException("this is not the size of a terminal", e);
        }
    }

    private static ushort Number(JsonDocument size, string name)
    {
        foreach (var member in size.RootElement.EnumerateObject())
        {
            if (member.Name.Equals(name, StringComparison.OrdinalIgnoreCase) && member.Value.TryGetUInt16(out var number)) return number;
        }
        return 0;
    }
}
