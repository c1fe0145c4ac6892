using System.Runtime.CompilerServices;
using System.Text;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules.ContainerInputs;

/// <summary>One file to appear in a volume.</summary>
/// <param name="Mode">Unix permission bits.</param>
/// <param name="Owner">The uid that owns it, or null for the kubelet's own.</param>
public sealed record VolumeFile(byte[] Content, int Mode, long? Owner = null)
{
    private const int LongestUnshared = 1024;
    private static readonly ConditionalWeakTable<string, byte[]> Encoded = [];

    public static VolumeFile Text(string content, int mode) => new(Encode(content), mode);

    /// <summary>All files with the same long string share one array, which must not be changed.</summary>
    public static byte[] Encode(string text) =>
        text.Length > LongestUnshared ? Encoded.GetValue(text, Encoding.UTF8.GetBytes) : Encoding.UTF8.GetBytes(text);
}

/// <summary>Chooses the files that a configMap, secret or downward API puts into a volume. Pure.</summary>
public static class VolumeFiles
{
    public const int DefaultMode = 0b110_100_100;

    /// <exception cref="VolumeException">A named key does not exist.</exception>
    public static IReadOnlyDictionary<string, VolumeFile> From(
        ConfigMap map, IReadOnlyList<KeyToPath>? items, int? defaultMode, bool optional) => Select(
            (map.Data?.Keys ?? []).Concat(map.BinaryData?.Keys ?? []),
            key => map.BinaryData?.GetValueOrDefault(key)
                ?? (map.Data?.GetValueOrDefault(key) is { } text ? VolumeFile.Encode(text) : null),
            items, defaultMode, optional, "configmap references non-existent config key: ");

    /// <exception cref="VolumeException">A named key does not exist.</exception>
    public static IReadOnlyDictionary<string, VolumeFile> From(
        Secret secret, IReadOnlyList<KeyToPath>? items, int? defaultMode, bool optional) =>
        Select(secret.Data?.Keys ?? [], key => secret.Data?.GetValueOrDefault(key), items, defaultMode, optional,
            "references non-existent secret key: ");

    /// <summary>The path without empty and <c>.</c> parts, under which the file appears.</summary>
    /// <exception cref="VolumeException">The path would leave the volume, or collide with the writer's own names.</exception>
    public static string CleanPath(string path)
    {
        var parts = path.Split('/').Where(p => p is not ("" or ".")).ToArray();
        if (parts.Length == 0 || path.Contains('\0') || path.StartsWith('/') || parts.Contains("..")
            || parts[0].StartsWith("..", StringComparison.Ordinal))
            throw new VolumeException(
                $"invalid path: {(path.StartsWith('/') ? "must be relative path: " : "must not contain '..' : ")}{path}");
        return string.Join('/', parts);
    }

    /// <summary>Reads only the keys that are named, and each of them once.</summary>
    private static Dictionary<string, VolumeFile> Select(IEnumerable<string> keys, Func<string, byte[]?> read,
        IReadOnlyList<KeyToPath>? items, int? defaultMode, bool optional, string missing)
    {
        var (files, values) = (new Dictionary<string, VolumeFile>(StringComparer.Ordinal), new Dictionary<string, byte[]?>());
        foreach (var item in items is { Count: > 0 } ? items : keys.Select(key => new KeyToPath { Key = key, Path = key }))
        {
            if (!values.TryGetValue(item.Key, out var value)) values[item.Key] = value = read(item.Key);
            if (value is not null) files[item.Path] = new VolumeFile(value, item.Mode ?? defaultMode ?? DefaultMode);
            else if (!optional) throw new VolumeException(missing + item.Key);
        }
        return files;
    }
}
