using System.CommandLine;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Help;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;

namespace MiniKube.Mk.Tests.Reference;

/// <summary>Keeps the files that are generated from the command tree current.</summary>
public sealed class GeneratedFileTests
{
    private const string Regenerate = "MK_WRITE_COMMANDS=1 dotnet test tests/Unit/Mk.Tests --filter GeneratedFileTests";
    private const string Note = $"Generated from the commands in src/Cli/Mk by: {Regenerate}";

    private readonly GroupedCommands _root = (GroupedCommands)CommandTree.Build(TimeProvider.System, MkKinds.Table);

    [Fact]
    public void The_page_of_commands_is_current() =>
        AssertCurrent("docs/reference/commands.md", $"<!-- {Note} -->\n{new CommandsPage(_root).Text()}");

    [Fact]
    public void The_page_of_kinds_is_current() => AssertCurrent("docs/reference/kinds.md", $"<!-- {Note} -->\n{KindsPage.Text(_root)}");

    [Fact]
    public void The_list_of_commands_that_need_root_is_current() => AssertCurrent("deploy/bundle/root-commands.txt", $"""
        # {Note}
        # How the command lines that need root begin; ! marks an exception. Read by the script mk and by Installation.cs.
        {string.Join('\n', _root.Descendants().SelectMany(RootLines).Order(StringComparer.Ordinal))}

        """);

    /// <summary>Leaves out the commands of which only the state folder shows whether they need root.</summary>
    private static IEnumerable<string> RootLines(Command command) => command.DeclaredRoot() switch
    {
        { OnlyWith: { } flag } => [$"{command.FullName()} {flag.Name}"],
        { IsUnconditional: true } => command.Options.Where(o => o.Name == ClusterChoice.SimulatedFlag)
            .Select(o => $"!{command.FullName()} {o.Name}").Append(command.FullName()),
        _ => [],
    };

    private static void AssertCurrent(string path, string text)
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "MiniKube.sln")))
            folder = folder.Parent ?? throw new DirectoryNotFoundException("the tests do not run in the source tree");
        var file = Path.Combine(folder.FullName, path);
        if (Environment.GetEnvironmentVariable("MK_WRITE_COMMANDS") is { Length: > 0 }) File.WriteAllText(file, text);
        Assert.True(File.Exists(file) && File.ReadAllText(file) == text, $"{path} is out of date; run: {Regenerate}");
    }
}
