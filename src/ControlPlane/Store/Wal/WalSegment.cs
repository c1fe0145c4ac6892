using System.Globalization;

namespace MiniKube.ControlPlane.Store.Wal;

/// <summary>A segment of the log. Its name is its sequence number in hexadecimal digits.</summary>
internal readonly record struct WalSegment(ulong Sequence)
{
    private const string Suffix = ".wal";

    /// <summary>A prepared file that will become the next segment.</summary>
    public const string Spare = "spare";

    /// <summary>A spare file that is still being filled.</summary>
    public const string UnfinishedSpare = "spare.tmp";

    /// <summary>The temporary name of the first segment, used until the initial state is durable.</summary>
    public const string UnfinishedFirst = "first.tmp";

    public string Name => Sequence.ToString("x16", CultureInfo.InvariantCulture) + Suffix;

    /// <summary>Finds the segments among all files and returns them in order.</summary>
    /// <exception cref="WalCorruptException">A segment in the middle is missing.</exception>
    public static List<WalSegment> Among(IEnumerable<string> names)
    {
        List<WalSegment> found = [.. names.Where(n => n.EndsWith(Suffix, StringComparison.Ordinal))
            .Select(n => new WalSegment(ulong.Parse(n[..^Suffix.Length], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)))
            .OrderBy(s => s.Sequence)];
        for (int i = 1; i < found.Count; i++)
            if (found[i].Sequence != found[i - 1].Sequence + 1)
                throw new WalCorruptException($"the segment before {found[i].Name} is missing");
        return found;
    }
}
