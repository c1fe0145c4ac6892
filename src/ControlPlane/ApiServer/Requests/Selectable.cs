using System.Text;
using System.Text.Json;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>Creates field selectors from paths.</summary>
public static class Selectable
{
    /// <summary>
    /// One entry per path (<c>spec.nodeName</c>); <c>path=value</c> gives the value of an absent member, which is empty otherwise.
    /// </summary>
    public static IReadOnlyDictionary<string, Func<JsonElement, string>> Of(params string[] paths)
    {
        var fields = new Dictionary<string, Func<JsonElement, string>>(StringComparer.Ordinal);
        foreach (string path in paths)
        {
            string[] parts = path.Split('=');
            byte[][] steps = [.. parts[0].Split('.').Select(Encoding.UTF8.GetBytes)];
            string absent = parts.Length > 1 ? parts[1] : "";
            fields[parts[0]] = obj => At(obj, steps, absent);
        }
        return fields;
    }

    private static string At(JsonElement value, byte[][] steps, string absent)
    {
        foreach (byte[] step in steps)
            if (value.ValueKind != JsonValueKind.Object || !value.TryGetProperty(step, out value))
                return absent;
        return value.ValueKind switch
        {
            JsonValueKind.String => value.GetString()!,
            JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
            _ => absent,
        };
    }
}
