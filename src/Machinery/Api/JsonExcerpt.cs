using System.Buffers;
using System.Text;
using System.Text.Json;

namespace MiniKube.Machinery.Api;

/// <summary>Chooses some members of an object, so that only they need to be decoded. The text must be valid JSON. Immutable.</summary>
public sealed class JsonExcerpt
{
    /// <summary>Empty if the whole value is chosen.</summary>
    private readonly (byte[] Name, JsonExcerpt Inner)[] _members;

    /// <param name="paths">Such as <c>spec.containers.name</c>. A path goes on in each element of a list.</param>
    public JsonExcerpt(params IEnumerable<string> paths) => _members =
    [
        .. paths.Select(path => path.Split('.', 2))
            .GroupBy(steps => steps[0], steps => steps[1..], StringComparer.Ordinal)
            .Select(member => (Encoding.UTF8.GetBytes(member.Key), new JsonExcerpt(member.SelectMany(rest => rest)))),
    ];

    /// <summary>The text of an object's metadata; <c>{}</c> if it has none.</summary>
    public static ReadOnlySpan<byte> Metadata(ReadOnlySpan<byte> json) =>
        Member(json, "metadata"u8) is { IsEmpty: false } metadata ? metadata : "{}"u8;

    /// <summary>The text of one member of an object; empty if there is no such member.</summary>
    public static ReadOnlySpan<byte> Member(ReadOnlySpan<byte> json, ReadOnlySpan<byte> name)
    {
        var cursor = new JsonCursor(json);
        cursor.Next();
        while (cursor.Next() == JsonTokenType.String)
        {
            var isFound = cursor.Text.SequenceEqual(name);
            cursor.Next();
            cursor.Skip();
            if (isFound)
                return cursor.Token;
        }

        return default;
    }

    /// <summary>Writes the object without the other members.</summary>
    public void Write(ReadOnlySpan<byte> json, IBufferWriter<byte> output)
    {
        var cursor = new JsonCursor(json);
        cursor.Next();
        WriteValue(ref cursor, output);
    }

    private void WriteValue(ref JsonCursor cursor, IBufferWriter<byte> output)
    {
        switch (cursor.Type)
        {
            case JsonTokenType.StartObject when _members.Length > 0:
                WriteMembers(ref cursor, output);
                break;
            case JsonTokenType.StartArray when _members.Length > 0:
                WriteElements(ref cursor, output);
                break;
            default:
                cursor.Skip();
                output.Write(cursor.Token);
                break;
        }
    }

    private void WriteMembers(ref JsonCursor cursor, IBufferWriter<byte> output)
    {
        var isFirst = true;
        while (cursor.Next() == JsonTokenType.String)
        {
            var name = cursor.Token;
            var inner = Find(cursor.Text);
            cursor.Next();
            if (inner is null)
            {
                cursor.Skip();
                continue;
            }

            output.Write(isFirst ? "{"u8 : ","u8);
            output.Write(name);
            output.Write(":"u8);
            inner.WriteValue(ref cursor, output);
            isFirst = false;
        }

        output.Write(isFirst ? "{}"u8 : "}"u8);
    }

    private void WriteElements(ref JsonCursor cursor, IBufferWriter<byte> output)
    {
        var isFirst = true;
        while (cursor.Next() != JsonTokenType.EndArray)
        {
            output.Write(isFirst ? "["u8 : ","u8);
            WriteValue(ref cursor, output);
            isFirst = false;
        }

        output.Write(isFirst ? "[]"u8 : "]"u8);
    }

    private JsonExcerpt? Find(ReadOnlySpan<byte> member)
    {
        foreach (var (name, inner) in _members)
        {
            if (member.SequenceEqual(name))
                return inner;
        }

        return null;
    }
}
