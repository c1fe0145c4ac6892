using System.Xml.Linq;

namespace MiniKube.Architecture.Tests;

/// <summary>Test projects share code by references, and the shared fakes stay cheap to build.</summary>
public sealed class TestProjectTests
{
    private static readonly string Tests = Path.Combine(Repository.Root, "tests");

    [Fact]
    public void Only_examples_are_compiled_into_a_project_from_outside_its_folder() => Assert.Empty(
        from project in Directory.EnumerateFiles(Tests, "*.csproj", SearchOption.AllDirectories)
        from file in Included(project, "Compile")
        where !IsBelow(file, Path.GetDirectoryName(project)!) && !IsBelow(file, Path.Combine(Repository.Root, "deploy", "examples"))
        select $"{Repository.Relative(project)}: {Repository.Relative(file)}");

    [Fact]
    public void The_shared_fakes_refer_only_to_the_machinery() => Assert.All(
        Included(Path.Combine(Tests, "Fakes", "Fakes.csproj"), "ProjectReference"),
        project => Assert.True(IsBelow(project, Path.Combine(Repository.Root, "src", "Machinery")), project));

    private static IEnumerable<string> Included(string project, string item) => XDocument.Load(project).Descendants(item)
        .Attributes("Include").SelectMany(paths => paths.Value.Split(';'))
        .Select(path => Path.GetFullPath(path, Path.GetDirectoryName(project)!));

    private static bool IsBelow(string path, string folder) =>
        path.StartsWith(folder + Path.DirectorySeparatorChar, StringComparison.Ordinal);
}
