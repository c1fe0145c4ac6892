using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>Keeps Kubernetes in front: a component's folders use no protection, limit or tuning. Only composition does.</summary>
/// <param name="root">The component's folder.</param>
public abstract partial class ProtectionTests(string root)
{
    protected const string Limits = "Machinery/Limits";
    protected const string Protections = "Protections";

    /// <summary>The folders that are not Kubernetes, and the one that joins them to it. None uses a later one.</summary>
    private static readonly string[] Behind = [Protections, "Tuning", "Composition"];

    /// <summary>The files that may use a protection or a limit directly, because the check must be made at the moment of use, and
    /// what they check.</summary>
    protected virtual IReadOnlyDictionary<string, string> InlineChecks { get; } = new Dictionary<string, string>();

    [Fact]
    public void Only_composition_uses_what_is_not_Kubernetes() =>
        AssertNone(Uses().Where(use => IsOutOfReach(use.Folder, use.Used)));

    [Fact]
    public void Every_named_inline_check_still_is_one() => Assert.Empty(InlineChecks.Keys.Except(
        Uses().Where(use => IsProtection(use.Used) && IsOutOfReach(use.Folder, use.Used)).Select(use => use.File)));

    protected virtual bool IsOutOfReach(string folder, string used) =>
        Array.IndexOf(Behind, used == Limits ? Protections : used) > Array.IndexOf(Behind, folder);

    /// <summary>Fails for each use that is not an inline check.</summary>
    protected void AssertNone(IEnumerable<(string Folder, string File, string Used)> uses)
    {
        var offending = uses.Where(use => !(IsProtection(use.Used) && InlineChecks.ContainsKey(use.File))).ToList();
        Assert.True(offending.Count == 0, string.Join('\n', offending.Select(use => $"{use.File} -> {use.Used}")));
    }

    protected IEnumerable<(string Folder, string File, string Used)> Uses() => Sources()
        .SelectMany(source => UsedBy(source.File).Where(used => used != source.Folder).Select(used => (source.Folder, source.File, used)));

    /// <summary>The files in folders, relative to the root.</summary>
    protected IEnumerable<(string Folder, string File)> Sources() => Repository.SourceFiles()
        .Select(file => Path.GetRelativePath(Path.Combine(Repository.Root, root), file))
        .Where(file => !file.StartsWith("..", StringComparison.Ordinal) && file.Contains('/', StringComparison.Ordinal))
        .Select(file => (FolderOf(file.Split('/')), file));

    private static bool IsProtection(string used) => used is Limits or Protections;

    /// <summary>The protection of an inline check is in a subfolder <c>Protections</c> of the lowest layer that needs it.</summary>
    private static string FolderOf(string[] path) => path.Contains(Protections) ? Protections : path[0];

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
        var folders = usings.Concat(qualified).Select(name => FolderOf(name.Split('.'))).Distinct();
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
