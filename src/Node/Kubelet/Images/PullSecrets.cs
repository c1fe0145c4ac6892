using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Limits;

namespace MiniKube.Node.Kubelet.Images;

/// <summary>Credentials in pull secrets (<c>kubernetes.io/dockerconfigjson</c> and the older <c>dockercfg</c>). Pure.</summary>
public static class PullSecrets
{
    /// <summary>The maximum total size of a pod's pull secrets. They are parsed for each attempt to start a container.</summary>
    public const int MaxBytes = 256 * 1024;

    public const int MaxSecrets = 100, MaxCredentials = 32;

    public static readonly Limit Count = new("pull-secrets", MaxSecrets, "secrets")
    {
        IsForTenants = true,
        Rule = "The pull secrets of a pod. The others are not used, and an event reports this. At most 32 credentials are tried for an "
            + "image.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit Size = new("pull-secret-bytes", MaxBytes, "bytes")
    {
        IsForTenants = true,
        Rule = "The pull secrets of a pod together. Those above it are not used, and an event reports this.",
        InKubernetes = "No limit.",
    };

    /// <summary>The credentials that fit the image, the most exact registry entry first. Unreadable secrets count as empty.</summary>
    public static IReadOnlyList<Cri.AuthConfig> For(ImageName image, IEnumerable<Secret> secrets) =>
        Choose(image, secrets.SelectMany(s => Candidates(image, s)));

    /// <summary>The entries that fit the image, the most exact key first.</summary>
    internal static IReadOnlyList<T> Choose<T>(ImageName image, IEnumerable<(RegistryKey Key, T Auth)> all)
    {
        var entries = all.Where(e => Fits(e.Key, image)).ToList();
        var matches = entries.FindAll(e => e.Key.Matches(image)) is [_, ..] exact ? exact : entries;
        // In this order, a path precedes its prefixes, and a name precedes a wildcard.
        return [.. matches.OrderByDescending(m => m.Key.ToString(), StringComparer.Ordinal).Select(m => m.Auth).Take(MaxCredentials)];
    }

    public static byte[] ContentOf(Secret secret) =>
        secret.Data?.GetValueOrDefault(".dockerconfigjson") ?? secret.Data?.GetValueOrDefault(".dockercfg") ?? [];

    /// <summary>The entries for an image in a <c>config.json</c> or a <c>.dockercfg</c>; null if the content is neither.</summary>
    internal static List<(RegistryKey Key, Cri.AuthConfig Auth)>? Read(ImageName image, byte[] content, bool isConfigJson)
    {
        try
        {
            using var document = JsonDocument.Parse(content);
            var entries = isConfigJson ? Field(document.RootElement, "auths") : document.RootElement;
            if (entries.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null) return [];
            return [.. from entry in entries.EnumerateObject()
                       let key = RegistryKey.Parse(entry.Name)
                       where entry.Value.ValueKind == JsonValueKind.Object && Fits(key, image)
                       select (key, Auth(entry.Value))];
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static List<(RegistryKey Key, Cri.AuthConfig Auth)> Candidates(ImageName image, Secret secret) =>
        ContentOf(secret) is { Length: > 0 } content ? Read(image, content, secret.Data!.ContainsKey(".dockerconfigjson")) ?? [] : [];

    private static bool Fits(RegistryKey key, ImageName image) => key.Matches(image) || (key.IsDockerHub && image.Registry == "docker.io");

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
        if (!encoded.TrimEnd().EndsWith('=')) encoded += new string('=', -encoded.Count(c => !char.IsWhiteSpace(c)) & 3);
        var buffer = new byte[encoded.Length];
        if (!Convert.TryFromBase64String(encoded, buffer, out var length)) return auth;
        var pair = Encoding.UTF8.GetString(buffer, 0, length).Split(':', 2);
        if (pair.Length == 2) (auth.Username, auth.Password) = (pair[0], pair[1].TrimEnd('\0'));
        return auth;
    }

    private static string Text(JsonElement entry, string name) =>
        Field(entry, name) is { ValueKind: JsonValueKind.String } value ? value.GetString()! : "";

    /// <summary>Ignores the case of the name, as Go does.</summary>
    private static JsonElement Field(JsonElement entry, string name) =>
        entry.EnumerateObject().LastOrDefault(field => field.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;
}
