using System.Globalization;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Resources;

/// <summary>Amounts of huge pages: what a machine has, or what a pod may use. Compared by value.</summary>
/// <param name="Bytes">By the size of a page, in bytes.</param>
public sealed record HugePages(IReadOnlyDictionary<long, long> Bytes)
{
    private const string Prefix = "hugepages-";

    public static HugePages None { get; } = new(new Dictionary<long, long>());

    /// <summary>Reads the pages that the kernel has set aside.</summary>
    public static HugePages OfMachine(string folder = "/sys/kernel/mm/hugepages")
    {
        try
        {
            return new(Directory.GetDirectories(folder, Prefix + "*kB")
                .Select(pool => (Size: Number(Path.GetFileName(pool)[Prefix.Length..^2]) * 1024, File: Path.Combine(pool, "nr_hugepages")))
                .ToDictionary(pool => pool.Size, pool => pool.Size * Number(File.ReadAllText(pool.File))));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return None;
        }

        static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
    }

    /// <summary>Picks the huge pages from requests or limits.</summary>
    public static HugePages In(IReadOnlyDictionary<string, Quantity>? resources)
    {
        Dictionary<long, long>? bytes = null;
        foreach (var (name, amount) in resources?.Where(r => r.Key.StartsWith(Prefix, StringComparison.Ordinal)) ?? [])
        {
            if (SizeOf(name[Prefix.Length..]) is > 0 and var size) (bytes ??= [])[size] = Amount.Units(amount);
        }
        return bytes is null ? None : new(bytes);
    }

    /// <returns>0 if the text is not a quantity.</returns>
    public static long SizeOf(string text) => Quantity.TryParse(text, out var size) ? Amount.Units(size) : 0;

    /// <summary>The size as cgroups and the CRI write it, such as <c>2MB</c>.</summary>
    public static string KernelName(long size) => Text(size, 'B');

    public IEnumerable<(string Name, Quantity Amount)> AsResources() =>
        Bytes.Select(pages => (Prefix + Text(pages.Key, 'i'), new Quantity(Text(pages.Value, 'i'))));

    public bool Equals(HugePages? other) => other?.Bytes.Count == Bytes.Count && !Bytes.Except(other.Bytes).Any();

    public override int GetHashCode() => Bytes.Count;

    private static string Text(long bytes, char suffix) => bytes == 0 ? "0"
        : bytes % (1 << 30) == 0 ? $"{bytes >> 30}G{suffix}"
        : bytes % (1 << 20) == 0 ? $"{bytes >> 20}M{suffix}"
        : $"{bytes >> 10}K{suffix}";
}
