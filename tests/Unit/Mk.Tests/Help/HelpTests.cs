using System.CommandLine;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Kinds;

namespace MiniKube.Mk.Tests.Help;

public sealed class HelpTests
{
    private readonly RootCommand _root = CommandTree.Build(TimeProvider.System, MkKinds.Table);

    /// <summary>The overview lists only the commands that have a group.</summary>
    [Theory]
    [InlineData("help")]
    [InlineData("--help")]
    [InlineData("-h")]
    public void Every_command_is_listed_in_one_group(string line)
    {
        var help = HelpOf(line);
        Assert.Contains("\nCluster Commands:\n  up ", help, StringComparison.Ordinal);
        Assert.All(_root.Subcommands, command => Assert.Equal(command.Hidden ? 0 : 1, help.AsSpan().Count($"\n  {command.Name} ")));
    }

    [Fact]
    public void Without_a_command_the_overview_is_the_error() =>
        Assert.Equal(HelpOf("help").TrimEnd(), Assert.Throws<CommandLineException>(() => CommandRunner.Parse(_root, [])).Message);

    [Theory]
    [InlineData("help ssh", "Works in local, kubeadm and machine clusters. Needs root.")]
    [InlineData("up --nodes abc -h", "Needs root in local, kubeadm, compose and machine clusters.")]
    [InlineData("store recover -h", "Needs root with --yes in machine clusters.")]
    public void The_help_of_a_command_ends_with_its_needs(string line, string needs)
    {
        Assert.Contains("--state", HelpOf(line), StringComparison.Ordinal);
        Assert.EndsWith(needs, HelpOf(line).TrimEnd(), StringComparison.Ordinal);
    }

    private string HelpOf(string line)
    {
        using var output = new StringWriter();
        Assert.Equal(0, CommandRunner.Parse(_root, line.Split(' ')).Invoke(new InvocationConfiguration { Output = output }));
        return output.ToString();
    }
}
