namespace MiniKube.Architecture.Tests.Folders;

/// <summary>The top-level folders of every project in <c>src</c> form no cycle.</summary>
public sealed class FolderCycleTests
{
    private static readonly Dictionary<string, string> Built = Repository.SourceProjects()
        .ToDictionary(project => Repository.Relative(project.Folder).Replace('\\', '/'), project => project.File);

    public static TheoryData<string> Projects => [.. Built.Keys];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Folders_form_no_cycle(string project)
    {
        var cycle = CycleOf(TypeUses.Of(Built[project], project));
        Assert.True(cycle is null, $"The folders of {project} form a cycle: {cycle}\n"
            + "Move a type to the lower folder, or give that folder an interface. See tests/Architecture/Folders/README.md.");
    }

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

    private static string? CycleOf(IEnumerable<TypeUse> uses) => new FolderGraph(uses).DescribeCycle();
}
