using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>
/// Holds the layers of a component: which of its folders may use which. Files in its root folder put the parts together and may use all;
/// what they declare (options, errors, log messages) is known everywhere.
/// </summary>
/// <param name="root">The component's folder.</param>
/// <param name="layers">From the lowest layer to the highest: a folder uses only folders above its row.</param>
public abstract partial class LayerTests(string root, (string Folder, string[] MayUse)[] layers)
{
    private const string Limits = "Machinery/Limits";

    /// <summary>The folders that are not Kubernetes, and the one that joins them to it.</summary>
    private static readonly string[] Behind = ["Protections", "Tuning", "Composition"];

    /// <summary>The files that may use a protection or a limit directly, because the check must be made at the moment of use, and
    /// what they check.</summary>
    protected virtual IReadOnlyDictionary<string, string> InlineChecks { get; } = new Dictionary<string, string>();

    [Fact]
    public void Every_folder_has_a_layer() =>
        Assert.Equal(layers.Select(l => l.Folder).Order(StringComparer.Ordinal),
            Sources().Select(s => s.Folder).Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public void The_layers_have_no_cycle()
    {
        var order = layers.Select(l => l.Folder).ToList();
        Assert.Empty(layers.SelectMany(l => l.MayUse
            .Where(used => order.IndexOf(used) >= order.IndexOf(l.Folder) || !order.Contains(used))
            .Select(used => $"{l.Folder} -> {used}")));
    }

    [Fact]
    public void Folders_use_only_what_their_layer_may()
    {
        var offending = Violations().Where(v => !(IsProtection(v.Used) && InlineChecks.ContainsKey(v.File))).ToList();
        Assert.True(offending.Count == 0, string.Join('\n', offending.Select(v => $"{v.File} -> {v.Used}")));
    }

    [Fact]
    public void Every_named_inline_check_still_is_one() =>
        Assert.Empty(InlineChecks.Keys.Except(Violations().Where(v => IsProtection(v.Used)).Select(v => v.File)));

    /// <summary>Layers of which each may use all that come before it.</summary>
    protected static (string Folder, string[] MayUse)[] InOrder(params string[] folders) =>
        [.. folders.Select((folder, i) => (folder, folders[..i]))];

    private static bool IsProtection(string used) => used is Limits or "Protections";

    private IEnumerable<(string File, string Used)> Violations()
    {
        var allowed = layers.ToDictionary(l => l.Folder, l => l.MayUse);
        return Sources().SelectMany(source => UsedBy(source.File)
            .Where(used => used == Limits
                ? !Behind.Contains(source.Folder)
                : used != source.Folder && !allowed[source.Folder].Contains(used))
            .Select(used => (source.File, used)));
    }

    /// <summary>The files in folders, relative to the root.</summary>
    private IEnumerable<(string Folder, string File)> Sources() => Repository.SourceFiles()
        .Select(file => Path.GetRelativePath(Path.Combine(Repository.Root, root), file))
        .Where(file => !file.StartsWith("..", StringComparison.Ordinal) && file.Contains('/', StringComparison.Ordinal))
        .Select(file => (file.Split('/')[0], file));

    /// <summary>The folders a file names, in a using or in front of a type.</summary>
    private IEnumerable<string> UsedBy(string file)
    {
        var folder = Path.Combine(Repository.Root, root);
        var text = Comment().Replace(File.ReadAllText(Path.Combine(folder, file)), "");
        var prefix = $"MiniKube.{root["src/".Length..].Replace('/', '.')}.";
        var usings = Using().Matches(text).Select(m => m.Groups[1].Value)
            .Where(name => name.StartsWith(prefix, StringComparison.Ordinal)).Select(name => name[prefix.Length..]);
        var qualified = Qualified().Matches(text).Select(m => m.Value.Replace(prefix, "", StringComparison.Ordinal))
            .Where(name => NamesAFile(folder, name.Split('.')));
        var folders = usings.Concat(qualified).Select(name => name.Split('.')[0]).Distinct();
        return text.Contains("MiniKube.Machinery.Limits", StringComparison.Ordinal) ? folders.Append(Limits) : folders;
    }

    private static bool NamesAFile(string folder, string[] parts) =>
        Enumerable.Range(2, Math.Max(parts.Length - 1, 0)).Any(n => File.Exists(Path.Combine([folder, .. parts[..n]]) + ".cs"));

    [GeneratedRegex(@"^using (?:static |\w+ = )?([\w.]+)", RegexOptions.Multiline)]
    private static partial Regex Using();

    [GeneratedRegex(@"(?<![\w.])[A-Z]\w+(?:\.[A-Z]\w+)+")]
    private static partial Regex Qualified();

    [GeneratedRegex("//.*")]
    private static partial Regex Comment();
}
