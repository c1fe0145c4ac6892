using System.Text;
using System.Text.Json;

namespace MiniKube.Node.Kubelet.Images;

/// <summary>Credentials in pull secrets (<c>kubernetes.io/dockerconfigjson</c> and the older <c>dockercfg</c>). Pure.</summary>
public static class PullSecrets
{
    /// <summary>The maximum total size of a pod's pull secrets. They are parsed for each attempt to start a container.</summary>
    public const int MaxBytes = 256 * 1024;

    public const int MaxSecrets = 100, MaxCredentials = 32;

    /// <summary>The credentials that fit the image, the most exact registry entry first. Unreadable secrets count as empty.</summary>
    public static IReadOnlyList<Cri.AuthConfig> For(ImageName image, IEnumerable<Secret> secrets) =>
        [.. secrets.SelectMany(s => Matches(image, s)).OrderByDescending(m => m.Length).Select(m => m.Auth).Take(MaxCredentials)];

    public static byte[] ContentOf(Secret secret) =>
        secret.Data?.GetValueOrDefault(".dockerconfigjson") ?? secret.Data?.GetValueOrDefault(".dockercfg") ?? [];

    private static List<(int Length, Cri.AuthConfig Auth)> Matches(ImageName image, Secret secret)
    {
        if (ContentOf(secret) is not { Length: > 0 } content) return [];
        try
        {
            using var document = JsonDocument.Parse(content);
            var entries = secret.Data!.ContainsKey(".dockerconfigjson") ? document.RootElement.GetProperty("auths") : document.RootElement;
            var matches = from entry in entries.EnumerateObject()
                          let location = Location(entry.Name)
                          where entry.Value.ValueKind == JsonValueKind.Object && Fits(location, image)
                          select (location.Length, Auth(entry.Value));
            return [.. matches.OrderByDescending(m => m.Length).Take(MaxCredentials)];
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return [];
        }
    }

    private static string Location(string key)
    {
        var scheme = key.IndexOf("://", StringComparison.Ordinal);
        var rest = (scheme < 0 ? key : key[(scheme + 3)..]).TrimEnd('/');
        foreach (var version in new[] { "/v1", "/v2" })
        {
            if (rest.EndsWith(version, StringComparison.Ordinal)) rest = rest[..^version.Length];
        }
        return rest is "index.docker.io" or "registry-1.docker.io" ? "docker.io" : rest;
    }

    private static bool Fits(string location, ImageName image)
    {
        var full = $"{image.Registry}/{image.Repository}";
        if (!location.StartsWith("*.", StringComparison.Ordinal))
            return full == location || full.StartsWith(location + "/", StringComparison.Ordinal);
        var dot = image.Registry.IndexOf('.', StringComparison.Ordinal);
        return dot > 0 && image.Registry[dot..] == location[1..];
    }

    private static Cri.AuthConfig Auth(JsonElement entry)
    {
        var auth = new Cri.AuthConfig
        {
            Username = Text(entry, "username"),
            Password = Text(entry, "password"),
            IdentityToken = Text(entry, "identitytoken"),
            RegistryToken = Text(entry, "registrytoken"),
        };
        if (Text(entry, "auth") is not { Length: > 0 } encoded) return auth;
        var buffer = new byte[encoded.Length];
        if (!Convert.TryFromBase64String(encoded, buffer, out var length)) return auth;
        var pair = Encoding.UTF8.GetString(buffer, 0, length).Split(':', 2);
        if (pair.Length == 2) (auth.Username, auth.Password) = (pair[0], pair[1].TrimEnd('\0'));
        return auth;
    }

    private static string Text(JsonElement entry, string name) =>
        entry.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String ? value.GetString()! : "";
}
