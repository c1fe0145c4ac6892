namespace MiniKube.Architecture.Tests.Surface;

/// <summary>Programs and scripts that work with a release keep working: nothing in the lists of <c>released</c> is gone.</summary>
public sealed class SurfaceTests
{
    private static readonly Lazy<Task> Recorded = new(RecordAsync);

    public static TheoryData<string> Libraries => Named(IsLibrary);

    public static TheoryData<string> Components => Named(name => name.StartsWith("mk-", StringComparison.Ordinal));

    [Theory]
    [MemberData(nameof(Libraries))]
    public async Task Public_types_and_members_stay(string library) => await AssertKeptAsync(library, PublicMembers.Of(Built(library)));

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

    private static bool IsLibrary(string name) => name.StartsWith("MiniKube.", StringComparison.Ordinal);

    private static TheoryData<string> Named(Func<string, bool> isWanted) => [.. ReleasedList.Names.Where(isWanted)];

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

    /// <summary>Adds the libraries and executables in the folder <c>MK_RECORD_SURFACE</c> to the lists, if it is set.</summary>
    private static async Task RecordAsync()
    {
        if (Environment.GetEnvironmentVariable("MK_RECORD_SURFACE") is not { Length: > 0 } folder) return;
        new ReleasedList("reports").Add(ReportMembers.Of(program => Path.Combine(folder, program + ".dll")));
        foreach (var name in Repository.SourceProjects().Select(p => p.Assembly))
        {
            var (list, file) = (new ReleasedList(name), Path.Combine(folder, name + ".dll"));
            if (!File.Exists(file)) continue;
            new ReleasedList("metrics").Add(DeclaredMetrics.Of(file));
            new ReleasedList("routes").Add(DeclaredRoutes.Of(file));
            if (IsLibrary(name)) list.Add(PublicMembers.Of(file));
            if (name == "mk") list.Add(CommandLines.OfMk(file));
            if (!name.StartsWith("mk-", StringComparison.Ordinal)) continue;
            foreach (var command in list.Read().Select(e => e.Owner).Union([name]).ToList())
                list.Add(await CommandLines.OfComponentAsync(folder, command));
        }
    }
}
