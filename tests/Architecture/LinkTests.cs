using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>The links of the manual lead somewhere, and its walks through the code stay short.</summary>
public sealed partial class LinkTests
{
    private static readonly string Manual = Path.Combine(Repository.Root, "docs");

    /// <summary>Scripts have no extension.</summary>
    private static readonly string[] TextExtensions =
        ["", ".cs", ".csproj", ".props", ".targets", ".sh", ".awk", ".yaml", ".yml", ".txt", ".js", ".html", ".md"];

    [Fact]
    public void Every_link_resolves_with_its_anchor() => AssertNone(
        from page in DocumentTests.Pages(new DirectoryInfo(Repository.Root))
        from target in Markdown.Links(File.ReadAllText(page))
        where !Resolves(Path.GetDirectoryName(page)!, target.StartsWith('#') ? Path.GetFileName(page) + target : target)
        select $"{Repository.Relative(page)} -> {target}");

    /// <summary>This covers help texts, errors, comments, scripts and manifests.</summary>
    [Fact]
    public void Every_page_that_a_file_names_exists()
    {
        var mentions = TextFiles()
            .SelectMany(file => PathFromRoot().Matches(File.ReadAllText(file)).Select(path => (File: file, Page: path.Value))).ToList();

        Assert.Contains(mentions, mention => Path.GetFileName(mention.File) == "docker-compose.yml");
        AssertNone(mentions.Where(m => !Resolves(Repository.Root, m.Page)).Select(m => $"{Repository.Relative(m.File)} -> {m.Page}"));
    }

    /// <summary>Packages contain the folder <c>docs</c>, but not the READMEs of the source tree.</summary>
    [Fact]
    public void Messages_name_pages_by_their_path_in_a_package() => AssertNone(
        from file in Repository.SourceFiles()
        from line in File.ReadLines(file)
        where line.Contains(".md", StringComparison.Ordinal) && !line.TrimStart().StartsWith("//", StringComparison.Ordinal)
        from page in AnyPage().Matches(line)
        where !page.Value.StartsWith("docs/", StringComparison.Ordinal)
        select $"{Repository.Relative(file)} -> {page.Value}");

    /// <summary>Installed releases print these in errors, and their examples name them. One error gives a heading.</summary>
    [Theory]
    [InlineData("operate/backups.md#running-out-of-space")]
    [InlineData("operate/store-space.md")]
    [InlineData("operate/images.md")]
    [InlineData("operate/ingress.md")]
    [InlineData("secure/tenants.md")]
    [InlineData("start/docker.md")]
    public void Pages_that_releases_name_stay(string page) => Assert.True(Resolves(Manual, page));

    [Fact]
    public void The_index_lists_every_page()
    {
        var index = Path.Combine(Manual, "README.md");
        var listed = Markdown.Links(File.ReadAllText(index)).Select(target => Path.GetFullPath(target, Manual));

        AssertNone(DocumentTests.Pages(new DirectoryInfo(Manual)).Except(listed.Append(index)).Select(Repository.Relative));
    }

    [Theory]
    [InlineData("A request", 25)]
    [InlineData("A pod's start", 22)]
    public void A_walk_has_few_files_and_none_of_them_is_a_protection(string title, int most)
    {
        var sections = File.ReadAllText(Path.Combine(Repository.Root, "docs", "learn", "reading-the-code.md")).Split("\n## ");
        var files = Markdown.Links(Assert.Single(sections, s => s.StartsWith(title + "\n", StringComparison.Ordinal)))
            .Distinct().ToList();

        Assert.InRange(files.Count, 1, most);
        Assert.DoesNotContain(files, file => file.Split('/').Any(folder => folder is "Protections" or "Tuning"));
    }

    /// <summary>Unlike <c>Assert.Empty</c>, this shows all findings in full.</summary>
    internal static void AssertNone(IEnumerable<string> findings)
    {
        var text = string.Join('\n', findings);
        Assert.True(text.Length == 0, text);
    }

    private static bool Resolves(string folder, string target)
    {
        var parts = target.Split('#', 2);
        var path = Path.Combine(folder, parts[0]);
        return parts is [_, var anchor]
            ? File.Exists(path) && Markdown.Anchors(File.ReadAllText(path)).Contains(anchor)
            : Path.Exists(path);
    }

    private static IEnumerable<string> TextFiles() => new DirectoryInfo(Repository.Root).EnumerateDirectories()
        .Where(folder => folder.Name is "src" or "tests" or "deploy" or "docs" or ".ci" or ".github")
        .SelectMany(folder => DocumentTests.Files(folder, "*")).Concat(Directory.EnumerateFiles(Repository.Root))
        .Where(file => TextExtensions.Contains(Path.GetExtension(file)));

    [GeneratedRegex(@"(?<![\w./-])(docs|src|tests|deploy)/[\w./-]+\.md\b(#[\w-]+)?")]
    private static partial Regex PathFromRoot();

    /// <summary>Any name or path of a page, except in a URL.</summary>
    [GeneratedRegex(@"(?<![\w./:-])[\w./-]+\.md\b")]
    private static partial Regex AnyPage();
}
