namespace MiniKube.Cli.Mk.Parsing;

/// <summary>A command of kubectl as <c>kubectl.txt</c> lists it. With that list, mk knows what kubectl has even if it is not installed.
/// </summary>
internal sealed class KubectlCommand
{
    private static readonly Lazy<KubectlCommand> Listed = new(Read);

    private readonly KubectlCommand? _parent;
    private readonly string _flags;
    private readonly Dictionary<string, KubectlCommand> _subcommands = [];

    private KubectlCommand(KubectlCommand? parent, string flags) => (_parent, _flags) = (parent, flags);

    public IEnumerable<string> SubcommandNames => _subcommands.Keys;

    private KubectlCommand Root => _parent?.Root ?? this;

    public static KubectlCommand ReadRoot() => Listed.Value;

    private static KubectlCommand Read()
    {
        using var text = new StreamReader(typeof(KubectlCommand).Assembly.GetManifestResourceStream("kubectl.txt")!);
        var rows = text.ReadToEnd().Split('\n').Where(l => l is [not '#', ..]).Select(l => l.Split(':', 2)).ToList();
        var root = new KubectlCommand(null, rows[0][1] + " --help -h");
        foreach (var row in rows.Skip(1))
        {
            var path = row[0].Split(' ');
            var parent = path[..^1].Aggregate(root, (at, name) => at._subcommands[name]);
            var command = new KubectlCommand(parent, row[1]);
            foreach (var name in path[^1].Split('|')) parent._subcommands[name] = command;
        }

        return root;
    }

    public KubectlCommand? Subcommand(string word) => _subcommands.GetValueOrDefault(word);

    public bool Has(string flag) => IsSwitch(flag) || Lists(flag + "=");

    /// <summary>Whether the flag exists, and does not take the next word as its value.</summary>
    public bool IsSwitch(string flag) => Lists(flag);

    private bool Lists(string entry) => _flags.Split(' ').Contains(entry) || Root._flags.Split(' ').Contains(entry);
}
