using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>
/// Holds the layout: namespaces follow folders, Program.cs only composes, and lines stay readable.
/// </summary>
public sealed partial class LayoutTests
{
    private const int LongestProgram = 40;
    private const int LongestLine = 140;

    [Fact]
    public void Namespaces_follow_folders()
    {
        var offending = Repository.SourceFiles()
            .Select(f => (File: Repository.Relative(f), Namespace: NamespaceLine().Match(File.ReadAllText(f)).Groups[1].Value))
            .Where(f => f.Namespace.Length > 0 && f.Namespace != Expected(f.File))
            .Select(f => $"{f.File}: {f.Namespace}");
        Assert.Empty(offending);
    }

    [Fact]
    public void Programs_only_compose() =>
        Assert.Empty(
            Repository.SourceFiles()
                .Where(f => Path.GetFileName(f) == "Program.cs" && File.ReadLines(f).Count() > LongestProgram)
                .Select(Repository.Relative));

    /// <summary>Texts may be longer: they stay in one piece, so that they can be searched for.</summary>
    [Fact]
    public void Lines_of_code_fit_on_a_screen() =>
        Assert.Empty(Repository.SourceFiles()
            .SelectMany(f => File.ReadLines(f).Where(IsLongCode).Select(l => $"{Repository.Relative(f)}: {l.Trim()}")));

    [Fact]
    public void Names_say_something() =>
        Assert.Empty(
            Repository.SourceFiles()
                .Where(f => MeaninglessName().IsMatch(Path.GetFileNameWithoutExtension(f)))
                .Select(Repository.Relative));

    [Fact]
    public void Nothing_is_left_open() =>
        Assert.Empty(Repository.SourceFiles().Where(f => OpenEnd().IsMatch(File.ReadAllText(f))).Select(Repository.Relative));

    private static bool IsLongCode(string line) =>
        line.Length > LongestLine && !line.Contains('"', StringComparison.Ordinal) && !char.IsLetterOrDigit(line[^1]) && line[^1] != '.';

    /// <summary>The manual shows the public types of the package for tests in one namespace, which is the package's name.</summary>
    private static string Expected(string file)
    {
        var isOfPackage = file.StartsWith("src/Testing/Library/", StringComparison.Ordinal);
        var lines = File.ReadLines(Path.Combine(Repository.Root, file));
        if (isOfPackage && lines.Any(line => line.StartsWith("public ", StringComparison.Ordinal))) return "MiniKube.Testing";
        return "MiniKube." + Path.GetDirectoryName(file)!.Replace("src/", "", StringComparison.Ordinal)
            .Replace("Testing/Library", "Testing", StringComparison.Ordinal).Replace('/', '.');
    }

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex NamespaceLine();

    [GeneratedRegex("(Utils|Helpers?|Misc|Common)$")]
    private static partial Regex MeaninglessName();

    [GeneratedRegex(@"NotImplementedException|\bTODO\b|\bFIXME\b|\bHACK\b")]
    private static partial Regex OpenEnd();
}
