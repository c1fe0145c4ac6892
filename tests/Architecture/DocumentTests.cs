using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>Rules for two kinds of documents: the JSON documents of objects, and the Markdown pages of the repository.</summary>
public sealed partial class DocumentTests
{
    private const int MaxWords = 2500;

    /// <summary>Folders of build output and installed packages. Hidden folders are skipped too.</summary>
    private static readonly string[] ForeignFolders = ["artifacts", "bin", "obj", "node_modules"];

    private static readonly string[] Documents =
    [
        "src/Machinery/Api/Apply/", "src/Machinery/Api/Patch/", "src/Machinery/Api/Schema/", "src/ControlPlane/ApiServer/Objects/",

        // Clients compare the document in a ControllerRevision byte by byte with what Go writes.
        "src/Machinery/Api/Rules/ControllerRevisions.cs",
        "src/ControlPlane/ControllerManager/Controllers/Deployments/TemplateFingerprint.cs",

        // Custom resources have no records.
        "src/ControlPlane/ApiServer/CustomResources/CustomResourceStrategy.cs", "src/Testing/Host/Observation/OldRevisions.cs",
        "src/Node/Simulator/Storage/SourceChecks.cs",

        // Nor has the beta version of a definition.
        "src/ControlPlane/ApiServer/Storage/BetaDefinition.cs",

        // kubectl prints `boundObjectRef: null`, which the record leaves out.
        "src/Cli/Mk/Commands/Verbs/Creating/AccountTokenCommand.cs",

        // A change of a rehearsal is a patch for an object of any kind.
        "src/Testing/Host/Rehearsing/Changes.cs",

        // The package for tests has no records.
        "src/Testing/Library/",
    ];

    /// <summary>Objects whose kind has a record are read through it. Only code for objects of any kind works on documents.</summary>
    [Fact]
    public void Spec_and_status_are_not_read_by_name() => Assert.Empty(Repository.SourceFiles()
        .Where(f => !Documents.Any(d => Repository.Relative(f).StartsWith(d, StringComparison.Ordinal))
            && ReadsByName().IsMatch(File.ReadAllText(f)))
        .Select(Repository.Relative));

    /// <summary>Words are counted as by <c>wc -w</c>. A generated page is exempt, and says so in a comment at its start.</summary>
    [Fact]
    public void Pages_stay_short()
    {
        var pages = Pages(new DirectoryInfo(Repository.Root)).ToDictionary(Repository.Relative, File.ReadAllText);

        Assert.Contains("docs/secure/model.md", pages.Keys);
        Assert.Empty(pages.Where(page => !GeneratedPage().IsMatch(page.Value))
            .Select(page => (File: page.Key, Words: Word().Count(page.Value)))
            .Where(page => page.Words > MaxWords)
            .Select(page => $"{page.File}: {page.Words} words"));
    }

    internal static IEnumerable<string> Pages(DirectoryInfo folder) => Files(folder, "*.md");

    internal static IEnumerable<string> Files(DirectoryInfo folder, string pattern) => folder.EnumerateFiles(pattern)
        .Select(file => file.FullName)
        .Concat(folder.EnumerateDirectories()
            .Where(child => child.LinkTarget is null && !child.Name.StartsWith('.') && !ForeignFolders.Contains(child.Name))
            .SelectMany(child => Files(child, pattern)));

    [GeneratedRegex(@"\A<!--[^>]*\b[Gg]enerated\b")]
    private static partial Regex GeneratedPage();

    [GeneratedRegex(@"\S+")]
    private static partial Regex Word();

    /// <summary>An indexer with a constant, or with a literal unless it is assigned to, as in the initializer of a patch.</summary>
    [GeneratedRegex("""\["(spec|status)"\](?!\s*=[^=>])|(GetProperty|TryGetPropertyValue|ContainsKey)\("(spec|status)"[,)]"""
        + """|const string (?<name>\w+) = "(spec|status)";[\s\S]*\[\k<name>\]""")]
    private static partial Regex ReadsByName();
}
