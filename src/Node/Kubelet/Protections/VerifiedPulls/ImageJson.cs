using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Limits;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>An object in a manifest or in the configuration of an image. A missing object is like an empty one.</summary>
public readonly struct ImageJson(JsonElement element)
{
    public const int MaxBytes = 1024 * 1024;

    /// <summary>Limits memory use in containerd, which allocates hundreds of bytes even for an empty JSON object.</summary>
    public const int MaxTokens = 20_000;

    public static readonly Limit Size = new("image-manifest-bytes", MaxBytes, "bytes")
    {
        IsForTenants = true,
        Rule = "A manifest, configuration or token that a registry sends, with --registry-config-dir. Above it, the pull fails.",
        InKubernetes = "The runtime's limit applies.",
    };

    public static readonly Limit Tokens = new("image-manifest-tokens", MaxTokens, "JSON tokens")
    {
        IsForTenants = true,
        Rule = "The manifest or the configuration of an image, with --registry-config-dir. Above it, the pull fails.",
        InKubernetes = "No limit.",
    };

    public string? Text => element.ValueKind == JsonValueKind.String ? element.GetString() : null;

    public long Number => element.ValueKind == JsonValueKind.Number && element.TryGetInt64(out var number) ? number : 0;

    public ImageJson[] Items => element.ValueKind == JsonValueKind.Array ? [.. element.EnumerateArray().Select(e => new ImageJson(e))] : [];

    /// <summary>Go ignores the case of names, even beyond ASCII, and merges duplicates. Such names could make containerd use layers that
    /// the kubelet has not verified, so they are refused.</summary>
    public ImageJson this[string name]
    {
        get
        {
            if (element.ValueKind != JsonValueKind.Object) return default;
            var matches = element.EnumerateObject()
                .Where(field => field.Name.Equals(name, StringComparison.OrdinalIgnoreCase) || !Ascii.IsValid(field.Name)).ToArray();
            return matches switch
            {
                [] => default,
                [var only] when Ascii.IsValid(only.Name) => new ImageJson(only.Value),
                _ => throw new InvalidDataException($"the field \"{name}\" is ambiguous"),
            };
        }
    }

    public static ImageJson Parse(byte[] json)
    {
        var reader = new Utf8JsonReader(json);
        for (var tokens = 1; reader.Read(); tokens++)
        {
            if (tokens > MaxTokens)
                throw new InvalidDataException(Tokens.Refuse($"a manifest or configuration must have at most {MaxTokens} tokens"));
        }
        return new ImageJson(JsonElement.Parse(json));
    }
}
