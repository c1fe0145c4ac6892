namespace MiniKube.Architecture.Tests.Surface;

/// <summary>Programs and scripts that work with the last release keep working: nothing in the lists of <c>released</c> is gone.</summary>
public sealed class SurfaceTests
{
    private const string Library = "MiniKube.Testing";

    private static readonly Lazy<Task> Recorded = new(RecordAsync);

    public static TheoryData<string> Components => [.. ReleasedList.Names.Where(IsComponent)];

    [Fact]
    public async Task Types_of_the_library_for_tests_stay() => await AssertKeptAsync(Library, PublicMembers.Of(Built(Library)));

    [Fact]
    public async Task Commands_and_flags_of_mk_stay() => await AssertKeptAsync("mk", CommandLines.OfMk(Built("mk")));

    [Theory]
    [MemberData(nameof(Components))]
    public async Task Commands_and_flags_of_components_stay(string component)
    {
        var folder = TestedPrograms.Chosen ?? Path.GetDirectoryName(Built(component))!;
        foreach (var command in (await ReleasedAsync(component)).GroupBy(e => e.Owner, e => e.Member))
        {
            var (exitCode, text) = await CommandLines.AskForHelpAsync(folder, command.Key, command.Where(f => f.Length > 0));
            Assert.True(exitCode == 0, $"{command.Key}: {text}");
        }
    }

    [Fact]
    public async Task Metrics_and_their_labels_stay() => await AssertKeptAsync("metrics", AllBuilt().SelectMany(DeclaredMetrics.Of));

    [Fact]
    public async Task Routes_stay() => await AssertKeptAsync("routes", AllBuilt().SelectMany(DeclaredRoutes.Of));

    [Fact]
    public async Task Members_of_reports_stay() => await AssertKeptAsync("reports", ReportMembers.Of(Built));

    [Theory]
    [InlineData("test")]
    [InlineData("bench")]
    [InlineData("simulate")]
    [InlineData("fuzz")]
    [InlineData("compare")]
    [InlineData("docs")]
    public void Commands_of_the_source_tree_stay(string command) =>
        Assert.Matches($@"(?m)^  (\w+ \| )*{command}( \| \w+)*\)", File.ReadAllText(Path.Combine(Repository.Root, "mk")));

    private static bool IsComponent(string name) => name.StartsWith("mk-", StringComparison.Ordinal);

    private static string Built(string assembly) => Assert.Single(Repository.SourceProjects(), p => p.Assembly == assembly).File;

    private static IEnumerable<string> AllBuilt() => Repository.SourceProjects().Select(project => project.File);

    private static async Task AssertKeptAsync(string name, IEnumerable<Entry> present)
    {
        var gone = (await ReleasedAsync(name)).Except(present).ToList();
        Assert.True(gone.Count == 0, $"released, but gone from {name}:\n{string.Join('\n', gone)}");
    }

    private static async Task<List<Entry>> ReleasedAsync(string name)
    {
        await Recorded.Value;
        var entries = new ReleasedList(name).Read().ToList();
        Assert.NotEmpty(entries);
        return entries;
    }

    /// <summary>Replaces the lists with those of the release in the folder <c>MK_RECORD_SURFACE</c>, if it is set.</summary>
    private static async Task RecordAsync()
    {
        var folder = Environment.GetEnvironmentVariable("MK_RECORD_SURFACE");
        if (string.IsNullOrEmpty(folder))
            return;

        var assemblies = Repository.SourceProjects().Select(p => p.Assembly).Where(name => File.Exists(Released(name))).ToList();
        new ReleasedList(Library).Write(PublicMembers.Of(Released(Library)));
        new ReleasedList("mk").Write(CommandLines.OfMk(Released("mk")));
        new ReleasedList("reports").Write(ReportMembers.Of(Released));
        new ReleasedList("metrics").Write(assemblies.Select(Released).SelectMany(DeclaredMetrics.Of));
        new ReleasedList("routes").Write(assemblies.Select(Released).SelectMany(DeclaredRoutes.Of));

        // The lists of components keep their lines, because no help shows their subcommands and hidden flags.
        foreach (var component in assemblies.Where(IsComponent))
        {
            var list = new ReleasedList(component);
            var entries = list.Read().ToList();
            foreach (var command in entries.Select(e => e.Owner).Union([component]).ToList())
                entries.AddRange(await CommandLines.OfComponentAsync(folder, command));
            list.Write(entries);
        }

        string Released(string assembly) => Path.Combine(folder, assembly + ".dll");
    }
}
