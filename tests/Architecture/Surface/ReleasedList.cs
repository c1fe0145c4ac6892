namespace MiniKube.Architecture.Tests.Surface;

/// <param name="Owner">A type, a command, a metric, a server or a report.</param>
/// <param name="Member">One of its members, flags, labels or routes; empty for the owner itself.</param>
internal sealed record Entry(string Owner, string Member)
{
    public override string ToString() => $"{Owner} {Member}".TrimEnd();
}

/// <summary>The file with what the last release offers of one library or executable. Members are indented below their owner.</summary>
internal sealed class ReleasedList(string name)
{
    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "Architecture", "Surface", "released");

    private readonly string _file = Path.Combine(Folder, name + ".txt");

    public static IEnumerable<string> Names => Directory.EnumerateFiles(Folder).Select(file => Path.GetFileNameWithoutExtension(file));

    public IEnumerable<Entry> Read()
    {
        var owner = "";
        foreach (var line in File.Exists(_file) ? File.ReadAllLines(_file) : [])
            yield return line.StartsWith(' ') ? new Entry(owner, line.Trim()) : new Entry(owner = line, "");
    }

    public void Write(IEnumerable<Entry> entries) => File.WriteAllLines(_file,
    [
        .. entries.Distinct().OrderBy(e => e.Owner, StringComparer.Ordinal).ThenBy(e => e.Member, StringComparer.Ordinal)
            .Select(e => e.Member.Length == 0 ? e.Owner : "  " + e.Member),
    ]);
}
