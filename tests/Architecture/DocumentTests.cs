using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>Objects whose kind has a record are read through the record. Only code for objects of any kind works on documents.</summary>
public sealed partial class DocumentTests
{
    private static readonly string[] Documents =
    [
        "src/Machinery/Api/Apply/", "src/Machinery/Api/Patch/", "src/Machinery/Api/Schema/", "src/ControlPlane/ApiServer/Objects/",

        // Clients compare the document in a ControllerRevision byte by byte with what Go writes.
        "src/Machinery/Api/Rules/ControllerRevisions.cs",
        "src/ControlPlane/ControllerManager/Controllers/Deployments/TemplateFingerprint.cs",

        // Custom resources have no records.
        "src/ControlPlane/ApiServer/CustomResources/CustomResourceStrategy.cs",

        // Nor has the beta version of a definition.
        "src/ControlPlane/ApiServer/Resources/ApiExtensions/BetaDefinition.cs",
    ];

    [Fact]
    public void Spec_and_status_are_not_read_by_name() => Assert.Empty(Repository.SourceFiles()
        .Where(f => !Documents.Any(d => Repository.Relative(f).StartsWith(d, StringComparison.Ordinal))
            && ReadsByName().IsMatch(File.ReadAllText(f)))
        .Select(Repository.Relative));

    /// <summary>An indexer with a constant, or with a literal unless it is assigned to, as in the initializer of a patch.</summary>
    [GeneratedRegex("""\["(spec|status)"\](?!\s*=[^=>])|(GetProperty|TryGetPropertyValue|ContainsKey)\("(spec|status)"[,)]"""
        + """|const string (?<name>\w+) = "(spec|status)";[\s\S]*\[\k<name>\]""")]
    private static partial Regex ReadsByName();
}
