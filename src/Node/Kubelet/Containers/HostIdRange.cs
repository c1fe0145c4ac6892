using System.Globalization;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>The user and group IDs of the machine that a node may give to pods with a user namespace. Pure.</summary>
public sealed record HostIdRange(uint First, uint Count)
{
    public const uint IdsPerPod = 65536;

    /// <summary>The last ID, 2^32 - 1, is invalid, so the block that contains it cannot be mapped.</summary>
    private const uint End = uint.MaxValue - IdsPerPod + 1;

    /// <summary>All IDs except for the first block, which belongs to the users of the machine.</summary>
    public static HostIdRange Default { get; } = new(IdsPerPod, End - IdsPerPod);

    /// <summary>How many pods can have IDs at the same time.</summary>
    public int Blocks => (int)(Count / IdsPerPod);

    /// <param name="text"><c>first:count</c>.</param>
    /// <param name="source">Where the text is from, for the error message.</param>
    /// <exception cref="FlagException">The range does not consist of whole blocks, or includes the users of the machine.</exception>
    public static HostIdRange Parse(string text, string source)
    {
        if (text.Split(':') is not [var firstText, var countText]
            || !TryParse(firstText, out var first) || !TryParse(countText, out var count))
            throw Invalid("must be first:count");
        if (first % IdsPerPod != 0 || count % IdsPerPod != 0 || count == 0) throw Invalid($"both numbers must be multiples of {IdsPerPod}");
        if (first < IdsPerPod || (long)first + count > End) throw Invalid($"the IDs must be between {IdsPerPod} and {End - 1}");
        return new HostIdRange(first, count);

        FlagException Invalid(string problem) => new($"invalid ID range \"{text}\" in {source}: {problem}");
    }

    /// <summary>The subordinate IDs of the user <c>kubelet</c>, or <see cref="Default"/> if it has none.</summary>
    /// <exception cref="FlagException">It has several ranges, different ones for users and groups, or an invalid one.</exception>
    public static HostIdRange FromSubordinateIds(IEnumerable<string> subuid, IEnumerable<string> subgid) =>
        (OfKubelet(subuid), OfKubelet(subgid)) switch
        {
            ([], []) => Default,
            ([var users], [var groups]) when users == groups => Parse(users, "/etc/subuid"),
            _ => throw new FlagException("the user \"kubelet\" must have exactly one range, the same in /etc/subuid and /etc/subgid"),
        };

    private static string[] OfKubelet(IEnumerable<string> lines) =>
        [.. lines.Select(line => line.Trim().Split(':', 2)).Where(parts => parts is ["kubelet", _]).Select(parts => parts[1])];

    private static bool TryParse(string text, out uint number) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
