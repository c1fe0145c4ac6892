using System.Collections.Concurrent;
using MiniKube.Architecture.Tests.Surface;

namespace MiniKube.Architecture.Tests.Folders;

/// <summary>The top-level folders of every project in <c>src</c> form no cycle.</summary>
public sealed class FolderCycleTests
{
    private static readonly Dictionary<string, (string Assembly, string File)> Built = Repository.SourceProjects()
        .ToDictionary(project => Repository.Relative(project.Folder).Replace('\\', '/'), project => (project.Assembly, project.File));

    private static readonly ConcurrentDictionary<string, List<TypeUse>> Read = new();

    public static TheoryData<string> Projects => [.. Built.Keys];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Folders_form_no_cycle(string project)
    {
        var cycle = CycleOf(UsesOf(project).Where(use => !IsExcepted(project, use)));
        Assert.True(cycle is null, $"The folders of {project} form a cycle: {cycle}\n"
            + "Move a type to the lower folder, or give that folder an interface. See tests/Architecture/Folders/README.md.");
    }

    [Fact]
    public void Every_upward_use_still_closes_a_cycle() => Assert.All(Exceptions.UpwardUses, exception =>
    {
        var (project, file) = Locate(exception.File);
        Assert.All(exception.Folders, folder => Assert.True(
            CycleOf(UsesOf(project).Where(use => !IsExcepted(project, use) || Matches(use, file, folder))) is not null,
            $"{exception.File} needs no exception for {folder}"));
    });

    [Fact]
    public void Every_kept_namespace_has_a_released_type_that_cannot_lie_in_its_folder() => Assert.All(Exceptions.KeptNamespaces, kept =>
    {
        var (project, file) = Locate(kept.File);
        var assembly = Built[project].Assembly;
        var name = File.ReadLines(Path.Combine(Repository.Root, kept.File))
            .Single(line => line.StartsWith("namespace ", StringComparison.Ordinal))["namespace ".Length..^1];
        var source = File.ReadAllText(Path.Combine(Repository.Root, kept.File));
        Assert.Contains(new ReleasedList(assembly).Read(), type => type.Owner.StartsWith(name + ".", StringComparison.Ordinal)
            && source.Contains(" " + type.Owner[(name.Length + 1)..], StringComparison.Ordinal));

        var back = $"{name[assembly.Length..].Replace('.', '/')}/{Path.GetFileName(file)}".TrimStart('/');
        var movedBack = UsesOf(project).Where(use => !IsExcepted(project, use))
            .Select(use => new TypeUse(use.File == file ? back : use.File, use.Type, use.DeclaredIn == file ? back : use.DeclaredIn));
        Assert.True(CycleOf(movedBack) is not null, $"{kept.File} can be moved to {back}");
    });

    [Fact]
    public void A_cycle_is_printed_with_an_example_of_each_step()
    {
        TypeUse[] layers =
        [
            new("Program.cs", "Wiring", "Composition/Wiring.cs"), new("Composition/Wiring.cs", "Loop", "Loops/Pods/Loop.cs"),
            new("Loops/Pods/Loop.cs", "Options", "Options.cs"), new("Loops/Pods/Loop.cs", "Timer", "Loops/Timer.cs"),
        ];
        Assert.Null(CycleOf(layers));
        Assert.Equal("""
            Composition -> Loops -> the root folder -> Composition
              Composition/Wiring.cs uses Loop of Loops/Pods/Loop.cs
              Loops/Pods/Loop.cs uses Options of Options.cs
              Options.cs uses Wiring of Composition/Wiring.cs
            """, CycleOf([.. layers, new("Options.cs", "Wiring", "Composition/Wiring.cs")]));
    }

    [Fact]
    public void Every_way_to_use_a_type_is_seen_in_a_built_assembly()
    {
        const string samples = "tests/Architecture/Folders/Samples";
        var uses = TypeUses.Of(typeof(FolderCycleTests).Assembly.Location, samples);
        Assert.Equal(
            ["AsArgument", "AsConstant", "AsEnumMember", "IAsBase", "InAttribute", "InClosure", "Inferred", "Source"],
            uses.Where(use => use.File == "Lower/Sample.cs").Select(use => use.Type));
        Assert.StartsWith("Lower -> the root folder -> Lower\n", CycleOf(uses), StringComparison.Ordinal);
    }

    private static List<TypeUse> UsesOf(string project) => Read.GetOrAdd(project, folder => TypeUses.Of(Built[folder].File, folder));

    private static string? CycleOf(IEnumerable<TypeUse> uses) => new FolderGraph(uses).DescribeCycle();

    private static bool IsExcepted(string project, TypeUse use) => Array.Exists(Exceptions.UpwardUses, exception =>
        exception.File == $"{project}/{use.File}" && exception.Folders.Contains(FolderGraph.FolderOf(use.DeclaredIn)));

    private static bool Matches(TypeUse use, string file, string folder) =>
        use.File == file && FolderGraph.FolderOf(use.DeclaredIn) == folder;

    private static (string Project, string File) Locate(string path)
    {
        var project = Built.Keys.Single(folder => path.StartsWith(folder + "/", StringComparison.Ordinal));
        return (project, path[(project.Length + 1)..]);
    }
}
