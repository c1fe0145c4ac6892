using System.CommandLine;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;

namespace MiniKube.Mk.Tests.Parsing;

/// <summary>Command lines are only parsed and admitted. None is run.</summary>
public sealed class BlankValueTests
{
    private readonly RootCommand _root = CommandTree.Build(TimeProvider.System, MkKinds.Table);

    private IEnumerable<Command> Commands => _root.Descendants()
        .Where(command => command.Action is not null && command.IsOwn() && !OwnCommands.Reading.Contains(command.FullName()));

    [Theory]
    [InlineData("")]
    [InlineData(" ")]
    public void Every_value_of_every_own_command_that_changes_something_is_refused_if_it_is_blank(string blank)
    {
        var lines = (
            from command in Commands
            from symbol in command.Arguments.Concat<Symbol>(command.Options)
            where !BlankValues.Allowed.Contains($"{command.FullName()} {symbol.Name}")
            select (symbol.Name, Words: Line(command, symbol, blank))).ToList();

        Assert.Contains(lines, line => line.Words.SequenceEqual(["store", "members", "remove", blank]));
        Assert.Contains(lines, line => line.Words.SequenceEqual(["down", $"--wipe={blank}"]));
        Assert.Empty(lines.Select(line => (line.Name, Text: string.Join(' ', line.Words), Refusal: RefusalOf(line.Words)))
            .Where(line => line.Refusal is not CommandLineException
                && line.Refusal?.Message.StartsWith(line.Name + " ", StringComparison.Ordinal) != true)
            .Select(line => $"{line.Text}: {line.Refusal?.Message}"));
    }

    [Fact]
    public void The_exceptions_exist() => Assert.Empty(BlankValues.Allowed.Except(
        Commands.SelectMany(command => command.Arguments.Concat<Symbol>(command.Options).Select(s => $"{command.FullName()} {s.Name}"))));

    [Theory]
    [InlineData("store delete  --prefix", "KEY must not be empty")]
    [InlineData("store delete  --from-key", "KEY must not be empty")]
    [InlineData("store delete a --endpoints ,", "--endpoints must not be empty")]
    [InlineData("store delete a --prefix --from-key", "only one of --prefix and --from-key")]
    [InlineData("store delete a b --prefix", "only one of END and --prefix")]
    [InlineData("store delete a b --from-key", "only one of END and --from-key")]
    [InlineData("store delete a --endpoints 127.0.0.1:1 --state a", "only one of --endpoints and --state")]
    [InlineData("store recover --yes --data-dir a --state b", "only one of --data-dir and --state")]
    [InlineData("store user add ann --password a --no-password", "only one of --password and --no-password")]
    public void An_unclear_choice_is_refused(string line, string reason) =>
        Assert.Contains(reason, RefusalOf(line.Split(' '))?.Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("store get  --prefix", null)]
    [InlineData("status", "")]
    [InlineData("up --disable ", null)]
    [InlineData("store put a ", null)]
    [InlineData("store delete a b --prefix=false", null)]
    [InlineData("ssh node-1 -- echo  --wipe=", null)]
    [InlineData("get pods --namespace ", null)]
    [InlineData("down --wipe --state a", "")]
    [InlineData("store delete a --endpoints 127.0.0.1:1", "")]
    public void A_clear_choice_is_accepted(string line, string? stateVariable) => Assert.Null(Check(line, stateVariable));

    [Theory]
    [InlineData("down --wipe", "")]
    [InlineData("reset", " ")]
    [InlineData("init --backup-url s3://bucket/prefix", "")]
    public void A_blank_variable_does_not_mean_the_default_cluster(string line, string stateVariable) =>
        Assert.StartsWith("MK_STATE must not be empty", Check(line, stateVariable)?.Message, StringComparison.Ordinal);

    /// <summary>Has valid values for the arguments that are required, or that come before the blank one.</summary>
    private static string[] Line(Command command, Symbol symbol, string blank) =>
    [
        .. command.FullName().Split(' '),
        .. command.Arguments.Where((argument, i) => argument.Arity.MinimumNumberOfValues > 0 || command.Arguments.Skip(i).Contains(symbol))
            .Select(argument => argument == symbol ? blank : "1"),
        .. symbol is Option ? [$"{symbol.Name}={blank}"] : Array.Empty<string>(),
    ];

    private Exception? RefusalOf(string[] words) =>
        Record.Exception(() => Admission.Admit(CommandRunner.Parse(_root, words), words, isRoot: false));

    private Exception? Check(string line, string? stateVariable) =>
        Record.Exception(() => BlankValues.Refuse(CommandRunner.Parse(_root, line.Split(' ')), line.Split(' '), stateVariable));
}
