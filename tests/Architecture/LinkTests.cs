using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>The links of the manual lead somewhere, and its walks through the code stay short.</summary>
public sealed partial class LinkTests
{
    [Fact]
    public void Every_link_to_a_file_resolves() => Assert.Empty(DocumentTests.Pages(new DirectoryInfo(Repository.Root))
        .SelectMany(page => Targets(File.ReadAllText(page))
            .Where(target => !Path.Exists(Path.Combine(Path.GetDirectoryName(page)!, target)))
            .Select(target => $"{Repository.Relative(page)} -> {target}")));

    [Theory]
    [InlineData("A request", 25)]
    [InlineData("A pod's start", 22)]
    public void A_walk_has_few_files_and_none_of_them_is_a_protection(string title, int most)
    {
        var sections = File.ReadAllText(Path.Combine(Repository.Root, "docs", "learn", "reading-the-code.md")).Split("\n## ");
        var files = Targets(Assert.Single(sections, s => s.StartsWith(title + "\n", StringComparison.Ordinal))).Distinct().ToList();

        Assert.InRange(files.Count, 1, most);
        Assert.DoesNotContain(files, file => file.Split('/').Any(folder => folder is "Protections" or "Tuning"));
    }

    private static IEnumerable<string> Targets(string page) => Link().Matches(Code().Replace(page, "")).Select(m => m.Groups[1].Value);

    [GeneratedRegex(@"\]\(([^):#]+)(?:#[^)]*)?\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"```[\s\S]*?```|`[^`\n]*`")]
    private static partial Regex Code();
}
