using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;

/// <summary>The compact form of a signed JSON Web Token. The algorithm is that of the key; the header only has to match it.</summary>
internal static class SignedToken
{
    public static string Write(JsonObject claims, TokenKey key)
    {
        var header = new JsonObject { ["alg"] = key.Algorithm, ["kid"] = key.Id };
        var signed = $"{Encode(header)}.{Encode(claims)}";
        return $"{signed}.{Base64Url.EncodeToString(key.Sign(Encoding.ASCII.GetBytes(signed)))}";
    }

    /// <summary>The unverified claims, or null if the text is not such a token.</summary>
    public static JsonObject? Peek(string token)
    {
        var parts = token.Split('.');
        return parts.Length == 3 && Decode(parts[0]) is not null ? Decode(parts[1]) : null;
    }

    /// <summary>The unverified header, or null.</summary>
    public static JsonObject? Header(string token) => Decode(token.Split('.')[0]);

    /// <summary>Whether the token was signed with one of the keys. If its header names a known key, only that key is tried.</summary>
    public static bool IsSignedBy(string token, IReadOnlyList<TokenKey> keys)
    {
        var end = token.LastIndexOf('.');
        if (end < 0 || Decode(token[..token.IndexOf('.')]) is not { } header) return false;
        if (!Base64Url.IsValid(token.AsSpan(end + 1))) return false;
        var signature = Base64Url.DecodeFromChars(token.AsSpan(end + 1));
        // Spaces and padding would give one token many spellings, which could fill the caches of those who review it.
        if (!token.AsSpan(end + 1).TrimEnd("\r\n").SequenceEqual(Base64Url.EncodeToString(signature))) return false;
        var data = Encoding.ASCII.GetBytes(token[..end]);
        var (algorithm, kid) = (Text(header, "alg"), Text(header, "kid"));
        var candidates = keys.Where(k => k.Algorithm == algorithm).ToList();
        var named = candidates.Where(k => k.Id == kid).ToList();
        foreach (var key in named.Count > 0 ? named : candidates)
        {
            if (key.Verify(data, signature)) return true;
        }

        return false;
    }

    private static string Encode(JsonObject part) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(part.ToJsonString()));

    private static JsonObject? Decode(string part)
    {
        try
        {
            return JsonTree.Parse(Base64Url.DecodeFromChars(part)) as JsonObject;
        }
        catch (Exception e) when (e is FormatException or JsonException)
        {
            return null;
        }
    }

    private static string? Text(JsonObject header, string name) =>
        header[name] is JsonValue v && v.TryGetValue<string>(out var text) ? text : null;
}
