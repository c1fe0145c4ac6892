using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>An object that the server sent and that cannot be decoded. Lists and watches report it and go on.</summary>
/// <param name="Key"><c>namespace/name</c>, or <c>name</c>; empty if not even that can be decoded.</param>
public sealed record UnreadableObject(string Key, string Reason);

/// <summary>What identifies an object, read without the rest of it.</summary>
internal sealed record ObjectHead(string Namespace, string Name, string Uid, string ResourceVersion)
{
    /// <summary>The maximum size in bytes of a resource version or continue token, which clients keep and send back.</summary>
    public const int LongestText = 16 * 1024;

    public string Key => Namespace.Length == 0 ? Name : $"{Namespace}/{Name}";

    /// <summary>The object, or null and why it cannot be decoded.</summary>
    public static T? TryRead<T>(ReadOnlySpan<byte> json, ObjectFormat<T> format, out UnreadableObject? unreadable)
        where T : class
    {
        try
        {
            unreadable = null;
            return format.Decode(json);
        }
        catch (Exception e)
        {
            // Whatever a converter throws on hostile content concerns this object alone.
            return Of(json).Substitute(format, LongText.Shorten(e.Message), out unreadable);
        }
    }

    /// <summary>Returns a placeholder for an object that cannot be decoded, or null if the object is to be reported instead.</summary>
    public T? Substitute<T>(ObjectFormat<T> format, string reason, out UnreadableObject? unreadable)
        where T : class
    {
        unreadable = new UnreadableObject(Key, reason);
        if (format.KeptUnreadable is null || Uid.Length == 0) return null;
        format.KeptUnreadable(unreadable);
        unreadable = null;
        return As(format);
    }

    public static ObjectHead Of(ReadOnlySpan<byte> json)
    {
        var found = new Dictionary<string, string>(StringComparer.Ordinal);
        try
        {
            var reader = new Utf8JsonReader(json, ApiJson.Reading);
            reader.Read();
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                var isMetadata = reader.ValueTextEquals("metadata"u8);
                reader.Read();
                if (isMetadata && reader.TokenType == JsonTokenType.StartObject) ReadTexts(ref reader, found);
                else reader.Skip();
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // What was read so far has to do.
        }

        return new ObjectHead(Text("namespace"), Text("name"), Text("uid"), Text("resourceVersion"));

        string Text(string member) => found.GetValueOrDefault(member, "");
    }

    /// <summary>An object with nothing but its identity.</summary>
    public T As<T>(ObjectFormat<T> format) => format.Decode(Encoding.UTF8.GetBytes(new JsonObject
    {
        ["metadata"] = new JsonObject { ["name"] = Name, ["namespace"] = Namespace, ["uid"] = Uid, ["resourceVersion"] = ResourceVersion },
    }.ToJsonString()));

    private static void ReadTexts(ref Utf8JsonReader reader, Dictionary<string, string> found)
    {
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.GetString()!;
            reader.Read();
            var isWanted = name is "namespace" or "name" or "uid" or "resourceVersion";
            if (isWanted && reader is { TokenType: JsonTokenType.String, ValueSpan.Length: <= LongestText })
                found[name] = reader.GetString()!;
            else reader.Skip();
        }
    }
}
