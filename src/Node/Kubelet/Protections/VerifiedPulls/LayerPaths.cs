using System.Text;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>Tracks the paths in a layer. Through a link, a short name could stand for a long or deep path. containerd keeps each path in
/// memory, and blocks all containers while it measures the folders of a new layer.</summary>
public sealed class LayerPaths
{
    public const int MaxDepth = 64;

    /// <summary>The paths of links, hashed to save memory. Uses 64 bits, because a collision would reject a valid layer.</summary>
    private readonly HashSet<(int, int)> _links = [];

    private string[] _previous = [];

    /// <summary>Returns the path that Go reads from a header without extensions.</summary>
    public static string PathIn(ReadOnlySpan<byte> header)
    {
        var (name, prefix) = (TextIn(header[..100]), TextIn(header.Slice(345, header.EndsWith("tar\0"u8) ? 131 : 155)));
        if (header[257..].StartsWith("ustar\0"u8)) return $"{prefix}/{name}";
        // The GNU format stores two timestamps in this field. If either is invalid and the field is ASCII, Go reads it as a prefix.
        return prefix.Length == 0 || !Ascii.IsValid(prefix) || (IsOctal(header.Slice(345, 12)) && IsOctal(header.Slice(357, 12)))
            ? name
            : throw LayerCheck.Refusal("a header is invalid");
    }

    public static string TextIn(ReadOnlySpan<byte> field) =>
        Encoding.Latin1.GetString(field.IndexOf((byte)0) is >= 0 and var end ? field[..end] : field);

    /// <returns>How many files the entry can create, including missing parent folders.</returns>
    public int Add(string path, bool isLink)
    {
        var steps = path.Split('/').Where(step => step is not ("" or ".")).ToArray();
        if (steps.Length > MaxDepth) throw LayerCheck.Refusal($"a path has more than {MaxDepth} components");
        var hash = (First: 0, Second: 1);
        foreach (var step in steps)
        {
            if (step == ".." || _links.Contains(hash)) throw LayerCheck.Refusal("a path leads through \"..\" or a link in the same layer");
            hash = (HashCode.Combine(hash.First, step), HashCode.Combine(hash.Second, step + "/"));
        }
        if (isLink) _links.Add(hash);
        var existing = steps.AsSpan().CommonPrefixLength(_previous);
        _previous = steps;
        return Math.Max(1, steps.Length - existing);
    }

    private static bool IsOctal(ReadOnlySpan<byte> field) => !field.Trim(" \0"u8).ContainsAnyExceptInRange((byte)'0', (byte)'7');
}
